/** A close can start no job, so a pull request's apply on PostgreSQL removes the closed previews that are in its way (P13). */

import { adviceOf, hasCode, ownAdviceOf, type Problem } from '../../../../shared/errors/error.ts';
import { hasEnded } from '../../../../shared/model/phase/phase.ts';
import { traitsOf } from '../../../../shared/model/run/purpose/purpose-traits.ts';
import { isVerification } from '../../../../shared/model/run/purpose/selection.ts';
import type { LineStatus, RunReport } from '../../../../shared/model/run/report.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import {
  type ClosedPreview,
  closedPreviews,
  scopesOfBranch,
  scopesThatBlocked,
} from '../../../../shared/store/previews/in-the-way.ts';
import { createRun } from '../../../../shared/store/runs/create-run.ts';
import { recentRuns } from '../../../../shared/store/runs/latest-runs.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import type { Store } from '../../../queries/reader.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import type { Release } from '../../checkout/release.ts';
import { type Context, noteFor } from '../../model/context.ts';
import type { EnvironmentScope, RecoverableSession } from '../../model/session.ts';
import { problemOfReport } from '../../output/exit-code.ts';
import { failedCheckWarning, otherRunWarning } from '../../output/other-run.ts';
import { defaultWaitSeconds, followRun, isSamePlace, type PollOptions } from '../../runs/poll-run.ts';
import { inheritedRefusal } from './identity/inherited-previews.ts';
import { takeOverScope } from './postgres/take-over.ts';
import { runnerHost } from './workers/runner-host.ts';
import { runAuthor } from './writer.ts';

interface PreviewJob {
  readonly sessions: RecoverableSession;
  readonly release: Release;
  readonly polling: PollOptions;
  readonly context: Context;
  readonly newHost: string | undefined;
  /** Gets the report of each removal that has succeeded or failed. */
  readonly onRemoval: (report: RunReport) => void;
}

/** Removes the closed previews of the same branch and calls `apply`. Calls it again if it has since removed one that blocked the run. */
export async function applyMakingWay(job: PreviewJob, apply: () => Promise<Run>): Promise<Run> {
  const { sessions, release } = job;
  const tried = new Set<string>();
  async function removeClosed(scopes: readonly string[]): Promise<boolean> {
    let hasMadeWay = false;
    for (const preview of await findClosed(
      job,
      scopes.filter((scope) => !tried.has(scope)),
    )) {
      tried.add(preview.scope);
      if (await remove(job, preview)) hasMadeWay = true;
    }
    return hasMadeWay;
  }
  await removeClosed(await scopesOfBranch(sessions.current().store.table, release));
  for (;;) {
    const run = await apply();
    if (run.outcome !== 'failed' && run.outcome !== 'skipped') return run;
    const { store } = sessions.current();
    if (!(await removeClosed(await scopesThatBlocked(store.table, run, await loadRunReport(store, run))))) return run;
  }
}

async function findClosed(
  { sessions, release, context, newHost }: PreviewJob,
  scopes: readonly string[],
): Promise<ClosedPreview[]> {
  const ports = { table: sessions.current().store.table, codeHost: runnerHost(release.folder, context) };
  const note = noteFor(context);
  const own: string[] = [];
  for (const scope of new Set(scopes)) {
    const place = { repository: release.repository.id, environment: release.environment, scope };
    const refusal = await inheritedRefusal(sessions.current().store, newHost, place, 'read');
    if (refusal) note(refusal.message, ...adviceOf(refusal.problem));
    else own.push(scope);
  }
  return closedPreviews(ports, release, own, (problem) =>
    note(problem.message, 'Its preview stays.', ...ownAdviceOf(problem)),
  );
}

/** Returns whether the preview is gone. */
async function remove(job: PreviewJob, { scope, pullRequest, removals }: ClosedPreview): Promise<boolean> {
  if (removals.length === 0) return true;
  const { sessions, release } = job;
  const note = noteFor(job.context);
  const polling = { leaseSeconds: defaultWaitSeconds, ...job.polling };
  note(`Pull request ${pullRequest} is closed, and its preview is in the way. Removing it first.`);
  await takeOverScope(sessions, { ...release, scope, intent: 'destroy' }, polling, note);
  let isGone = true;
  for (const { run } of removals) {
    const { store } = sessions.current();
    const id = await createRun(store, store.ids.fresh(), { ...run, options: { ...run.options, ...runAuthor() } });
    const ended = await followRun(sessions, id, polling);
    const report = await loadRunReport(sessions.current().store, ended);
    if (ended.outcome !== 'superseded') job.onRemoval(report);
    if (ended.outcome === 'complete') continue;
    const { message } = problemOfReport(report);
    note(`Run ${id.slice(0, 12)} did not remove it: ${message}`);
    isGone = false;
  }
  return isGone;
}

const maxRunsCompared = 50;

const written: ReadonlySet<LineStatus> = new Set(['applied', 'destroyed', 'rolled_back', 'rollback_failed']);

/** Gives a warning for each run but the command's own that has ended meanwhile, and wrote or failed. */
export type OtherRuns = (own: string) => Promise<Problem[]>;

/**
 * A local command also executes runs that waited or were interrupted, and a soak's last check. Its own report does not show them.
 * Call before any run is resumed. On PostgreSQL, covers only the scope and environment of `place`.
 */
export async function watchOtherRuns(sessions: RecoverableSession, place: EnvironmentScope): Promise<OtherRuns> {
  const ended = async (): Promise<Run[]> =>
    (await recentRuns(sessions.current().store.table, place.repository.id, maxRunsCompared)).filter(hasEnded);
  // New runs only push old ones out of the list.
  const before = new Set((await ended()).map(({ id }) => id));
  return async (own) => {
    const { store, runner } = sessions.current();
    const others = (await ended()).filter(
      (run) => run.id !== own && !before.has(run.id) && (!runner || isSamePlace(run, place)),
    );
    return (await Promise.all(others.toReversed().map((run) => warningOf(store, run)))).flat();
  };
}

async function warningOf(store: Store, run: Run): Promise<Problem[]> {
  if (traitsOf(run).onlyReads) return [];
  const [id, commit] = [run.id.slice(0, 12), run.commit.slice(0, 7)];
  const hasFailed = run.outcome === 'failed';
  if (isVerification(run)) return hasFailed ? [failedCheckWarning(run)] : [];
  const report = await loadRunReport(store, run).catch(ignoreDamaged);
  const lines = (report?.lines ?? []).filter(({ status }) => written.has(status)).map((line) => line.id);
  if (lines.length === 0 && !hasFailed) return [];
  const changed = lines.length === 0 ? '' : ` It changed ${listed(lines)}.`;
  const text = `Run ${id} (${traitsOf(run).word} of ${commit} in ${run.environment}) ended as ${run.outcome} during this command.${changed}`;
  return [otherRunWarning(run, text)];
}

function ignoreDamaged(error: unknown): undefined {
  if (!hasCode(error, 'NOT_FOUND', 'RECEIPT_CORRUPT', 'RECEIPT_VERSION')) throw error;
}
