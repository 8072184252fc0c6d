import type { Code } from '../../errors/codes.ts';
import { reachable } from '../../model/config/reachable.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';

const unfinished: ReadonlySet<string> = new Set([
  'waiting',
  'failed',
  'blocked',
  'skipped',
  'rolled_back',
  'rollback_failed',
]);

/** A line with accepted drift is left as it is. */
const isHeldBack = ({ result }: RunLine): boolean =>
  result?.notes?.['accepted'] !== undefined || Boolean(result?.accepted?.length);

export const isFullyApplied = (line: RunLine): boolean =>
  (line.result?.status === 'applied' || line.result?.status === 'unchanged') && !isHeldBack(line);

const holdsSome = (line: LedgerLine | undefined): boolean => line?.entries.some(({ orphan }) => !orphan) === true;

/** The line and all that depend on it. */
function reachedFrom(lines: readonly Pick<LedgerLine, 'line' | 'needs'>[], needed: string): ReadonlySet<string> {
  const edges = Map.groupBy(
    lines.flatMap(({ line, needs }) => needs.map((id) => ({ line, id }))),
    ({ id }) => id,
  );
  return reachable([needed], (id) => edges.get(id)?.map(({ line }) => line));
}

/** The lines that may still use a resource of line `needed`, because the run did not finish them: its dependants, and that line itself. */
export function unfinishedUsers(ledger: readonly LedgerLine[], lines: readonly RunLine[], needed: string): string[] {
  // A redeploy has no ledger line, and until it is done the old build serves.
  const planned = lines.map(({ spec }) => ({ line: spec.id, needs: spec.redeploy?.lines ?? spec.needs }));
  const reached = reachedFrom([...ledger, ...planned], needed);
  const ids = lines
    .filter(({ spec }) => reached.has(spec.id))
    .filter((line) => unfinished.has(line.result?.status ?? '') || (isHeldBack(line) && line.spec.id !== needed))
    .flatMap(({ spec }) => spec.redeploy?.lines.filter((id) => reached.has(id)) ?? spec.id);
  return [...new Set(ids)];
}

/** A build, a pod or an ignored field can keep an old value after its line has been applied. */
export const liveDependants = (ledger: readonly LedgerLine[], needed: string): string[] =>
  ledger
    .filter(
      ({ needs, entries }) =>
        needs.includes(needed) && entries.some((entry) => !entry.orphan && describeEntry(entry).awaits === undefined),
    )
    .map(({ line }) => line);

/** What a taken name or a full quota can look like. */
const curedByPrune: ReadonlySet<Code | undefined> = new Set([
  'PROVIDER_CONFLICT',
  'PROVIDER_INVALID',
  'OWNED_BY_OTHER_SCOPE',
  'RESOURCE_IN_USE',
  'TOOL_FAILED',
]);

/** Whether a new line failed that may need the entry to be pruned. */
export const mayBeInTheWay = (ledger: readonly LedgerLine[], lines: readonly RunLine[], entry: Entry): boolean =>
  lines.some(
    ({ spec, applied, result }) =>
      spec.adapter === entry.adapter &&
      curedByPrune.has((applied ?? result)?.problem?.code) &&
      !holdsSome(ledger.find(({ line }) => line === spec.id)),
  );
