import type { LedgerLine } from '../ledger/entry.ts';
import { type Head, readHead } from '../ledger/head.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import { scopeOwner } from '../plan/scope.ts';
import { isProtected, policyOf } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import type { Repository } from '../ports/code-host.ts';
import { createRun, type NewRun } from '../run/create-run.ts';
import { queueStep } from '../run/phase.ts';
import { environmentsOf } from '../run/run-scope.ts';
import { readRun } from '../run/run-store.ts';
import type { ControlWorld } from '../run/world.ts';
import { type ScopeAddress, scopeKey } from '../table/keys.ts';

/**
 * `kept`: the pull request or branch exists, or its state is unknown. `empty`: the scope has no resources. `refused`: it is protected or
 * belongs to the default branch. `tended`: a failed destroy is already scheduled for retry. `removing`: a destroy was started.
 */
export type LeftAnswer = 'kept' | 'empty' | 'refused' | 'tended' | 'removing';

interface Asked {
  /** Freshly read from the code host. */
  readonly repository: Repository;
  readonly policy: Policy;
}

/**
 * Starts a destroy for an abandoned scope, at most once a night. The run checks again under its lease. Reads the table first, so empty scopes
 * cost no GitHub request.
 */
export async function removeIfLeft(world: ControlWorld, { repository, policy }: Asked, address: ScopeAddress): Promise<LeftAnswer> {
  const scope = scopeKey(address);
  const ledger = (await readLedger(world.table, scope)).filter((line) => line.entries.length > 0);
  const head = await readHead(world.table, scope);
  // The sweep does not see waits that were stored without a deadline; their own step gives them one.
  for (const id of head?.openRuns ?? []) await queueStep(world, { id, repository });
  if (!head || ledger.length === 0) return 'empty';
  if (await isTriedAgain(world, head)) return 'tended';
  const left = await placeLeft(world, repository, address, head);
  if (left === 'kept' || left === 'refused') return left;
  if (isGuarded(policy, address, ledger)) return refused(world, address, 'the scope has resources in a protected environment');
  const { plan, environment } = address;
  const path = (policy.plans.find(({ name }) => name === plan) ?? policyOf().plans[0])?.path as string;
  const run: NewRun = {
    intent: 'follow',
    repository,
    plan: { name: plan, path },
    environment,
    scope: address.scope,
    ...left,
    options: { busy: 'wait', cleanUp: true },
  };
  const id = await createRun(world, `clean-up#${scope}#${new Date(world.clock.now()).toISOString().slice(0, 10)}`, run);
  world.log.info('destroying abandoned scope', { ...address, run: id });
  return 'removing';
}

/** The sweep retries failed destroys. A second destroy would duplicate every notification. */
async function isTriedAgain(world: ControlWorld, { tombstone }: Head): Promise<boolean> {
  const run = tombstone && (await readRun(world.table, tombstone.run));
  return run?.phase === 'done' && run.resumeAt !== undefined;
}

/** Returns the commit and branch for the destroy run, only if the code host confirms that the pull request is closed or the branch deleted. */
async function placeLeft(
  world: ControlWorld,
  repository: Repository,
  address: ScopeAddress,
  { history }: Head,
): Promise<Pick<NewRun, 'commit' | 'branch' | 'pullRequest'> | 'kept' | 'refused'> {
  const owner = scopeOwner(address.scope);
  if (owner === 'default branch') return 'refused'; // Not logged: every repository has this scope.
  if (owner === undefined) return refused(world, address, 'the scope name identifies neither a pull request nor a branch');
  if ('pullRequest' in owner) {
    const pull = await world.codeHost.pullRequest(repository, owner.pullRequest);
    if (!pull || pull.open) return 'kept';
    return { pullRequest: owner.pullRequest, branch: pull.head.branch, commit: pull.head.sha };
  }
  const { branch } = owner;
  if (branch === repository.defaultBranch) return refused(world, address, 'the scope belongs to the default branch');
  if ((await world.codeHost.branchTip(repository, branch)) !== undefined) return 'kept';
  return { branch, commit: history.at(-1)?.sha ?? '0'.repeat(40) };
}

const isGuarded = (policy: Policy, address: ScopeAddress, ledger: readonly LedgerLine[]): boolean =>
  isProtected(policy, address.environment) || ledger.some((line) => environmentsOf(address, line).some((environment) => isProtected(policy, environment)));

function refused(world: ControlWorld, address: ScopeAddress, why: string): 'refused' {
  world.log.warn('clean-up skipped a scope', { ...address, why });
  return 'refused';
}
