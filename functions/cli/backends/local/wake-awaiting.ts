import { traitsOf } from '../../../../shared/model/run/purpose/purpose-traits.ts';
import type { Run, RunWithRequest } from '../../../../shared/model/run/run.ts';
import { isDamagedRun, parseRun } from '../../../../shared/model/run/run-codec.ts';
import { queueStep } from '../../../../shared/store/runs/phase.ts';
import { readIntactRun } from '../../../../shared/store/runs/run-store.ts';
import type { Store } from '../../../queries/reader.ts';
import type { EnvironmentScope, RecoverableSession } from '../../model/session.ts';
import { hasDecision, isReadyToResume, isSamePlace, type PollOptions, pollRun, pollStep } from '../../runs/poll-run.ts';

/**
 * Wakes every run awaiting approval, because its state machine execution ended with the process that started it. Expired requests close,
 * requests lost in a crash are created, and decided runs resume. Waits for all of this, so that nothing is applied in the background of the
 * current command.
 * @param exceptDigest digest, or prefix, of the plan that this command is about to approve or reject.
 */
export async function wakeAwaitingRuns(
  sessions: RecoverableSession,
  polling: PollOptions,
  note: (text: string) => void,
  exceptDigest?: string,
  only?: EnvironmentScope,
): Promise<void> {
  const { store, holds, runner } = sessions.current();
  if (!holds) return;
  const listed = (await store.table.list({ index: 'due', partition: 'awaiting' })).filter(
    (item) => !isDamagedRun(item),
  );
  for (const { id } of listed
    .filter((item) => !only || isSamePlace(item as unknown as EnvironmentScope, only))
    .map(parseRun)) {
    const run = await readIntactRun(store.table, id);
    if (run?.phase !== 'awaiting') continue;
    const { digest, q, expiresAt } = run.approval.request;
    const expired = expiresAt <= store.clock.now();
    if (exceptDigest !== undefined && digest.startsWith(exceptDigest) && !expired) continue;
    const resumes = !expired && (await isReadyToResume(store, run));
    // A runner that claimed an undecided run would keep it from the job that approves it.
    if (runner && !((expired || (await hasDecision(store, run))) && (await runner.serve(run)))) continue;
    if (expired) note(await expiryNote(store, run, digest));
    if (resumes) note(resumeNote(run));
    await queueStep(store, run);
    const isReleased = !expired && !resumes && (await isReleasedByPolicy(store, run, polling));
    if (isReleased) note(resumeNote(run));
    await pollRun(sessions, id, polling, expired || resumes || isReleased ? q : undefined);
  }
}

/** The policy's windows may have changed, which only the run's own step finds out. */
async function isReleasedByPolicy(store: Store, woken: RunWithRequest, polling: PollOptions): Promise<boolean> {
  if (!woken.settings.windows || !(await hasDecision(store, woken))) return false;
  const run = await pollStep(store, woken, polling);
  return run.phase !== 'awaiting' || isReadyToResume(store, run);
}

const resumeNote = ({ id, request, environment, scope }: Run): string =>
  `Resuming run ${id.slice(0, 12)} (${traitsOf({ request }).word} of ${environment}, ${scope}) first: it has a decision and is no longer blocked.`;

async function expiryNote(store: Store, run: RunWithRequest, digest: string): Promise<string> {
  const [plan, runId] = [digest.slice(0, 12), run.id.slice(0, 12)];
  if (await hasDecision(store, run))
    return `Plan ${plan} of run ${runId} expired before the decision could take effect.`;
  return `Plan ${plan} of run ${runId} expired without approval.`;
}
