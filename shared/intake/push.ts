import type { IntakeOf } from '../../events/intake.ts';
import { markTurnedOff } from '../dashboard/mark.ts';
import { planFileAt } from '../plan/plan-path.ts';
import { hasDashboard, runsFor } from '../policy/policy.ts';
import type { Repository } from '../ports/code-host.ts';
import { createRun } from '../run/create-run.ts';
import type { ControlWorld } from '../run/world.ts';
import { noteScans } from '../scans/note-scans.ts';
import { rereadDrifted } from '../scans/reread-drifted.ts';
import { type Cause, causeOf } from './cause.ts';
import { runOfDefaultBranch } from './default-branch.ts';
import { findPolicy, showBrokenPolicy } from './policy.ts';
import { showNothingToDo, showStillManaged } from './still-managed.ts';

/** `repository` comes from GitHub's API, so the payload cannot choose the default branch. */
export async function pushHappened(world: ControlWorld, intake: IntakeOf<'push'>, repository: Repository): Promise<void> {
  const { branch, sha } = intake.push;
  if (branch !== repository.defaultBranch) return world.log.info('ignored a push to a non-default branch', { intake: intake.id });
  await pushedDefaultBranch(world, causeOf(intake), repository, sha);
}

/**
 * Starts one run per plan and environment in the policy. Each run checks under its lease whether the commit is still the tip (P6). The runs
 * have no pull request number, so closing the merged pull request cannot turn them into destroys.
 */
export async function pushedDefaultBranch(world: ControlWorld, cause: Cause, repository: Repository, commit: string): Promise<void> {
  const branch = repository.defaultBranch;
  const { policy, broken } = await findPolicy(world, repository);
  if (broken) return showBrokenPolicy(world, repository, commit, broken);
  await noteScans(world, repository, policy);
  if (!hasDashboard(policy)) await markTurnedOff(world, repository);
  const runs = runsFor(policy, { kind: 'push', branch, defaultBranch: branch });
  if (runs.length === 0) await showNothingToDo(world, repository, policy, commit);
  for (const each of runs) {
    const run = runOfDefaultBranch(cause, repository, each, commit);
    await ((await planFileAt(world.codeHost, repository, each.path, commit)) ? createRun(world, cause.start, run) : showStillManaged(world, run, policy));
  }
  await rereadDrifted(world, repository, policy, commit);
}
