import { definedFields } from '../../json/defined-fields.ts';
import { type Entry, isOrphan } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { CommitSummaries } from '../../model/run/commit-summary.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { Run } from '../../model/run/run.ts';
import type {
  AppliedCommit,
  DifferingLine,
  EnvironmentStatus,
  PartialRelease,
} from '../../model/run/status/environment-status.ts';
import type { Objects } from '../../ports/objects.ts';
import { commitName } from '../../render/text/commit-text.ts';
import { count, formatUtc } from '../../render/text/labels.ts';
import { stayReason } from '../../render/text/run/rollback-text.ts';
import { wroteNothing } from '../../store/dashboard/run-outcome.ts';
import { type Head, liveCommitsOf } from '../../store/ledger/head.ts';
import { receiptsOf } from '../../store/receipts/chain.ts';
import type { Receipt } from '../../store/receipts/receipt.ts';
import { mayHaveWritten, releasesSomething } from '../../store/receipts/releases.ts';
import { type ScopeAddress, scopePath } from '../../table/keys.ts';
import { listed } from '../../text/quoted.ts';
import { differingLines, isCompleteRelease } from './served-lines.ts';

type Contents = Pick<EnvironmentStatus, 'current' | 'partial' | 'commits'>;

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
  if (!head?.settled) return { current: neverReleased, partial: [] };
  const last = runs.find(({ id }) => id === head.settled?.run);
  const applied = head.history.at(-1);
  if (last?.outcome === 'complete' && isWholeRelease(last) && applied?.sha === last.commit) {
    const current = released({ commit: last.commit, run: last.id, at: applied.at });
    return { current, partial: [], ...definedFields({ commits: last.settings.commits }) };
  }
  return contentsOf(await readSinceRelease(objects, at, head.settled.fence), head);
}

const neverReleased = { state: 'never', text: 'Never released.' } as const;

/** A scope's receipts, newest first, back to its last complete release that is neither a rollback nor undone. */
interface SinceRelease {
  readonly receipts: readonly Receipt[];
  readonly undone: ReadonlySet<string>;
  /** That release, which is the last of the receipts, or why there is none. */
  readonly base: { readonly release: Receipt } | Contents['current'];
}

/** @param fence that of the scope's last finalized run. */
async function readSinceRelease(objects: Objects, at: ScopeAddress, fence: number): Promise<SinceRelease> {
  const receipts: Receipt[] = [];
  const undone = new Set<string>();
  const until = (base: SinceRelease['base']): SinceRelease => ({ receipts, undone, base });
  for await (const receipt of receiptsOf(objects, scopePath(at))) {
    if (receipts.length === 0 && receipt.fence < fence) break;
    if (receipts.length === maxReceiptsRead)
      return until(unknownRelease(`none of the last ${maxReceiptsRead} runs was a release`));
    const { run, finishedAt, kind, status, undoes, rollback } = receipt;
    if (status === 'complete' && kind === 'destroy')
      return until({ state: 'destroyed', text: `Destroyed at ${formatUtc(finishedAt)}.` });
    receipts.push(receipt);
    if (status === 'complete' && undoes !== undefined && !wroteNothing(receipt)) undone.add(undoes);
    if (isCompleteRelease(receipt) && !rollback && !undone.has(run)) return until({ release: receipt });
  }
  return until(receipts.length === 0 ? unknownRelease('the latest receipt cannot be read') : neverReleased);
}

function contentsOf({ receipts, undone, base }: SinceRelease, head: Head): Contents {
  const complete = receipts.filter(isCompleteRelease);
  const newest = complete.find(({ run }) => !undone.has(run));
  const later = newest ? receipts.slice(0, receipts.indexOf(newest)) : receipts;
  const takenBack = later.find(isCompleteRelease);
  const found = newest?.rollback
    ? rolledBack(
        newest,
        head,
        complete.find(({ rollback }) => !rollback),
      )
    : 'release' in base
      ? released(appliedBy(base.release))
      : base.state === 'never' && takenBack
        ? { ...base, text: 'No release is in effect.' }
        : base;
  const differs = (found.state === 'unknown' ? [] : differingLines(receipts, newest?.commit, undone)).map((line) => {
    const stay = newest?.rollback?.stays.find((one) => one.line === line.line);
    return stay && !later.some(({ run }) => run === line.run) ? { ...line, stays: stayReason(stay) } : line;
  });
  const commits: CommitSummaries = Object.assign({}, ...receipts.toReversed().map((receipt) => receipt.commits));
  return {
    current: { ...found, ...(differs.length > 0 && { differs }), ...(takenBack && { undone: appliedBy(takenBack) }) },
    partial: partialReleases(later, newest, found.state === 'unknown' ? undefined : differs),
    ...(Object.keys(commits).length > 0 && { commits }),
  };
}

