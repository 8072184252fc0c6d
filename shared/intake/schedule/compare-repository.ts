import { controlFormat } from '../../../events/control/control-format.ts';
import { sha256 } from '../../json/sha256.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import { mainScope, scopeName, scopeOwner } from '../../plan/scope.ts';
import type { PullRequest, Repository, RepositoryState } from '../../ports/code-host.ts';
import { absent } from '../../ports/table.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { livePreviews } from '../../store/ledger/head.ts';
import {
  branchState,
  closedState,
  forgetHandledRef,
  type HandledRef,
  pullRequestState,
  readHandledRefs,
  updateHandledRef,
} from '../../store/repositories/handled-refs.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { runKey, type ScopeAddress } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { epochSeconds, isoTime } from '../../time/timestamps.ts';
import { effectiveRuns, hasDestroy, hasRun } from '../requests/existing-runs.ts';
import { pullRequestRules, recoveredPrefix } from '../requests/handled-state.ts';
import { findPolicy } from '../requests/policy.ts';
import { tendPreviews } from './tend-previews.ts';

/** Older pull requests are ignored, so that a new installation does not apply all of them. */
const maxIdleMs = 3 * 24 * 3_600_000;
/** The webhook for a more recent change may still arrive. */
const minAgeMs = 10 * 60_000;
/** A branch that keeps changing waits only for the next sweep. A duplicate of the same sweep does not count. */
const minNoticedMs = 60_000;

/** The default branch or an open pull request, as it is now. */
interface Ref {
  readonly scope: string;
  readonly branch: string;
  readonly commit: string;
  readonly state: string;
  /** Epoch ms. May be later than the last change of `state`. */
  readonly changedAt: number;
  readonly event: MissedEvent;
  readonly author?: string | undefined;
}

interface Comparison {
  readonly ports: Ports;
  readonly repository: Repository;
  readonly handled: ReadonlyMap<string, HandledRef>;
  /** Lists the runs on first use. */
  readonly runs: () => Promise<readonly Run[]>;
}

/**
 * Compares a repository on GitHub with what was handled, and records an event for each difference. If nothing changed, this costs three table
 * queries and no GitHub request, unless the policy limits previews.
 * @returns the number of events recorded.
 */
export async function compareRepository(
  ports: Ports,
  { repository, tip, pushedAt, pulls }: RepositoryState,
): Promise<number> {
  let listed: Promise<Run[]> | undefined;
  const handled = await readHandledRefs(ports.table, repository.id);
  const comparison: Comparison = {
    ports,
    repository,
    handled,
    runs: () => (listed ??= recentRuns(ports.table, repository.id)),
  };
  const { defaultBranch } = repository;
  const state = branchState(repository, tip);
  const main = { scope: mainScope, branch: defaultBranch, commit: tip, state, changedAt: pushedAt };
  const recorded = [await compareRef(comparison, { ...main, event: missedPush(repository, tip) })];
  const scopeOf = (pullRequest: number): string => scopeName({ pullRequest, branch: '', defaultBranch });
  // mutation-point: sweep.closed-pull-requests
  recorded.push(...(await compareClosed(comparison, new Set(pulls.map(({ number }) => scopeOf(number))))));

  const active = pulls.filter(({ head, updatedAt }) => !head.fork && updatedAt >= ports.clock.now() - maxIdleMs);
  const rules = active.some(({ number }) => handled.has(scopeOf(number)))
    ? await currentRules(comparison, main.state)
    : undefined;
  for (const pull of active) {
    const { number, head, updatedAt, openedBy } = pull;
    const ref = {
      scope: scopeOf(number),
      branch: head.branch,
      commit: head.sha,
      state: pullRequestState(repository, pull),
      changedAt: updatedAt,
    };
    recorded.push(
      await compareRef(comparison, { ...ref, event: missedPullRequest(pull), author: openedBy?.login }, rules),
    );
  }
  const last = handled.get(mainScope);
  await tendPreviews(ports, { repository, tip, pushedAt, pulls }, last?.state !== state || last.limited === true);
  return recorded.filter(Boolean).length;
}

/** The policy is read only if the push that brought the tip has not been handled. */
async function currentRules({ ports, repository, handled }: Comparison, state: string): Promise<string | undefined> {
  const main = handled.get(mainScope);
  return main?.state === state
    ? main.rules
    : pullRequestRules((await findPolicy(ports, repository)).policy, repository);
}

/** Returns whether an event was recorded. */
async function compareRef(comparison: Comparison, ref: Ref, rules?: string): Promise<boolean> {
  const { ports, repository } = comparison;
  const known = comparison.handled.get(ref.scope) ?? {};
  const isHandled = known.state === ref.state && (rules === undefined || known.rules === rules);
  if (isHandled && (known.compared === ref.changedAt || !(await wasUndone(comparison, ref)))) return false;
  const now = ports.clock.now();
  if (ref.changedAt > now - minAgeMs && (known.noticed ?? now) > now - minNoticedMs) {
    if (known.noticed === undefined) await updateHandledRef(ports, repository.id, ref.scope, { noticed: now });
    return false;
  }
  // Whoever triggered a run cannot approve it, so the event names the real pusher.
  const pusher = await ports.codeHost.inventory?.pusher(repository, ref.branch, ref.commit);
  await updateHandledRef(ports, repository.id, ref.scope, { compared: ref.changedAt }, ['state']);
  await recordMissedEvent(ports, repository, ref.event, pusher ?? ref.author ?? 'ghost');
  return true;
}

