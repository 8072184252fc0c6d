import { installationName } from '../template/endpoints.ts';
import type { Declared, Identity } from '../template/resource.ts';

/** The name the template gives in `property`, else one made of the installation’s name and the logical id. */
export function physicalName(declared: Declared, property: string): string {
  const given = declared.property(property);
  return typeof given === 'string' ? given : `${installationName}-${declared.id}`;
}

export function identityOf(name: string, ref: string, attributes: Readonly<Record<string, string>>): Identity {
  return { name, ref, attribute: (wanted) => (Object.hasOwn(attributes, wanted) ? attributes[wanted] : undefined) };
}
