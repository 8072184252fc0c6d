import { definedFields } from '../../json/defined-fields.ts';
import { type Entry, isOrphan } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { AppliedCommit, EnvironmentStatus, PartialRelease } from '../../model/run/environment-status.ts';
import { traitsOf } from '../../model/run/purpose-traits.ts';
import type { Run } from '../../model/run/run.ts';
import { appliesPlan, isRemoval } from '../../model/run/run-kind.ts';
import type { Objects } from '../../ports/objects.ts';
import { count, formatUtc } from '../../render/text/labels.ts';
import { appliedSummary, failureSummary } from '../../render/text/progress-summary.ts';
import { wroteNothing } from '../../store/dashboard/run-outcome.ts';
import { type Head, liveCommitsOf } from '../../store/ledger/head.ts';
import { receiptsOf } from '../../store/receipts/chain.ts';
import type { Receipt } from '../../store/receipts/receipt.ts';
import { leftChanges } from '../../store/receipts/releases.ts';
import { type ScopeAddress, scopePath } from '../../table/keys.ts';
import { listed } from '../../text/quoted.ts';

type Contents = Pick<EnvironmentStatus, 'current' | 'partial'>;

const maxReceiptsRead = 25;
const maxPartialListed = 3;

export const unknownRelease = (why: string): Contents['current'] => ({ state: 'unknown', text: `Unknown: ${why}.` });

/** Whether the run applies the whole plan of its commit. */
export const isWholeRelease = (run: Run): boolean =>
  traitsOf(run).releasesCommit && !traitsOf(run).isPartial && !isRemoval(run.kind);

/**
 * Finds the scope's last complete release, and what has changed in part since. The head's history does not tell,
 * because it also lists commits whose run failed.
 * @param runs the scope's recent runs. They spare reading a receipt if the last one was a complete release.
 */
export async function readCurrentRelease(
  objects: Objects,
  at: ScopeAddress,
  head: Head | undefined,
  runs: readonly Run[],
): Promise<Contents> {
  const never = { state: 'never', text: 'Never released.' } as const;
  if (!head?.settled) return { current: never, partial: [] };
  const last = runs.find(({ id }) => id === head.settled?.run);
  const applied = head.history.at(-1);
  if (last?.outcome === 'complete' && isWholeRelease(last) && applied?.sha === last.commit)
    return { current: released({ commit: last.commit, run: last.id, at: applied.at }), partial: [] };

  const later: Receipt[] = [];
  let back: Receipt | undefined;
  const ending = (current: Contents['current'], release?: Receipt): Contents => ({
    current: back ? rolledBack(back, head, release) : current,
    partial: partialReleases(later, back ?? release),
  });
  const unreadable = unknownRelease('the latest receipt cannot be read');
  let read = 0;
  for await (const receipt of receiptsOf(objects, scopePath(at))) {
    if (read === 0 && receipt.fence < head.settled.fence) return ending(unreadable);
    if (++read > maxReceiptsRead)
      return ending(unknownRelease(`none of the last ${maxReceiptsRead} runs was a release`));
    const { commit, run, finishedAt, kind, status } = receipt;
    if (status === 'complete' && kind === 'destroy')
      return ending({ state: 'destroyed', text: `Destroyed at ${formatUtc(finishedAt)}.` });
    if (status === 'complete' && receipt.rollback) back ??= receipt;
    else if (
      status === 'complete' &&
      appliesPlan(kind) &&
      !(receipt.selection ?? receipt.dashboardRequest ?? receipt.repairs)
    ) {
      const since = receipt.history.findLast(({ sha }) => sha === commit)?.at ?? finishedAt;
      return ending(released({ commit, run, at: since }), receipt);
    }
    if (!back) later.push(receipt);
  }
  return ending(read === 0 ? unreadable : never);
}

/** The last complete release, unless it has been undone. */
export const liveRelease = ({ current, partial }: Contents): AppliedCommit | undefined =>
  current.state === 'released' && !partial.some(({ undoes }) => undoes === current.run) ? current : undefined;

const released = (applied: AppliedCommit): Contents['current'] => ({
  state: 'released',
  ...applied,
  text: `Released at ${formatUtc(applied.at)}.`,
});

const maxNamedLines = 5;

