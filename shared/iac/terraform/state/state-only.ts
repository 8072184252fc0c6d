/** What a configuration says about a resource besides its arguments. The tool saves that in the state, but its plan does not list it. */
import type { StackChange } from '../../../model/iac/tool-work.ts';
import type { StateFile } from './state-file.ts';

type Resource = StateFile['resources'][number];

/** By the name in the configuration, the key in the state. Each decides how the resource is deleted once its block is gone. */
const settings = { create_before_destroy: 'create_before_destroy', depends_on: 'dependencies', provider: 'provider' };

const addressOf = ({ module, type, name }: Resource): string => `${module ? `${module}.` : ''}${type}.${name}`;

/** The setting of the first instance that differs. One that the refresh found deleted is only in the saved state, and is not compared. */
function differenceIn(saved: Resource, planned: Resource, key: string): { before: string; after: string } | undefined {
  const values = ({ instances, ...resource }: Resource): Map<unknown, string> =>
    new Map(
      instances.map((instance) => [
        instance.deposed ?? instance.index_key,
        [instance[key] ?? resource[key] ?? []].flat().join(', '),
      ]),
    );
  const earlier = values(saved);
  return [...values(planned)]
    .map(([instance, after]) => ({ before: earlier.get(instance) ?? after, after }))
    .find(({ before, after }) => before !== after);
}

/**
 * One update for each resource whose settings or absence an apply would save, unless the plan lists that resource.
 * @param planned the copy of the state in the plan file.
 */
export function stateOnlyChanges(saved: StateFile, planned: StateFile, listed: readonly StackChange[]): StackChange[] {
  const managed = ({ resources }: StateFile): Resource[] => resources.filter(({ mode }) => mode === 'managed');
  const before = new Map(managed(saved).map((block) => [addressOf(block), block]));
  const after = new Map(managed(planned).map((block) => [addressOf(block), block]));
  const changed = new Set(
    listed
      .flatMap(({ address, previousAddress = address }) => [address, previousAddress])
      .map((address) => address.replace(/\[(?:\d+|"(?:[^"\\]|\\.)*")\]$/, '')),
  );
  // The refresh drops what was deleted outside. Until that is saved, the root would delete a new object of the same name.
  const dropped = [...before].flatMap(([address, { type, instances }]): StackChange[] => {
    const left = after.get(address)?.instances.length ?? 0;
    if (changed.has(address) || left >= instances.length) return [];
    const shown = [{ path: 'instances', before: String(instances.length), after: String(left) }];
    return [{ address, type, actions: ['update'], paths: ['instances'], shown }];
  });
  const edited = managed(planned).flatMap((resource): StackChange[] => {
    const address = addressOf(resource);
    const earlier = before.get(address);
    if (earlier === undefined || changed.has(address)) return [];
    // The values are names from the configuration, so the policy need not list them.
    const shown = Object.entries(settings).flatMap(([path, key]) => {
      const difference = differenceIn(earlier, resource, key);
      return difference ? [{ path, ...difference }] : [];
    });
    const paths = shown.map(({ path }) => path);
    return paths.length === 0 ? [] : [{ address, type: resource.type, actions: ['update'], paths, shown }];
  });
  return [...dropped, ...edited];
}
