/** Finds out whether a commit of the default branch never got its release, as when its merge started no CI job. */
import { hasEnded } from '../../../shared/model/phase/phase.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { runScope } from '../../../shared/model/run/run.ts';
import type { VersionPage } from '../../../shared/ports/objects.ts';
import { readActiveHolds } from '../../../shared/store/holds/holds.ts';
import { liveCommitsOf, readHead } from '../../../shared/store/ledger/head.ts';
import { endedRunFolder } from '../../../shared/store/receipts/ended-run.ts';
import { releasesSomething } from '../../../shared/store/receipts/releases.ts';
import { recentRuns } from '../../../shared/store/runs/latest-runs.ts';
import { readIntactRun } from '../../../shared/store/runs/run-store.ts';
import type { Store } from '../../queries/reader.ts';
import { parseReport } from '../../queries/run-report.ts';
import type { LocatedScope } from '../checkout/release.ts';
import { isReadingRun } from '../model/read-only.ts';

/** `left`: it is not released, and a user has to decide. `why` completes a sentence. */
export type ReleaseCheck = { readonly is: 'missed' } | { readonly is: 'planned' | 'left'; readonly why: string };

/** @throws LockkeeperError RECEIPT_CORRUPT, because a damaged record may be that of a rejection. */
export async function checkRelease(store: Store, scope: LocatedScope, commit: string): Promise<ReleaseCheck> {
  const head = await readHead(store.table, scope.key);
  const released = (head?.history ?? []).filter(({ partial }) => !partial).map(({ sha }) => sha);
  if (released.at(-1) === commit || liveCommitsOf(head)?.commit === commit)
    return { is: 'planned', why: 'it already had a run' };
  const open = await checkOpenRuns(store, scope, commit, head?.openRuns ?? []);
  if (open) return open;
  const ended = await lastEndedRelease(store, scope, commit);
  // The branch was reset to an earlier release.
  if (released.includes(commit) && ended?.status !== 'rejected')
    return { is: 'left', why: `commit ${released.at(-1)?.slice(0, 7)} has replaced it` };
  if (ended) {
    const why = `its run ${ended.run.slice(0, 12)} ended as ${ended.status}`;
    return { is: ended.status === 'rejected' ? 'planned' : 'left', why };
  }
  if (head?.tombstone) return { is: 'left', why: 'the environment was destroyed' };
  if (liveCommitsOf(head)) return { is: 'left', why: 'the environment was rolled back' };
  const holds = await readActiveHolds(store.table, { ...scope, repository: scope.repository.id });
  return holds.length > 0 ? { is: 'left', why: 'the environment is on hold' } : { is: 'missed' };
}

/** A new run would supersede an open one, or make its plan stale. */
async function checkOpenRuns(
  store: Store,
  scope: LocatedScope,
  commit: string,
  waiting: readonly string[],
): Promise<ReleaseCheck | undefined> {
  const recent = (await recentRuns(store.table, scope.repository.id)).filter(
    (run) => !hasEnded(run) && runScope(run) === scope.key,
  );
  for (const id of new Set([...recent.map((run) => run.id), ...waiting])) {
    const run = await readIntactRun(store.table, id);
    if (!run || hasEnded(run) || isReadingRun(run)) continue;
    // Without an installation, an expired request stays open until a command writes in its scope.
    const hasExpired = run.phase === 'awaiting' && run.approval.request.expiresAt <= store.clock.now();
    const name = `run ${id.slice(0, 12)}`;
    if (run.commit === commit)
      return hasExpired
        ? { is: 'left', why: `the request of ${name} has expired` }
        : { is: 'planned', why: `its ${name} is still open` };
    if (!hasExpired) return { is: 'left', why: `${name} of commit ${run.commit.slice(0, 7)} is still open` };
  }
  return undefined;
}

/** These records outlive the runs, so an old rejection still counts. A release that came before its turn does not. */
async function lastEndedRelease(
  { objects }: Store,
  { path }: LocatedScope,
  commit: string,
): Promise<RunReport | undefined> {
  let last: RunReport | undefined;
  let after: VersionPage['next'];
  do {
    const page = await objects.list(`receipts/${path}/${endedRunFolder}/`, after);
    for (const { key } of page.versions) {
      const stored = await objects.get(key);
      const report = stored?.body.includes(commit) ? parseReport(stored.body, key) : undefined;
      if (report?.commit !== commit || !releasesSomething(report) || report.problem?.code === 'PROMOTION_PENDING')
        continue;
      if (!last || report.finishedAt > last.finishedAt) last = report;
    }
    after = page.next;
  } while (after);
  return last;
}
