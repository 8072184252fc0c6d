import { canonicalJson } from '../../json/canonical-json.ts';
import { findChangedValues, findPlanDifferences, type PlanDifference, resourceOf } from './differences.ts';
import { actionsOf, type Effect, type PathEffect } from './effect.ts';
import { effectsDigest, type LineState, type PlanDocument, type PlannedLine } from './plan-document.ts';

/** A resource that two plans treat differently. */
export interface ResourceComparison {
  readonly line: string;
  readonly resource: string;
  /** `moved`: same actions, different values. For the others, see {@link PlanDifference}. */
  readonly what: PlanDifference['what'] | 'moved';
  /** The actions in order. Empty if that plan does not change the resource. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  /** Differing attributes, sorted. Empty if only the live state or the awaited outputs differ. */
  readonly paths: readonly string[];
}

export interface PlanComparison {
  /** The documents are byte-identical. */
  readonly same: boolean;
  /** The plans make the same changes, even if their ledger state or commit differs. */
  readonly sameEffects: boolean;
  /** Top-level fields that differ. */
  readonly head: readonly ('kind' | 'repository' | 'environment' | 'scope' | 'commit' | 'plan' | 'selection')[];
  /** Ledger lines that changed between the two plans. */
  readonly state: readonly { readonly line: string; readonly what: 'new' | 'gone' | 'changed' }[];
  readonly resources: readonly ResourceComparison[];
  /** Informational fields that differ. `line` is absent for plan-level warnings. */
  readonly changedAnnotations: readonly { readonly line?: string; readonly what: (typeof annotations)[number] }[];
}

const annotations = ['accepted', 'drift', 'ignored', 'redeploys', 'schema', 'warnings'] as const;

/** Compares two plans. Values are fingerprinted, so the result names the differing attributes but not their values. */
export function comparePlans(earlier: PlanDocument, later: PlanDocument): PlanComparison {
  const head = (['kind', 'repository', 'environment', 'scope', 'commit', 'plan', 'selection'] as const).filter(
    (name) => !equal(earlier[name], later[name]),
  );
  return {
    same: equal(earlier, later),
    sameEffects: effectsDigest(earlier) === effectsDigest(later),
    head,
    state: compareState(earlier.state, later.state),
    resources: compareResources(earlier, later),
    changedAnnotations: compareAnnotations(earlier, later),
  };
}

const equal = (a: unknown, b: unknown): boolean => canonicalJson(a ?? null) === canonicalJson(b ?? null);

function compareState(earlier: readonly LineState[], later: readonly LineState[]): PlanComparison['state'] {
  const [before, now] = [earlier, later].map((state) => new Map(state.map(({ line, version }) => [line, version]))) as [
    Map<string, string>,
    Map<string, string>,
  ];
  return [...new Set([...before.keys(), ...now.keys()])].sort().flatMap((line) => {
    if (before.get(line) === now.get(line)) return [];
    return [
      { line, what: !before.has(line) ? ('new' as const) : !now.has(line) ? ('gone' as const) : ('changed' as const) },
    ];
  });
}

function compareResources(earlier: PlanDocument, later: PlanDocument): ResourceComparison[] {
  const lineOf = new Map(
    later.lines.toReversed().flatMap(({ id, effects }) => effects.map(({ address }) => [address, id] as const)),
  );
  const moved = findChangedValues(earlier, later).map(({ address }) => ({
    line: lineOf.get(address) ?? '',
    resource: resourceOf({ address }),
    what: 'moved' as const,
  }));
  const effects = [earlier, later].map(indexEffects);
  return [...findPlanDifferences(earlier, later), ...moved].map((one) => {
    const [before, after] = effects.map((index) => index.get(one.line)?.get(one.resource)?.[0]);
    return {
      ...one,
      before: before ? actionsOf(before) : [],
      after: after ? actionsOf(after) : [],
      paths: differingPaths(before?.paths ?? [], after?.paths ?? []),
    };
  });
}

/** A plan's effects by line and resource, without no-ops. */
const indexEffects = ({ lines }: PlanDocument): Map<string, Map<string, Effect[]>> =>
  new Map(
    lines.map(({ id, effects }) => [
      id,
      Map.groupBy(
        effects.filter(({ action }) => action !== 'no-op'),
        resourceOf,
      ),
    ]),
  );

function differingPaths(before: readonly PathEffect[], after: readonly PathEffect[]): string[] {
  const paths = new Set([...before, ...after].map(({ path }) => path));
  const of = (some: readonly PathEffect[], path: string) => some.find((one) => one.path === path);
  return [...paths].filter((path) => !equal(of(before, path), of(after, path))).sort();
}

function compareAnnotations(earlier: PlanDocument, later: PlanDocument): PlanComparison['changedAnnotations'] {
  const ids = [...new Set([...earlier.lines, ...later.lines].map(({ id }) => id))].sort();
  const of = ({ lines }: PlanDocument, id: string): Partial<PlannedLine> => lines.find((line) => line.id === id) ?? {};
  const byLine = ids.flatMap((line) =>
    annotations
      .filter((what) => !equal(of(earlier, line)[what], of(later, line)[what]))
      .map((what) => ({ line, what })),
  );
  return [...byLine, ...(equal(earlier.warnings, later.warnings) ? [] : [{ what: 'warnings' as const }])];
}
