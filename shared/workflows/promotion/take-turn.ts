/** Which release of the default branch an environment in a chain takes next (P14). */

import type { Problem } from '../../errors/error.ts';
import { hasTurn, wakeStage } from '../../lifecycle/promotion/advance.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { isHeld } from '../../model/promotion/promotion.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { progressOf } from '../../store/promotion/position.ts';
import { readStage, type Stage, updateStage } from '../../store/promotion/stage.ts';
import { waitText } from '../../store/promotion/waiting.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';

/** How a run ends that the gate does not let in. */
export interface Refusal {
  readonly status: 'skipped' | 'failed' | 'superseded' | 'stale';
  readonly problem: Problem;
}

/** Admits the run, or notes that it had to wait, so that a new run starts when the environment is free. */
export async function takeTurn(ports: Ports, run: Run, tip: string): Promise<Refusal | undefined> {
  let refusal: Refusal | undefined;
  await updateStage(ports, run, async (stage) => {
    refusal = await findObstacle(ports, run, stage, tip);
    if (!refusal) return admission(ports, run, stage);
    const { startedAt } = run.request;
    const isNewest = refusal.status === 'skipped' && (stage.deferred?.startedAt ?? '') <= startedAt;
    const deferred = isNewest ? { deferred: { run: run.id, commit: run.commit, startedAt } } : undefined;
    // A soak can start while an admitted run waits for the lease. Its commit then needs another turn.
    return refusal.status === 'skipped' && stage.admitted?.run === run.id
      ? { ...deferred, admitted: undefined }
      : deferred;
  });
  // The obstacle may have gone since it was read.
  if (refusal?.status === 'skipped') await wakeStage(ports, run);
  return refusal;
}

/** A hotfix waits for nothing, and later commits wait for it. A repair or a part of the plan releases no commit. */
export async function takeTurnNow(ports: Ports, run: Run): Promise<void> {
  if (traitsOf(run).isPartial) return;
  if (!run.settings.promotion) await updateStage(ports, run, (stage) => admission(ports, run, stage));
}

function admission({ clock }: Ports, { id, commit }: Run, { admitted, deferred }: Stage): Partial<Stage> | undefined {
  if (admitted?.run === id) return undefined;
  return {
    admitted: { run: id, commit, at: isoNow(clock) },
    deferred: deferred?.commit === commit ? undefined : deferred,
  };
}

async function findObstacle(ports: Ports, run: Run, stage: Stage, tip: string): Promise<Refusal | undefined> {
  const { candidate, admitted } = stage;
  const hint = `${run.environment} then takes the newest commit by itself.`;
  const wait = (why: string): Refusal => ({
    status: 'skipped',
    problem: { code: 'PROMOTION_PENDING', message: `Commit ${run.commit.slice(0, 7)} has to wait. ${why}`, hint },
  });
  if (admitted && admitted.run !== run.id) {
    const replaced = superseded(`Run ${admitted.run} releases commit ${admitted.commit.slice(0, 7)} instead.`);
    if (run.settings.promotion) return replaced;
    const isOpen = (await hasTurn(ports, stage)) && (await isOnBranch(ports, run, admitted.commit, tip));
    if (isOpen && admitted.commit !== run.commit)
      return wait(waitText({ is: 'release', commit: admitted.commit, in: run.environment }));
    // A push and a promotion can both start a commit's release. Only a later request replaces the first.
    if (isOpen && (run.request.automatic || run.request.startedAt <= admitted.at)) return replaced;
  }
  // mutation-point: promotion.hold
  if (!candidate || !isHeld(candidate) || candidate.commit === run.commit) return undefined;
  return (await isOnBranch(ports, run, candidate.commit, tip))
    ? wait(waitText(progressOf(candidate, stage, ports.clock.now())))
    : undefined;
}

/** Whether the run repeats the release that was admitted last, or, once that has ended, a user repairs the commit that the scope has. */
export async function isCurrentCommit({ table }: Ports, run: Run): Promise<boolean> {
  const { admitted } = await readStage(table, run);
  if (admitted?.commit === run.commit) return true;
  const release = admitted && (await readIntactRun(table, admitted.run));
  if (run.request.automatic || (release && !hasEnded(release))) return false;
  return (await readHead(table, runScope(run)))?.history.at(-1)?.sha === run.commit;
}

export const superseded = (message: string): Refusal => ({
  status: 'superseded',
  problem: { code: 'SUPERSEDED', message },
});

/**
 * Refuses a commit behind the tip unless it follows the one that the environment has, which may be a hotfix.
 * @param chosenAt when the commit was applied upstream, or else when its run started.
 */
export async function checkOrder(ports: Ports, run: Run, tip: string, chosenAt: string): Promise<Refusal | undefined> {
  const last = (await readHead(ports.table, runScope(run)))?.history.at(-1);
  // mutation-point: promotion.never-back
  if (!last || (await isOnBranch(ports, run, last.sha, run.commit))) return undefined;
  // A force push has taken that commit off the branch.
  if (chosenAt > last.at && !(await isOnBranch(ports, run, last.sha, tip))) return undefined;
  const [older, newer] = [run.commit.slice(0, 7), last.sha.slice(0, 7)];
  const message = `Commit ${older} is older than ${newer}, which ${run.environment} already has.`;
  return { status: 'stale', problem: { code: 'STALE', message } };
}
