import { readFileSync } from 'node:fs';
import type { SynthesizedTemplate } from '../../../../../infra/local/template/template.ts';

interface Resource {
  readonly Type?: string;
  readonly Properties?: Readonly<Record<string, unknown>>;
  readonly Metadata?: Readonly<Record<string, unknown>>;
}

type Template = SynthesizedTemplate & { readonly Resources: Readonly<Record<string, Resource>> };

/** Reads the CloudFormation template that the build writes next to the bundle. It uses the local timing settings. */
export const packagedTemplate = (): Template => JSON.parse(readFileSync(new URL('../template.json', import.meta.url), 'utf8')) as Template;

/** Sets how many lines are processed in parallel. AWS requires at least 2; the emulator also accepts 1. */
export function withConcurrency(template: Template, lines: number): Template {
  const worker = Object.entries(template.Resources).find(([, { Metadata }]) => Metadata?.['lockkeeper:entry'] === 'line-worker')?.[0];
  return editEventSources(template, ({ Properties = {} }) => {
    const consumer = (Properties['FunctionName'] as { Ref?: string } | undefined)?.Ref;
    return consumer === worker && consumer !== undefined ? { ...Properties, ScalingConfig: { MaximumConcurrency: lines } } : undefined;
  });
}

/** Disables the queue consumers, so that a read-only command cannot advance a run. */
export const withoutWorkers = (template: Template): Template => editEventSources(template, ({ Properties }) => ({ ...Properties, Enabled: false }));

function editEventSources(template: Template, change: (mapping: Resource) => Readonly<Record<string, unknown>> | undefined): Template {
  const resources = Object.entries(template.Resources).map(([id, resource]) => {
    const Properties = resource.Type === 'AWS::Lambda::EventSourceMapping' ? change(resource) : undefined;
    return [id, Properties === undefined ? resource : { ...resource, Properties }];
  });
  return { ...template, Resources: Object.fromEntries(resources) };
}
