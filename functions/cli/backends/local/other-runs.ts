/** A local command also executes runs that waited or were interrupted, and a soak's last check. Its own report does not show them. */

import { hasCode, type Problem } from '../../../../shared/errors/error.ts';
import { hasEnded } from '../../../../shared/model/phase/phase.ts';
import { traitsOf } from '../../../../shared/model/run/purpose/purpose-traits.ts';
import { isVerification } from '../../../../shared/model/run/purpose/selection.ts';
import type { LineStatus } from '../../../../shared/model/run/report.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { recentRuns } from '../../../../shared/store/runs/latest-runs.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import type { Store } from '../../../queries/view.ts';
import type { EnvironmentScope, RecoverableSession } from '../../model/session.ts';
import { failedCheckWarning, otherRunWarning } from '../../output/other-run.ts';
import { isSamePlace } from '../../runs/poll-run.ts';

const maxRunsCompared = 50;

const written: ReadonlySet<LineStatus> = new Set(['applied', 'destroyed', 'rolled_back', 'rollback_failed']);

/** Gives a warning for each run but the command's own that has ended meanwhile, and wrote or failed. */
export type OtherRuns = (own: string) => Promise<Problem[]>;

/** Call before any run is resumed. On PostgreSQL, covers only the scope and environment of `place`. */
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
