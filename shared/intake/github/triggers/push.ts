import type { InboundEventOf } from '../../../../events/inbound-event.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { planFileAt } from '../../../plan/plan-path.ts';
import { mainScope } from '../../../plan/scope.ts';
import { environmentPolicy, hasDashboard, runsFor } from '../../../policy/policy.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { reportInvalidPolicy } from '../../../reporting/publish/invalid-policy.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { markDashboardDisabled } from '../../../store/dashboard/issue-item.ts';
import { branchState } from '../../../store/repositories/handled-refs.ts';
import { createRun } from '../../../store/runs/create-run.ts';
import { readDriftStates } from '../../../store/scans/drift-state.ts';
import { startScan } from '../../../store/scans/start-scan.ts';
import { syncScanSchedules } from '../../../store/scans/update-schedule.ts';
import { scopeKey } from '../../../table/keys.ts';
import { handleState } from '../../requests/handled-state.ts';
import { findPolicy, showBrokenPolicy } from '../../requests/policy.ts';
import { buildDefaultBranchRun, type RunTrigger } from '../../requests/trigger.ts';
import { plansReleasedIn } from '../../schedule/start-scheduled-scans.ts';
import { showNothingToDo, showStillManaged } from './skipped-checks.ts';

/** `repository` comes from GitHub's API, so the payload cannot choose the default branch. */
export async function handlePush(ports: Ports, event: InboundEventOf<'push'>, repository: Repository): Promise<void> {
  const { branch, sha } = event.push;
  if (branch !== repository.defaultBranch)
    return ports.log.info('ignored a push to a non-default branch', { intake: event.id });
  const handled = { repository, scope: mainScope, state: branchState(repository, sha) };
  await handleState(ports, event, handled, (trigger) => startDefaultBranchRuns(ports, trigger, repository, sha));
}

/**
 * Starts one run per plan and environment in the policy. Each run checks under its lease whether the commit is still the tip (P6). The runs
 * have no pull request number, so closing the merged pull request cannot turn them into destroys.
 * @returns the policy, if it is valid.
 */
export async function startDefaultBranchRuns(
  ports: Ports,
  trigger: RunTrigger,
  repository: Repository,
  commit: string,
): Promise<Policy | undefined> {
  const branch = repository.defaultBranch;
  const { policy, broken } = await findPolicy(ports, repository);
  if (broken) {
    await showBrokenPolicy(ports, repository, commit, broken);
    return void (await reportInvalidPolicy(ports, repository, commit, broken));
  }
  await syncScanSchedules(ports, repository, policy);
  if (!hasDashboard(policy)) await markDashboardDisabled(ports, repository);
  const runs = runsFor(policy, { kind: 'push', branch, defaultBranch: branch });
  if (runs.length === 0) await showNothingToDo(ports, repository, policy, commit);
  for (const each of runs) {
    const run = buildDefaultBranchRun(trigger, repository, each, commit);
    if (await trigger.exists?.(run)) continue;
    await ((await planFileAt(ports.codeHost, repository, each.path, commit))
      ? createRun(ports, trigger.start, run)
      : showStillManaged(ports, run, policy));
  }
  await rescanDrifted(ports, repository, policy, commit);
  return policy;
}

/** After a push, rescans only the lines that had drifted or failed to scan, so that their findings reflect the new commit. */
async function rescanDrifted(ports: Ports, repository: Repository, policy: Policy, commit: string): Promise<void> {
  for (const environment of Object.keys(policy.environments)) {
    if (!environmentPolicy(policy, environment).drift.enabled) continue;
    for (const { name, path } of await plansReleasedIn(ports, repository, policy, environment)) {
      const address = { repository: repository.id, plan: name, environment, scope: mainScope };
      const known = await readDriftStates(ports, scopeKey(address));
      const lines = [...known.values()]
        .filter((row) => row.drifted !== undefined || row.failed !== undefined)
        .map(({ line }) => line);
      if (lines.length === 0 || !(await planFileAt(ports.codeHost, repository, path, commit))) continue;
      const scan = { by: 'push', slot: commit, lines } as const;
      await startScan(ports, { repository, plan: { name, path }, environment, commit, scan });
    }
  }
}