function rolledBack(
  { commit, run, finishedAt: at, rollback, warnings }: Receipt,
  head: Head,
  release?: Receipt,
): Contents['current'] {
  const live = liveCommitsOf(head);
  const lines = live?.commit === commit ? live.lines : {};
  const others = [...Map.groupBy(Object.keys(lines), (id) => lines[id])].map(
    ([other, ids]) => ` At ${other?.slice(0, 7)}: ${listed(ids, 'and', maxNamedLines)}.`,
  );
  const unpromoted = warnings.some(({ code }) => code === 'NOT_PROMOTED')
    ? ' A deployment was not promoted, so check what its host serves.'
    : '';
  const early = rollback?.ranFirst
    ? ` Ran before a dependency went back: ${listed(rollback.ranFirst, 'and', maxNamedLines)}.`
    : '';
  const text = `Rolled back from ${rollback?.from.commit.slice(0, 7)} at ${formatUtc(at)}.${others.join('')}${early}${unpromoted}`;
  return { state: 'released', commit, run, at, text, rollback: { ...definedFields({ from: release?.commit }), lines } };
}

/** How far promotion has brought the environment. A rollback does not make newer commits wait for their turn again. */
export const promotedCommit = (current: Contents['current']): string | undefined =>
  current.state === 'released' ? (current.rollback?.from ?? current.commit) : undefined;

/** @param receipts those since the release, newest first. A run has one for each round. */
function partialReleases(receipts: readonly Receipt[], release: Receipt | undefined): PartialRelease[] {
  const partial: PartialRelease[] = [];
  for (const [index, receipt] of receipts.entries()) {
    const { commit, run, finishedAt: at, undoes } = receipt;
    const isPruned = release && prunedPartOf(release, receipts[index + 1] ?? release, receipt);
    const text = isPruned ? `Resources of this release were pruned at ${formatUtc(at)}.` : partialText(receipt);
    if (text && !partial.some((one) => one.run === run))
      partial.push({ commit, run, at, text, ...(undoes !== undefined && { undoes }) });
  }
  return partial.slice(0, maxPartialListed);
}

/** Undefined if the run left the environment as the last release made it. */
function partialText(receipt: Receipt): string | undefined {
  const { kind, status, selection, dashboardRequest, undoes, finishedAt } = receipt;
  const at = formatUtc(finishedAt);
  if (undoes !== undefined) return wroteNothing(receipt) ? undefined : undoText(receipt, undoes.slice(0, 12));
  if (kind === 'destroy') return wroteNothing(receipt) ? undefined : `Destroyed in part at ${at}.`;
  if (receipt.promotion?.verifies !== undefined) return undefined;
  if (!appliesPlan(kind) || dashboardRequest?.box === 'repair' || receipt.repairs || !leftChanges(receipt))
    return undefined;
  if (status !== 'complete')
    return `${receipt.rollback ? 'A rollback to it stopped' : 'Applied in part'} at ${at}: ${(status === 'failed' ? failureSummary : appliedSummary)(receipt)}.`;
  return `Applied in part at ${at}: ${selection ? `only ${selection.only.join(', ')}` : 'one row of the dashboard'}.`;
}

function undoText({ status, notUndone, restores, finishedAt }: Receipt, run: string): string {
  const at = formatUtc(finishedAt);
  const rest = notUndone.length > 0 ? `: ${count(notUndone.length, 'update')} not undone` : '';
  if (status !== 'complete')
    return `The undo of run ${run} ${status === 'failed' ? 'failed' : 'stopped'} at ${at}${rest}.`;
  if (rest) return `Run ${run} was undone in part at ${at}${rest}.`;
  return `Run ${run} was undone at ${at}${restores ? '' : ', apart from any updates'}.`;
}

/** A commit that was not released in full can still make orphans of what the last release declares. */
function prunedPartOf(release: Receipt, before: Receipt, receipt: Receipt): boolean {
  const { kind, undoes, forgets, movesTo } = receipt;
  if (kind !== 'prune' || undoes !== undefined || forgets || movesTo !== undefined) return false;
  const entriesOf = ({ ledger }: Receipt): Entry[] => ledger.flatMap(({ entries }) => entries);
  const removed = new Set(entriesOf(before).map(identityHash));
  for (const entry of entriesOf(receipt)) removed.delete(identityHash(entry));
  return entriesOf(release).some((entry) => !isOrphan(entry) && removed.has(identityHash(entry)));
}
