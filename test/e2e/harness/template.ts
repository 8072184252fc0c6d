import type { Template } from '../../../infra/template.ts';
import { functionOf, idOf } from '../../support/template/reading.ts';

/** Changes a template resource's properties, selected by type and logical id prefix. */
export function withProperties(
  template: Template,
  type: string,
  name: string,
  change: (properties: Readonly<Record<string, unknown>>) => object,
): Template {
  const id = idOf(template, type, name);
  const resource = template.Resources[id] as Template['Resources'][string];
  const properties = resource.Properties ?? {};
  return {
    ...template,
    Resources: { ...template.Resources, [id]: { ...resource, Properties: { ...properties, ...change(properties) } } },
  } as Template;
}

/** Sets variables of the function behind an entry point. */
export function withVariables(
  template: Template,
  entry: string,
  variables: Readonly<Record<string, string>>,
): Template {
  const { id, properties } = functionOf(template, entry);
  const resource = template.Resources[id] as Template['Resources'][string];
  const environment = { Variables: { ...properties.Environment.Variables, ...variables } };
  return {
    ...template,
    Resources: {
      ...template.Resources,
      [id]: { ...resource, Properties: { ...resource.Properties, Environment: environment } },
    },
  };
}