/** A state that was handled needs new runs if it went away and came back unreported, as when a pull request is closed and reopened. */
async function wasUndone(
  { ports, repository, runs }: Comparison,
  { scope, commit, branch, changedAt }: Ref,
): Promise<boolean> {
  const all = await runs();
  const own = all.filter(
    (run) => run.scope === scope && run.commit === commit && followsBranch(run) && !traitsOf(run).isPartial,
  );
  for (const run of own) if (!(await hasRun(ports.table, all, { ...run, ...run.request, branch }))) return true;
  if (own.every(hasEnded)) await updateHandledRef(ports, repository.id, scope, { compared: changedAt }, ['noticed']);
  return false;
}

/** Finds the previews of pull requests that are not open, and forgets those that have none. */
async function compareClosed(comparison: Comparison, open: ReadonlySet<string>): Promise<boolean[]> {
  const { ports, repository, handled } = comparison;
  const previews = Map.groupBy(await livePreviews(ports.table, repository.id), ({ scope }) => scope);
  for (const scope of handled.keys())
    if (scope !== mainScope && !open.has(scope) && !previews.has(scope))
      await forgetHandledRef(ports, repository.id, scope);
  const recorded: boolean[] = [];
  for (const [scope, addresses] of previews)
    if (!open.has(scope)) recorded.push(await comparePreview(comparison, scope, addresses));
  return recorded;
}

async function comparePreview(
  { ports, repository, handled, runs }: Comparison,
  scope: string,
  addresses: readonly ScopeAddress[],
): Promise<boolean> {
  const all = await runs();
  const wasClosed = handled.get(scope)?.state === closedState;
  const needsDestroy = ({ plan, environment }: ScopeAddress): boolean => {
    const place = { repository, plan: { name: plan, path: plan }, environment, scope };
    // A destroy that failed before it began has no kind, and is not repeated every sweep.
    return !hasDestroy(all, place) && (!wasClosed || effectiveRuns(all, place)[0]?.kind === 'apply');
  };
  const owner = scopeOwner(scope);
  if (!addresses.some(needsDestroy) || typeof owner !== 'object' || !('pullRequest' in owner)) return false;
  // It may have been opened since the listing. One that GitHub cannot find keeps its resources.
  const pull = await ports.codeHost.pullRequest(repository, owner.pullRequest);
  if (!pull || pull.open) return false;
  await recordMissedEvent(ports, repository, missedPullRequest(pull), pull.openedBy?.login ?? 'ghost');
  return true;
}

const ninetyDays = 90 * 24 * 3600;

/** The push or pull request event that GitHub would have sent. */
const missedPush = ({ defaultBranch }: Repository, sha: string) =>
  ({ format: 2, event: 'push', push: { branch: defaultBranch, sha } }) as const;
const missedPullRequest = ({ number, open, head }: PullRequest) =>
  ({
    format: 1,
    event: 'pull_request',
    action: open ? 'synchronize' : 'closed',
    pullRequest: { number, headSha: head.sha, headBranch: head.branch, fork: head.fork },
  }) as const;

type MissedEvent = ReturnType<typeof missedPush> | ReturnType<typeof missedPullRequest>;

/**
 * Stores and queues an event in place of a lost webhook. Duplicates of one sweep record it once, and a later sweep records it again if it had
 * no effect. After a crash before queuing, the next sweep queues it.
 */
async function recordMissedEvent(
  ports: BasePorts,
  repository: Repository,
  event: MissedEvent,
  login: string,
): Promise<void> {
  const now = ports.clock.now();
  const deliveryId = `${recoveredPrefix}${repository.id}:${sha256(JSON.stringify(event)).slice(0, 16)}:${Math.floor(now / 60_000)}`;
  const id = sha256(deliveryId).slice(0, 32);
  const receivedAt = isoTime(now);
  const sender = { login, type: login.endsWith('[bot]') ? 'Bot' : 'User' };
  const recorded = { status: 'recorded', receivedAt, since: receivedAt, ttl: epochSeconds(now) + ninetyDays };
  const item = { kind: 'intake', id, source: 'github', deliveryId, repository, sender, ...event, ...recorded };
  await write(ports, runKey(id), { put: item }, absent);
  const pullRequest = 'pullRequest' in event ? { pullRequest: event.pullRequest.number } : {};
  ports.log.info('recorded an event in place of a missed webhook', {
    intake: id,
    repository: repository.id,
    event: event.event,
    ...pullRequest,
  });
  await ports.queues.control({ format: controlFormat.wake, run: id, group: repository.id });
}
