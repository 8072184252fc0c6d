import { canonicalJson } from '../../json/canonical-json.ts';
import { type Action, actionsOf, type Effect, withoutSavedPlan } from './effect.ts';

/** A resource for which two plans have different actions. */
export interface PlanDifference {
  readonly line: string;
  /** The resource name, with `{line.output}` in place of an unresolved output. */
  readonly resource: string;
  /** `new`: only in the later plan. `gone`: only in the earlier plan. `changed`: the actions differ. */
  readonly what: 'new' | 'gone' | 'changed';
}

/** A resource for which two plans have the same actions but different values. */
export interface ChangedValues {
  /** See {@link Effect.address}. */
  readonly address: string;
  /** Differing attributes, sorted. Empty if the difference is not in a listed attribute. */
  readonly paths: readonly string[];
}

type PlanEffects = { readonly lines: readonly { readonly id: string; readonly effects: readonly Effect[] }[] };

/** Only `no-op` qualifies: a `read` still takes part in the comparison. */
const untouched = (effect: Effect): boolean => actionsOf(effect).every((action) => action === 'no-op');

/** Indexes a plan's effects by address, without no-ops. The first of duplicate addresses wins. */
function changeSet({ lines }: PlanEffects): Map<string, { readonly line: string; readonly effect: Effect }> {
  const set = new Map<string, { readonly line: string; readonly effect: Effect }>();
  for (const { id, effects } of lines) {
    for (const effect of effects)
      if (!untouched(effect) && !set.has(effect.address)) set.set(effect.address, { line: id, effect });
  }
  return set;
}

/** Lists resources that are in only one plan or whose actions differ. Ignores values. The later plan's resources come first, in its order. */
export function findPlanDifferences(earlier: PlanEffects, later: PlanEffects): PlanDifference[] {
  const before = changeSet(earlier);
  const now = changeSet(later);
  const moved = [...now.values()].flatMap(({ line, effect }) => {
    const known = before.get(effect.address);
    if (known && sameActions(known.effect, effect)) return [];
    return [{ line, resource: resourceOf(effect), what: known ? ('changed' as const) : ('new' as const) }];
  });
  const gone = [...before.values()].filter(({ effect }) => !now.has(effect.address));
  return [...moved, ...gone.map(({ line, effect }) => ({ line, resource: resourceOf(effect), what: 'gone' as const }))];
}

const sameActions = (one: Effect, other: Effect): boolean =>
  canonicalJson(actionsOf(one)) === canonicalJson(actionsOf(other));

/** Lists resources with the same actions in both plans but a different old value, new value or value source. */
export function findChangedValues(earlier: PlanEffects, later: PlanEffects): ChangedValues[] {
  const before = changeSet(earlier);
  return [...changeSet(later).values()].flatMap(({ effect }) => {
    const known = before.get(effect.address)?.effect;
    if (!known || !sameActions(known, effect) || equalIgnoringSavedPlan(known, effect)) return [];
    return [{ address: effect.address, paths: changedPaths(known, effect) }];
  });
}

const equalIgnoringSavedPlan = (one: Effect, other: Effect): boolean =>
  canonicalJson(withoutSavedPlan(one)) === canonicalJson(withoutSavedPlan(other));

function changedPaths(known: Effect, now: Effect): string[] {
  const [before, after] = [known, now].map(
    ({ paths }) => new Map(paths.map((path) => [path.path, canonicalJson(path)])),
  ) as [Map<string, string>, Map<string, string>];
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((path) => before.get(path) !== after.get(path))
    .sort();
}

/** Extracts the resource name (`key`) from an address, which is `[adapter, identity, key]` as JSON. */
export const resourceOf = ({ address }: Pick<Effect, 'address'>): string =>
  String((JSON.parse(address) as readonly unknown[])[2]);

/** An outside edit or deletion that a plan undoes. It has no values. */
export interface Overwrite {
  readonly line: string;
  readonly key: string;
  readonly label: string;
  readonly kind: 'changed' | 'missing';
  /** What the plan does to the resource. */
  readonly action: Action;
  /** The edited attributes that the plan writes. Known only for a stack's resource. */
  readonly paths: readonly string[];
  /** One for each path. They tell a later scan's findings from those that the approver saw. */
  readonly fingerprints: readonly string[];
  /** Set if the plan did not read the resource: when the scan began that found the edit, ISO 8601. */
  readonly scannedAt?: string;
  /** A recheck found the edit, and the plan did not read it. `paths` then has every edited attribute, because a provider may send them all. */
  readonly rechecked?: true;
}
