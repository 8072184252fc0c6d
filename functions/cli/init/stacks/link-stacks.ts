/** Turns the dependencies of stacks into a valid `depends_on`: within one environment, and without cycles. */

import { anyStack, type Dependency, type PlacedStack } from '../../../../shared/iac/definition/detection.ts';
import { unknownState } from '../../../../shared/iac/terraform/links/remote-states.ts';
import { formatCycle, orderLines } from '../../../../shared/plan/order.ts';

/** Many lines with the same `text` share one warning, and have their `detail` only in a comment. */
export interface Note {
  readonly text: string;
  readonly detail?: string;
}

/** The weakest link is the first to go from a cycle. */
const strengths = { conditional: 0, inferred: 1, declared: 2 } as const;

export interface Links {
  /** For each line that runs first, the greatest of `strengths` among the reasons. */
  readonly after: Map<string, number>;
  readonly notes: Note[];
  /** False if it reads a stack that `after` lacks, so that a skipped plan could miss a new output. */
  isComplete: boolean;
}

const remedy = 'If this plan has a line for it, add that line to `depends_on`.';

/** The links of each stack, by id. */
export function linkStacks(stacks: readonly PlacedStack[]): ReadonlyMap<string, Links> {
  const owners = new Map<string | undefined, PlacedStack[]>();
  for (const stack of stacks) for (const key of stack.keys) owners.set(key, [...(owners.get(key) ?? []), stack]);
  const links = new Map(stacks.map((stack) => [stack.id, linksOf(stack, owners, stacks)]));
  breakCycles(links);
  return links;
}

function linksOf(
  stack: PlacedStack,
  owners: ReadonlyMap<string | undefined, readonly PlacedStack[]>,
  stacks: readonly PlacedStack[],
): Links {
  const links: Links = { after: new Map(), notes: [], isComplete: true };
  const elsewhere = new Set<string>();
  const isOther = ({ id }: PlacedStack): boolean => id !== stack.id;
  for (const dependency of [...stack.dependencies, previousGroup(stack)]) {
    const { key, select, declared = false } = dependency;
    const candidates = key === anyStack ? stacks : (owners.get(key) ?? []);
    const found = select?.(candidates, stack) ?? candidates;
    const near = found.filter(({ environment }) => environment === stack.environment);
    const strength = strengths[declared ? 'declared' : dependency.conditional ? 'conditional' : 'inferred'];
    for (const { id } of near.filter(isOther)) links.after.set(id, Math.max(strength, links.after.get(id) ?? 0));
    if (near.length > 0) continue;
    for (const { id } of found) elsewhere.add(id);
    const isUnsure = !dependency.optional || owners.get(unknownState)?.some(isOther) === true;
    const mayBeHere = key?.startsWith('state:') === true && isUnsure;
    const note = found.length === 0 ? unmatchedNote(dependency, mayBeHere) : undefined;
    if (note && !links.notes.some(({ text, detail }) => text === note.text && detail === note.detail))
      links.notes.push(note);
    if (!declared && (note !== undefined || found.length > 0)) links.isComplete = false;
  }
  const text = 'It depends on stacks in another environment. `depends_on` cannot name them, so release them first.';
  if (elsewhere.size > 0) links.notes.push({ text, detail: [...elsewhere].join(', ') });
  return links;
}

function unmatchedNote({ label, key, optional }: Dependency, mayBeHere: boolean): Note | undefined {
  if (key === undefined) return { text: `It reads a stack whose name is computed. ${remedy}`, detail: label };
  if (mayBeHere) return { text: `It reads a state that matches no known backend. ${remedy}`, detail: label };
  const detail = key.startsWith('folder:') ? key.slice('folder:'.length) : label;
  return optional ? undefined : { text: 'It depends on a stack that has no line.', detail };
}

/** The nearest lower group that has stacks in the same environment, or else the nearest one. */
function previousGroup({ group = Number.NEGATIVE_INFINITY, environment }: PlacedStack): Dependency {
  function select(stacks: readonly PlacedStack[]): readonly PlacedStack[] {
    const earlier = stacks.filter((other) => (other.group ?? group) < group);
    const near = earlier.filter((other) => other.environment === environment);
    const pool = near.length > 0 ? near : earlier;
    const nearest = Math.max(...pool.map((other) => other.group ?? group));
    return pool.filter((other) => other.group === nearest);
  }
  return { label: 'an earlier group', key: anyStack, select, declared: true, optional: true };
}

/** Removes one link from each cycle: a weakest one, and from the line that most others depend on. */
function breakCycles(links: ReadonlyMap<string, Links>): void {
  const dependants = Map.groupBy(
    [...links.values()].flatMap(({ after }) => [...after.keys()]),
    (id) => id,
  );
  for (;;) {
    const [cycle] = orderLines(new Map([...links].map(([id, { after }]) => [id, [...after.keys()]]))).circles;
    if (cycle === undefined) return;
    const edges = cycle.map((id, at) => {
      const target = cycle[(at + 1) % cycle.length] ?? '';
      const own = links.get(id);
      const strength = own?.after.get(target) ?? 0;
      const needed = strength === strengths.declared ? 0 : (dependants.get(id)?.length ?? 0);
      return { own, target, weight: needed - strength * links.size, at };
    });
    const { own, target, at } = edges.reduce((best, edge) => (edge.weight > best.weight ? edge : best));
    if (own === undefined) return;
    own.after.delete(target);
    own.isComplete = false;
    const detail = formatCycle([...cycle.slice(at), ...cycle.slice(0, at)]);
    own.notes.push({ text: 'It is in a cycle. `depends_on` leaves out the first link of that cycle.', detail });
  }
}
