import { LockkeeperError } from '../../../shared/errors/error.ts';
import { canonicalJson } from '../../../shared/json/canonical-json.ts';
import type { Params, PlanLine } from '../../../shared/model/config/plan.ts';
import type { AdoptedLine, OpRegistry } from '../../../shared/model/op/op.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { redacted } from '../../../shared/redact/redactor.ts';
import { listed } from '../../../shared/text/quoted.ts';
import { freeId } from './migration-lines.ts';
import type { NewLine } from './model/line-text.ts';

export interface UnmanagedResource {
  readonly adapter: string;
  readonly op: string;
  readonly key: string;
  readonly id?: string;
  readonly label: string;
  /** The `provider` of the line that found it. */
  readonly provider?: Params | undefined;
}

/** The same key can exist in several projects. */
const nameOf = (adapter: string, provider: unknown, key: string): string =>
  canonicalJson([adapter, provider ?? {}, key]);

/** Lists the unmanaged resources in a plan report, without duplicates: several lines can report the same one. */
export function findUnmanaged(
  { drift, lines }: Pick<RunReport, 'drift' | 'lines'>,
  planned: readonly PlanLine[],
): readonly UnmanagedResource[] {
  const overrides = new Map<string | undefined, Params | undefined>(planned.map(({ id, provider }) => [id, provider]));
  const wanted = new Set(
    lines.flatMap(({ id, adapter, changes }) => changes.map(({ key }) => nameOf(adapter, overrides.get(id), key))),
  );
  const found = new Map<string, UnmanagedResource>();
  for (const { kind, adapter, op, line, resource } of drift) {
    const provider = overrides.get(line);
    const name = nameOf(adapter, provider, resource.key);
    if (kind === 'unmanaged' && !wanted.has(name) && !found.has(name))
      found.set(name, { adapter, op, label: resource.key, ...resource, provider });
  }
  return [...found.values()];
}

/** Selects resources by key, label or id, or all if `names` is empty. @throws LockkeeperError USAGE for an unknown name. */
export function selectResources(
  found: readonly UnmanagedResource[],
  names: readonly string[],
): readonly UnmanagedResource[] {
  const named = (one: UnmanagedResource, name: string) => [one.key, one.label, one.id].includes(name);
  const missing = names.find((name) => !found.some((one) => named(one, name)));
  if (missing === undefined)
    return names.length === 0 ? found : found.filter((one) => names.some((name) => named(one, name)));
  const keys = found.map(({ key }) => key);
  throw new LockkeeperError({
    code: 'USAGE',
    message: `No unmanaged resource matches ${missing}.`,
    hint: keys.length === 0 ? 'The plan found no unmanaged resources.' : `You can adopt ${listed(keys)}.`,
    details: { adoptable: found.map(({ adapter, key, label }) => ({ adapter, key, label })) },
  });
}

/** A new line and the keys of the resources it adopts. */
export interface Adoption {
  readonly line: NewLine;
  readonly keys: readonly string[];
}

/** Builds lines, with unused ids, that adopt the resources unchanged in one environment. `left` lists those that no line can express. */
export function buildAdoptionLines(
  found: readonly UnmanagedResource[],
  registry: Pick<OpRegistry, 'find'>,
  place: { readonly environment: string; readonly ids: Iterable<string> },
): { readonly taken: readonly Adoption[]; readonly left: readonly UnmanagedResource[] } {
  const used = [...place.ids];
  const taken: Adoption[] = [];
  const literal = found.filter(({ key }) => isLiteral(key));
  for (const group of Map.groupBy(literal, ({ adapter, op, provider }) => nameOf(adapter, provider, op)).values()) {
    const { adapter, op, provider } = group[0] as UnmanagedResource;
    for (const adopted of registry.find(adapter, op)?.adopt?.(group.map(({ key }) => key)) ?? []) {
      const id = freeId(slugOf(adopted), used);
      used.push(id);
      taken.push({
        line: {
          id,
          adapter,
          op,
          environments: [place.environment],
          params: { ...(provider && { provider }), ...adopted.params },
        },
        keys: adopted.keys,
      });
    }
  }
  const covered = new Set(
    taken.flatMap(({ line, keys }) => keys.map((key) => nameOf(line.adapter, line.params['provider'], key))),
  );
  return { taken, left: found.filter(({ adapter, provider, key }) => !covered.has(nameOf(adapter, provider, key))) };
}

/** A key with `${…}` would be interpolated, and a masked key identifies no resource. */
const isLiteral = (key: string): boolean => !key.includes('${') && !key.includes(redacted);

const slugOf = ({ id }: AdoptedLine): string =>
  id
    .toLowerCase()
    .replace(/[^a-z0-9_-]+/g, '-')
    .replace(/^[^a-z]+|-+$/g, '')
    .slice(0, 60) || 'kept';
