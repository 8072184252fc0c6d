import type { Policy } from '../../../model/config/policy.ts';
import { runScope } from '../../../model/run/run.ts';
import { mergeRuns } from '../../../policy/after-merge.ts';
import { runsFor } from '../../../policy/policy.ts';
import type { PullRequest, Repository } from '../../../ports/code-host.ts';
import { afterMergeName } from '../../../render/github/after-merge.ts';
import { type Check, checkName, renderStillManaged } from '../../../render/github/check.ts';
import { renderExcludedBot, renderFork, renderNothingToDo } from '../../../render/github/neutral-checks.ts';
import type { OutboxPorts } from '../../../reporting/publish/outbox/outbox.ts';
import { completedCheck, postCheck } from '../../../reporting/publish/outbox/outbox-check.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import type { NewRun } from '../../../store/runs/create-run.ts';
import { policyOrDefaults } from '../../requests/policy.ts';

/** External id of the checks published for a commit that starts no run. */
const externalId = (commit: string): string => `still-managed-${commit}`;
export const isStillManagedCheck = (id: string, commit: string): boolean => id === externalId(commit);
const show = (ports: OutboxPorts, repository: Repository, commit: string, check: Check): Promise<void> =>
  postCheck(ports, repository, completedCheck(check, commit, externalId(commit)));

/**
 * For a commit without a plan file, publishes a check listing the resources still managed. Skipped if there are none, unless the policy sets
 * `checks: always`.
 */
export async function showStillManaged(ports: OutboxPorts, run: NewRun, policy: Policy): Promise<void> {
  const ledger = await readLedger(ports.table, runScope(run));
  const managed = ledger
    .filter((line) => line.entries.length > 0)
    .map((line) => ({ id: line.line, keys: line.entries.map((entry) => entry.key) }));
  if ((managed.length === 0 && policy.checks !== 'always') || !ports.codeHost.channels) return;
  const { plan, environment, scope, commit, repository, pullRequest } = run;
  const shown = {
    plan: { name: plan.name, path: plan.path },
    environment,
    scope,
    commit,
    ofPullRequest: pullRequest !== undefined,
    lines: managed,
  };
  const at = { pullRequest, branch: run.branch, installation: ports.installation };
  await show(ports, repository, commit, renderStillManaged({ ...shown, at }));
}

/** With `checks: always`, publishes a check even though the event targets no environment. */
export async function showNothingToDo(
  ports: OutboxPorts,
  repository: Repository,
  policy: Policy,
  commit: string,
): Promise<void> {
  if (policy.checks === 'always') await show(ports, repository, commit, renderNothingToDo());
}

/** Publishes each expected check with a note that pull requests from forks are skipped. */
export async function showFork(ports: OutboxPorts, repository: Repository, commit: string): Promise<void> {
  const policy = await policyOrDefaults(ports, repository);
  for (const { plan, environment } of runsFor(policy, { kind: 'pull_request' }))
    await show(ports, repository, commit, renderFork(plan, environment));
}

/** Reports every check of an excluded bot's pull request as neutral, so that a required check does not block it. */
export async function showExcludedBot(
  ports: OutboxPorts,
  repository: Repository,
  policy: Policy,
  { head: { sha: commit } }: PullRequest,
): Promise<void> {
  const names = [
    ...runsFor(policy, { kind: 'pull_request' }).map(({ plan, environment }) => checkName(plan, environment)),
    ...mergeRuns(policy, repository.defaultBranch).map(({ plan, environment }) => afterMergeName(plan, environment)),
  ];
  for (const name of names) await show(ports, repository, commit, renderExcludedBot(name));
}
