import { z } from 'zod';
import { urnParts } from '../../../drift/format/urn.ts';
import { type StateFacts, sampleResources, shortDigest } from '../../../model/iac/state-facts.ts';
import { rootType } from './change.ts';
import { isManaged } from './exported-state.ts';

const resource = z.object({
  urn: z.string(),
  id: z.unknown().optional(),
  created: z.string().optional(),
  provider: z.string().default(''),
});
const exported = z.object({ deployment: z.object({ resources: z.array(resource).nullish() }).nullish() });

/**
 * Pulumi has no lineage. The creation time of the root resource serves as one, since it survives `stack rename` and `stack import`.
 * @param document the output of `stack export`.
 */
export function stateFactsOf(
  document: unknown,
  location: string,
  isSecret: (id: string) => boolean,
): StateFacts | undefined {
  const { data } = exported.safeParse(document);
  if (!data) return undefined;
  const all = data.deployment?.resources ?? [];
  const lineage = all.find(({ urn }) => urnParts(urn)?.type === rootType)?.created;
  // A URN starts with the names of the stack and the project, which a move can change.
  const withoutStack = (urn: string): string => urn.split('::').slice(2, 4).join('::');
  const resources = all
    .filter(({ urn }) => isManaged(urn))
    .map(({ urn, id, provider }) => ({
      address: withoutStack(urn),
      ids: typeof id === 'string' && !isSecret(id) ? [id] : [],
      provider: withoutStack(provider),
    }));
  return { location, ...(lineage === undefined ? {} : { lineage }), ...sampleResources(resources) };
}

/**
 * Identifies a stack by its backend, organization, project and name.
 * @param project the text of `Pulumi.yaml` or `Pulumi.json`.
 */
export function stateLocation(project: string, stack: string, environment: Readonly<Record<string, string>>): string {
  const name = /^(?:name|\{?\s*"name")\s*:\s*["']?([\w.-]+)/m.exec(project)?.[1];
  const url =
    environment['PULUMI_BACKEND_URL'] ??
    /\bbackend"?\s*:[\s{]*"?url"?\s*:\s*["']?([^\s"',}]+)/.exec(project)?.[1] ??
    '';
  const parts = stack.split('/');
  // Self-managed backends call their only organization `organization`.
  return shortDigest([
    'pulumi',
    url.replace(/\/\/[^/]*@/, '//').replace(/\/$/, ''),
    parts.length > 1 ? parts[0] : 'organization',
    name,
    parts.at(-1),
  ]);
}
