import type { InboundEventOf } from '../../events/intake.ts';
import { markDashboardDisabled } from '../dashboard/mark.ts';
import { planFileAt } from '../plan/plan-path.ts';
import { hasDashboard, runsFor } from '../policy/policy.ts';
import type { Repository } from '../ports/code-host.ts';
import { createRun } from '../run/create-run.ts';
import type { Ports } from '../run/world.ts';
import { syncScanSchedules } from '../scans/note-scans.ts';
import { rescanDrifted } from '../scans/reread-drifted.ts';
import { type RunTrigger, triggerOf } from './cause.ts';
import { buildDefaultBranchRun } from './default-branch.ts';
import { findPolicy, showBrokenPolicy } from './policy.ts';
import { showNothingToDo, showStillManaged } from './still-managed.ts';

/** `repository` comes from GitHub's API, so the payload cannot choose the default branch. */
export async function handlePush(ports: Ports, event: InboundEventOf<'push'>, repository: Repository): Promise<void> {
  const { branch, sha } = event.push;
  if (branch !== repository.defaultBranch) return ports.log.info('ignored a push to a non-default branch', { intake: event.id });
  await startDefaultBranchRuns(ports, triggerOf(event), repository, sha);
}

/**
 * Starts one run per plan and environment in the policy. Each run checks under its lease whether the commit is still the tip (P6). The runs
 * have no pull request number, so closing the merged pull request cannot turn them into destroys.
 */
export async function startDefaultBranchRuns(ports: Ports, trigger: RunTrigger, repository: Repository, commit: string): Promise<void> {
  const branch = repository.defaultBranch;
  const { policy, broken } = await findPolicy(ports, repository);
  if (broken) return showBrokenPolicy(ports, repository, commit, broken);
  await syncScanSchedules(ports, repository, policy);
  if (!hasDashboard(policy)) await markDashboardDisabled(ports, repository);
  const runs = runsFor(policy, { kind: 'push', branch, defaultBranch: branch });
  if (runs.length === 0) await showNothingToDo(ports, repository, policy, commit);
  for (const each of runs) {
    const run = buildDefaultBranchRun(trigger, repository, each, commit);
    await ((await planFileAt(ports.codeHost, repository, each.path, commit)) ? createRun(ports, trigger.start, run) : showStillManaged(ports, run, policy));
  }
  await rescanDrifted(ports, repository, policy, commit);
}