const appliedBy = ({ commit, run, history, finishedAt }: Receipt): AppliedCommit => ({
  commit,
  run,
  at: history.findLast(({ sha }) => sha === commit)?.at ?? finishedAt,
});

/** The last complete release, unless an undo has begun to take it back. */
export const liveRelease = ({ current, partial }: Contents): AppliedCommit | undefined =>
  current.state === 'released' && !partial.some(({ undoes }) => undoes === current.run) ? current : undefined;

const released = (applied: AppliedCommit): Contents['current'] => ({
  state: 'released',
  ...applied,
  text: `Released at ${formatUtc(applied.at)}.`,
});

const maxNamedLines = 5;

function rolledBack(
  { commit, commits, run, finishedAt: at, rollback, warnings }: Receipt,
  head: Head,
  release?: Receipt,
): Contents['current'] {
  const live = liveCommitsOf(head);
  const lines = live?.commit === commit ? live.lines : {};
  const unpromoted = warnings.some(({ code }) => code === 'NOT_PROMOTED')
    ? ' A deployment was not promoted, so check what its host serves.'
    : '';
  const early = rollback?.ranFirst
    ? ` Ran before a dependency went back: ${listed(rollback.ranFirst, 'and', maxNamedLines)}.`
    : '';
  const text = `Rolled back from ${commitName(rollback?.from.commit ?? '', commits)} at ${formatUtc(at)}.${early}${unpromoted}`;
  return { state: 'released', commit, run, at, text, rollback: { ...definedFields({ from: release?.commit }), lines } };
}

/** How far promotion has brought the environment. A rollback or an undo does not make newer commits wait for their turn again. */
export const promotedCommit = (current: Contents['current']): string | undefined =>
  current.undone?.commit ?? (current.state === 'released' ? (current.rollback?.from ?? current.commit) : undefined);

/**
 * @param receipts those since the release, newest first. A run has one for each round.
 * @param differs if known, an apply is listed only while a line still has what it wrote.
 */
function partialReleases(
  receipts: readonly Receipt[],
  release: Receipt | undefined,
  differs: readonly DifferingLine[] | undefined,
): PartialRelease[] {
  const partial: PartialRelease[] = [];
  for (const [index, receipt] of receipts.entries()) {
    const { commit, run, finishedAt: at, undoes } = receipt;
    if (differs && releasesSomething(receipt) && !differs.some((line) => line.run === run)) continue;
    const isPruned = release && prunedPartOf(release, receipts[index + 1] ?? release, receipt);
    const text = isPruned ? `Resources of this release were pruned at ${formatUtc(at)}.` : partialText(receipt);
    if (text && !partial.some((one) => one.run === run))
      partial.push({ commit, run, at, text, ...(undoes !== undefined && { undoes }) });
  }
  return partial.slice(0, maxPartialListed);
}

/** Undefined if the run left the environment as the last release made it. */
function partialText(receipt: Receipt): string | undefined {
  const { kind, status, selection, undoes, finishedAt } = receipt;
  const at = formatUtc(finishedAt);
  if (undoes !== undefined) return wroteNothing(receipt) ? undefined : undoText(receipt, undoes.slice(0, 12));
  if (kind === 'destroy') return wroteNothing(receipt) ? undefined : `Destroyed in part at ${at}.`;
  if (!releasesSomething(receipt) || isCompleteRelease(receipt) || !mayHaveWritten(receipt)) return undefined;
  if (status === 'complete')
    return `Applied in part at ${at}: ${selection ? `only ${selection.only.join(', ')}` : 'one row of the dashboard'}.`;
  const end = status === 'failed' ? 'failed' : status === 'partial' || status === 'awaiting' ? 'has waited' : 'stopped';
  return `${receipt.rollback ? 'A rollback to it' : 'Applied in part by a run that'} ${end} ${end === 'has waited' ? 'since' : 'at'} ${at}.`;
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
