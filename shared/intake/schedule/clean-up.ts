import { controlHeader } from '../../../events/control/control-codec.ts';
import type { CleanUpMessage } from '../../../events/control/control-message.ts';
import { commandOf } from '../../advice/command.ts';
import type { Code } from '../../errors/codes.ts';
import { problemOf } from '../../errors/error.ts';
import { findLostResources, previewPlaces } from '../../lifecycle/lost/lost-previews.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { environmentsOf, runScope } from '../../model/run/run.ts';
import { scopeOwner } from '../../plan/scope.ts';
import { isProtected } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { archiveHead, type Head, listHeads, readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { hasMoved } from '../../store/moves/move-mark.ts';
import { everyRepository } from '../../store/repositories/known-repository.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { occupiedScopes } from '../../store/repositories/repository-scopes.ts';
import { createRun, type NewRun } from '../../store/runs/create-run.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { isoNow } from '../../time/timestamps.ts';
import { findOnCodeHost } from '../requests/find-repository.ts';
import { planOfScope } from '../requests/stored-plans.ts';

const maxScopesPerMessage = 50;
/** The clean-up's saved position when it has finished a repository. It sorts after every `scope#` key. */
const afterEveryScope = 'searched';

type Cursor = NonNullable<CleanUpMessage['after']>;
/** Scopes per outcome. `failed` counts those that could not be checked. */
type Counts = Record<CleanUpOutcome | 'failed', number>;

/**
 * Nightly clean-up: starts a destroy for each non-empty scope whose pull request is closed or whose branch is deleted. Scopes are visited in a
 * fixed order, one batch per message, so a failing scope cannot block later ones. Failures are logged and retried the next night.
 * Does nothing locally, because git knows no pull requests and only the branches of one clone.
 */
export async function cleanUp(ports: Ports, { after }: Pick<CleanUpMessage, 'after'>): Promise<void> {
  if (!ports.codeHost.deliveries) return;
  const until = ports.clock.now() + ports.timing.functionTimeout / 2;
  const counts: Counts = { kept: 0, empty: 0, refused: 0, tended: 0, removing: 0, failed: 0 };
  let visited = 0;
  let last = after;
  for (const repository of await repositoriesFrom(ports, after?.repository)) {
    const isDone = last?.repository === repository.id && last.order === afterEveryScope;
    if (isDone || (await hasMoved(ports.table, repository.id))) continue;
    const scopes = await scopesAfter(ports, repository, last?.repository === repository.id ? last : undefined);
    const target = await loadRepositoryAndPolicy(ports, repository);
    for (const { order, address } of scopes) {
      if (visited > 0 && (visited >= maxScopesPerMessage || ports.clock.now() > until))
        return queueNextBatch(ports, counts, last as Cursor);
      counts[target ? await cleanUpScope(ports, target, address) : 'failed'] += 1;
      visited += 1;
      last = { repository: repository.id, order };
    }
    if (visited > 0 && ports.clock.now() > until) return queueNextBatch(ports, counts, last as Cursor);
    if (target)
      await logFailure(ports, { repository: repository.id }, () =>
        tendLostPreviews(ports, target.repository, target.policy),
      );
    visited += 1;
    last = { repository: repository.id, order: afterEveryScope };
  }
  ports.log.info('clean-up finished', counts);
}

async function queueNextBatch(ports: Pick<Ports, 'queues' | 'log'>, counts: Counts, after: Cursor): Promise<void> {
  ports.log.info('clean-up batch finished', counts);
  await ports.queues.control({ ...controlHeader.cleanUp, after });
}

/** Lists the repositories this installation serves, sorted by id. A renamed repository appears once. */
async function repositoriesFrom(ports: Pick<Ports, 'serves' | 'table'>, from = ''): Promise<Repository[]> {
  const known = (await everyRepository(ports.table)).filter((one) => ports.serves(one) && one.id >= from);
  return [...new Map(known.map((one) => [one.id, one])).values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Lists a repository's scopes after the cursor. The index is eventually consistent, so callers re-read each head. */
async function scopesAfter(
  ports: Pick<Ports, 'table'>,
  repository: Repository,
  after: Cursor | undefined,
): Promise<{ order: string; address: ScopeAddress }[]> {
  const listed = await listHeads(ports.table, repository.id);
  const heads = listed.map((item) => ({ order: String(item['order']), address: item['address'] as ScopeAddress }));
  return heads
    .filter(({ order }) => after === undefined || order > after.order)
    .sort((a, b) => (a.order < b.order ? -1 : 1));
}

/** Returns undefined if either cannot be read; the repository is then skipped until the next night. */
async function loadRepositoryAndPolicy(
  ports: Ports,
  known: Repository,
): Promise<Parameters<typeof destroyIfAbandoned>[1] | undefined> {
  return logFailure(ports, { repository: known.id }, async () => {
    const repository = await findOnCodeHost(ports, known);
    if (repository) return { repository, policy: await loadPolicy(ports, repository) };
    const next = commandOf({ verb: 'retire', name: known.id }, { installation: ports.installation });
    const about = { repository: known.id, name: `${known.owner}/${known.name}`, next };
    if ((await occupiedScopes(ports.table, known.id)).length > 0)
      ports.log.warn('repository was deleted or the GitHub App has no access to it', about);
    return undefined;
  });
}

const cleanUpScope = async (
  ports: Ports,
  target: Parameters<typeof destroyIfAbandoned>[1],
  address: ScopeAddress,
): Promise<keyof Counts> =>
  (await logFailure(ports, { ...address }, () => destroyIfAbandoned(ports, target, address))) ?? 'failed';

/** Logs and swallows errors so that the clean-up continues. */
export async function logFailure<T>(
  ports: Pick<Ports, 'log'>,
  about: Record<string, string>,
  action: () => Promise<T>,
): Promise<T | undefined> {
  try {
    return await action();
  } catch (error) {
    const code: Code = problemOf(error).code;
    ports.log.warn('clean-up check failed', { ...about, code });
    return undefined;
  }
}

/**
 * Logs the previews that the table lacks, and starts a run for each one that is provably a closed pull request's. If its
 * receipt survived, that run recovers the whole ledger, which the next night's clean-up destroys.
 */
async function tendLostPreviews(ports: Ports, repository: Repository, policy: Policy): Promise<void> {
  const lost = await findLostResources(ports, previewPlaces(repository, policy), ({ plan, environment }, error) => {
    const about = { repository: repository.id, plan: plan.name, environment, code: problemOf(error).code };
    ports.log.warn('clean-up could not look for lost previews', about);
  });
  for (const { place, pullRequest, reason, message, closed } of lost) {
    const about = { repository: repository.id, plan: place.plan.name, environment: place.environment, pullRequest };
    ports.log.warn('preview is not in the state', { ...about, reason, why: message });
    if (!closed) continue;
    const name = reason === 'recoverable' ? 'recover' : 'clean-up';
    const key = `lost#${runScope(closed)}#${isoNow(ports.clock).slice(0, 10)}`;
    await createRun(ports, key, { ...closed, purpose: { name }, options: { busy: 'wait' } });
  }
}

/**
 * `kept`: the pull request or branch exists, or its state is unknown. `empty`: the scope has no resources. `refused`: it is protected or
 * belongs to the default branch. `tended`: a failed destroy is already scheduled for retry. `removing`: a destroy was started.
 */
type CleanUpOutcome = 'kept' | 'empty' | 'refused' | 'tended' | 'removing';

interface CleanUpTarget {
  /** Freshly read from the code host. */
  readonly repository: Repository;
  readonly policy: Policy;
}

/**
 * Starts a destroy for an abandoned scope, at most once a night. The run checks again under its lease. Reads the table first, so empty scopes
 * cost no GitHub request.
 */
async function destroyIfAbandoned(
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
