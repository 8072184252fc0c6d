import { together } from '../../async/together.ts';
import { isUnreadable, problemOf } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import type { CommitSummaries } from '../../model/run/commit-summary.ts';
import { modeOf } from '../../model/run/mode.ts';
import { isReadOnly } from '../../model/run/purpose/run-kind.ts';
import { kindOf, type Run } from '../../model/run/run.ts';
import { runAddress, runScope } from '../../model/run/run-scope.ts';
import type { EnvironmentStatus } from '../../model/run/status/environment-status.ts';
import { mainScope } from '../../plan/scope.ts';
import { isLeftToHost } from '../../policy/policy.ts';
import type { Table } from '../../ports/table.ts';
import { statusRows } from '../../render/text/status-rows.ts';
import { readFreeze } from '../../store/freezes/freeze.ts';
import { listHeads, readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { listAcceptances } from '../../store/overrides/override.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { isNewer } from '../../store/runs/open-runs.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { inBatches } from '../../table/in-batches.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { withAccepted } from './accepted-lines.ts';
import { withUpstreamFailure } from './chain-waits.ts';
import { readCurrentRelease, unknownRelease } from './current-release.ts';
import { readNext, readScopeLink } from './next-runs.ts';
import { inPromotionOrder, upstreamOf } from './order.ts';
import { readReleaseHolds, withReleaseHolds } from './release-holds.ts';
import { withUnfinishedWrites } from './unfinished-writes.ts';
import { freezeWait, type StatusPorts } from './waits.ts';

/**
 * The status of each plan and environment of the default branch, in promotion order. Writes nothing.
 * @param policy gives the order, and the environments that have no state yet.
 */
export async function readStatus(ports: StatusPorts, repository: string, policy: Policy): Promise<EnvironmentStatus[]> {
  const [heads, recent] = await together([
    listHeads(ports.table, repository, mainScope),
    recentRuns(ports.table, repository),
  ]);
  const runs = recent.filter((run) => run.scope === mainScope && !isReadOnly(kindOf(run)));
  const wanted = policy.plans.flatMap(({ name, events }) =>
    events.push.map((environment) => ({ repository, plan: name, environment, scope: mainScope })),
  );
  const chained = policy.plans.flatMap(({ name }) =>
    Object.keys(policy.environments)
      .filter((environment) => upstreamOf(policy, environment) !== undefined)
      .map((environment) => ({ repository, plan: name, environment, scope: mainScope })),
  );
  const found = [
    ...wanted,
    ...chained,
    ...heads.map((head) => head['address'] as ScopeAddress),
    ...runs.map(runAddress),
  ];
  const holds = await readReleaseHolds(ports.table, repository, policy, found);
  const held = holds
    .filter(({ plan }) => policy.plans.some(({ name }) => name === plan))
    .map(({ plan, environment }) => ({ repository, plan, environment, scope: mainScope }));
  const { countsApprovals, runsInJobs } = modeOf(ports);
  const scopes = inPromotionOrder([...new Map([...found, ...held].map((at) => [scopeKey(at), at])).values()], policy);
  const runsByScope = Map.groupBy(runs, runScope);
  const isWanted = new Set([...wanted, ...held].map(scopeKey));
  const statuses = await inBatches(scopes, async (at) => {
    const own = await statusOfScope(ports, at, policy, runsByScope.get(scopeKey(at)) ?? []);
    const liftsAlone = !countsApprovals || (runsInJobs && isLeftToHost(policy, at.environment));
    const status = withCommits(withReleaseHolds(own, holds, policy, liftsAlone), runs);
    return isWanted.has(scopeKey(at)) || (await isInUse(ports.table, at, status, policy)) ? [status] : [];
  });
  return statuses.flat();
}

async function statusOfScope(
  ports: StatusPorts,
  at: ScopeAddress,
  policy: Policy,
  listed: readonly Run[],
): Promise<EnvironmentStatus> {
  const { repository, plan, environment } = at;
  const after = upstreamOf(policy, environment);
  const place = { plan, environment, ...(after !== undefined && { after }) };
  try {
    const [head, freeze, acceptances] = await together([
      readHead(ports.table, scopeKey(at)),
      readFreeze(ports, repository, environment),
      listAcceptances(ports.table, scopeKey(at)),
    ]);
    const runs = await upToDate(ports.table, listed, head?.openRuns ?? []);
    const contents = await readCurrentRelease(ports.objects, at, head, runs);
    const link = await readScopeLink(ports, at, policy, runs, contents.current);
    const isListed = policy.plans.some(({ name }) => name === plan);
    const { current, next } = await withUnfinishedWrites(ports.table, scopeKey(at), runs, {
      next: await readNext(ports, link, runs, isListed),
      current: await withAccepted(ports.objects, at, withUpstreamFailure(contents.current, link), acceptances),
    });
    const isMentioned = next.some(({ waits }) => waits.some(({ reason }) => reason === 'freeze'));
    return { ...place, ...contents, current, holds: freeze && !isMentioned ? [freezeWait(freeze)] : [], next };
  } catch (error) {
    // One damaged scope must not hide the others.
    const { code } = problemOf(error);
    if (!isUnreadable(code)) throw error;
    return {
      ...place,
      current: unknownRelease(`the state cannot be read (${code})`),
      partial: [],
      holds: [],
      next: [],
    };
  }
}

/** A commit that has no run here yet is described by its run in another environment. */
function withCommits({ commits, ...status }: EnvironmentStatus, runs: readonly Run[]): EnvironmentStatus {
  const known: CommitSummaries = Object.assign({}, ...runs.map(({ settings }) => settings.commits), commits);
  const named = new Set(statusRows(status).map(({ commit }) => commit));
  const described = Object.entries(known).filter(([commit]) => named.has(commit));
  return described.length === 0 ? status : { ...status, commits: Object.fromEntries(described) };
}

/** Oldest first. The index may lag, and a run that has waited for long may no longer be among the recent ones. */
async function upToDate(table: Table, listed: readonly Run[], openRuns: readonly string[]): Promise<Run[]> {
  const ended = listed.filter(hasEnded);
  const ids = new Set([...listed.map(({ id }) => id), ...openRuns]);
  for (const { id } of ended) ids.delete(id);
  const read = await inBatches([...ids], (id) => readIntactRun(table, id));
  return [...ended, ...read.filter((run) => run !== undefined)].sort((a, b) => (isNewer(a, b) ? 1 : -1));
}

/** A scope that no push releases is listed while it has resources or runs. A plan's former name is not. */
async function isInUse(table: Table, at: ScopeAddress, status: EnvironmentStatus, policy: Policy): Promise<boolean> {
  const { current, partial, next } = status;
  if (current.state === 'unknown' || next.some(({ label }) => label !== 'Stopped')) return true;
  if (policy.plans.some(({ name }) => name === at.plan))
    return current.state === 'released' || (current.differs?.length ?? 0) + partial.length + next.length > 0;
  return (await readLedger(table, scopeKey(at))).some(({ entries }) => entries.length > 0);
}
