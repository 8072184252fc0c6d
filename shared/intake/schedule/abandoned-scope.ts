import type { Policy } from '../../model/config/policy.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { environmentsOf } from '../../model/run/run-scope.ts';
import { scopeOwner } from '../../plan/scope.ts';
import { isProtected } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { archiveHead, type Head, readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { createRun, type NewRun } from '../../store/runs/create-run.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { isoNow } from '../../time/timestamps.ts';
import { planOfScope } from '../requests/stored-plans.ts';

/**
 * `kept`: the pull request or branch exists, or its state is unknown. `empty`: the scope has no resources. `refused`: it is protected or
 * belongs to the default branch. `tended`: a failed destroy is already scheduled for retry. `removing`: a destroy was started.
 */
export type CleanUpOutcome = 'kept' | 'empty' | 'refused' | 'tended' | 'removing';

interface CleanUpTarget {
  /** Freshly read from the code host. */
  readonly repository: Repository;
  readonly policy: Policy;
}

/**
 * Starts a destroy for an abandoned scope, at most once a night. The run checks again under its lease. Reads the table first, so empty scopes
 * cost no GitHub request.
 */
export async function destroyIfAbandoned(
  ports: Ports,
  { repository, policy }: CleanUpTarget,
  address: ScopeAddress,
): Promise<CleanUpOutcome> {
  const scope = scopeKey(address);
  const head = await readHead(ports.table, scope);
  const ledger = (await readLedger(ports.table, scope)).filter((line) => line.entries.length > 0);
  // The sweep does not see waits that were stored without a deadline; their own step gives them one.
  for (const id of head?.openRuns ?? []) await queueStep(ports, { id, repository });
  // For scopes that an older version destroyed.
  if (head && ledger.length === 0) await archiveHead(ports, address, head);
  if (!head || ledger.length === 0) return 'empty';
  if (await isDestroyRetryScheduled(ports, head)) return 'tended';
  const left = await findAbandonedRef(ports, repository, address, head);
  if (left === 'kept' || left === 'refused') return left;
  if (touchesProtectedEnvironment(policy, address, ledger))
    return refuse(ports, address, 'the scope has resources in a protected environment');
  const run: NewRun = {
    purpose: { name: 'clean-up' },
    repository,
    plan: await planOfScope(ports, policy.plans, address),
    environment: address.environment,
    scope: address.scope,
    ...left,
    options: { busy: 'wait' },
  };
  const id = await createRun(ports, `clean-up#${scope}#${isoNow(ports.clock).slice(0, 10)}`, run);
  ports.log.info('destroying abandoned scope', { ...address, run: id });
  return 'removing';
}

/** The sweep retries failed destroys. A second destroy would duplicate every notification. */
async function isDestroyRetryScheduled(ports: Pick<Ports, 'table'>, { tombstone }: Head): Promise<boolean> {
  const run = tombstone && (await readIntactRun(ports.table, tombstone.run));
  return run?.phase === 'done' && run.timers.resumeAt !== undefined;
}

/** Returns the commit and branch for the destroy run, only if the code host confirms that the pull request is closed or the branch deleted. */
async function findAbandonedRef(
  ports: Pick<Ports, 'codeHost' | 'log'>,
  repository: Repository,
  address: ScopeAddress,
  { history }: Head,
): Promise<Pick<NewRun, 'commit' | 'branch' | 'pullRequest'> | 'kept' | 'refused'> {
  const owner = scopeOwner(address.scope);
  if (owner === 'default branch') return 'refused'; // Not logged: every repository has this scope.
  if (owner === undefined)
    return refuse(ports, address, 'the scope name identifies neither a pull request nor a branch');
  if ('pullRequest' in owner) {
    const pull = await ports.codeHost.pullRequest(repository, owner.pullRequest);
    if (!pull || pull.open) return 'kept';
    return { pullRequest: owner.pullRequest, branch: pull.head.branch, commit: pull.head.sha };
  }
  const { branch } = owner;
  if (branch === repository.defaultBranch) return refuse(ports, address, 'the scope belongs to the default branch');
  if ((await ports.codeHost.branchTip(repository, branch)) !== undefined) return 'kept';
  return { branch, commit: history.at(-1)?.sha ?? '0'.repeat(40) };
}

export const touchesProtectedEnvironment = (
  policy: Policy,
  address: ScopeAddress,
  ledger: readonly LedgerLine[],
): boolean =>
  isProtected(policy, address.environment) ||
  ledger.some((line) => environmentsOf(address, line).some((environment) => isProtected(policy, environment)));

function refuse(ports: Pick<Ports, 'log'>, address: ScopeAddress, why: string): 'refused' {
  ports.log.warn('clean-up skipped a scope', { ...address, why });
  return 'refused';
}
