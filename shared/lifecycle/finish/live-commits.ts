/** Records which commit each line has after a rollback, until the next complete release (P19). Pure. */

import { releasesCommit } from '../../approvals/gate/holds-of-run.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { isOrphan, type LedgerLine } from '../../model/ledger/entry.ts';
import { hasFailed } from '../../model/run/on-failure.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { type LiveCommits, liveCommitOf, stayNote } from '../../model/run/purpose/rollback.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { type Head, liveCommitsOf } from '../../store/ledger/head.ts';
import { writtenByLine } from '../../store/ledger/written-by.ts';

type History = Head['history'];

/**
 * @param history the head's, with the run's commit if it adds one.
 * @param replaced for a rollback: the commit that releases have given each line.
 */
export function withLiveCommits(
  history: History,
  head: Head,
  run: Run,
  report: RunReport,
  ledger: readonly LedgerLine[],
  replaced?: ReadonlyMap<string, string>,
): History {
  const before = liveCommitsOf(head);
  const live = report.rollback
    ? afterRollback(before, run, report, ledger, replaced)
    : before && afterOtherRun(before, run, report);
  const plain: History = history.map(({ live: _live, ...entry }) => entry);
  const last = plain.at(-1);
  if (!last || !(live ?? before)) return plain;
  // A commit that is released again counts from now.
  return plain.with(-1, live ? { ...last, live } : { ...last, at: report.finishedAt });
}

const wasWritten = ({ status, earlier }: LineReport): boolean => status === 'applied' || earlier !== undefined;

const isAsPlanned = (line: LineReport): boolean =>
  wasWritten(line) || (line.status === 'unchanged' && line.notes?.[stayNote] === undefined);

function afterRollback(
  before: LiveCommits | undefined,
  run: Run,
  report: RunReport,
  ledger: readonly LedgerLine[],
  replaced: ReadonlyMap<string, string> | undefined,
): LiveCommits | undefined {
  const written = writtenByLine(run.id, ledger);
  if (report.status !== 'complete' && !report.lines.some(wasWritten) && written.size === 0) return before;
  // A later plan that was rejected has no results for what an earlier one wrote.
  const isBack = (line: LineReport): boolean => isAsPlanned(line) || (written.has(line.id) && !hasFailed(line));
  const back = new Set(report.lines.filter(isBack).map(({ id }) => id));
  const ids = [
    ...report.lines.map(({ id }) => id),
    ...ledger.flatMap(({ line, entries }) => (entries.length > 0 ? line : [])),
  ];
  const commitOf = (id: string): string => {
    // A failed release has reached only some lines, and a stack knows whether it is among them.
    const entries = ledger.find(({ line }) => line === id)?.entries ?? [];
    const [own] = entries.flatMap((entry) => (isOrphan(entry) ? [] : (describeEntry(entry).commit ?? [])));
    return before ? liveCommitOf(before, id) : (own ?? replaced?.get(id) ?? report.rollback?.from.commit ?? run.commit);
  };
  const lines = ids.filter((id) => !back.has(id)).map((id) => [id, commitOf(id)] as const);
  const { path, object } = run.plan;
  return {
    ...{ run: run.id, commit: run.commit, at: report.finishedAt, plan: { path, ...definedFields({ object }) } },
    lines: Object.fromEntries(lines.filter(([, commit]) => commit !== run.commit)),
  };
}

function afterOtherRun(live: LiveCommits, run: Run, report: RunReport): LiveCommits | undefined {
  const { isPartial, usesLiveCommits } = traitsOf(run);
  if (!releasesCommit(run) || usesLiveCommits) return live;
  if (report.status === 'complete' && !isPartial) return undefined;
  const written = report.lines.filter(wasWritten).map(({ id }) => [id, run.commit]);
  return { ...live, lines: { ...live.lines, ...Object.fromEntries(written) } };
}
