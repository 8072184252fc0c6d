import { together } from '../../async/together.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { Run } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Table } from '../../ports/table.ts';
import { readActiveHolds } from '../../store/holds/holds.ts';
import { type Head, readHead } from '../../store/ledger/head.ts';
import type { Link, Upstream } from '../../store/promotion/position.ts';
import { readStage, type StageAddress } from '../../store/promotion/stage.ts';
import { isNewer } from '../../store/runs/open-runs.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { scopeKey } from '../../table/keys.ts';
import { isWholeRelease, promotedCommit, readCurrentRelease } from './current-release.ts';
import type { StatusPorts } from './waits.ts';

/** The environments before this one, nearest first, with what the policy asks of each. A valid policy has no cycle. */
export async function readUpstream(table: Table, policy: Policy, at: StageAddress): Promise<Upstream | undefined> {
  const { after } = environmentPolicy(policy, at.environment);
  if (!after) return undefined;
  const before = { ...at, environment: after.environment };
  const [stage, upstream] = await together([readStage(table, before), readUpstream(table, policy, before)]);
  return { environment: after.environment, stage, asked: after, upstream };
}

/**
 * Reads one environment of a chain by key, so that nothing lags. It knows the open runs, the one that was admitted last and the one that
 * was finalized last.
 */
export async function readLink(
  ports: StatusPorts,
  at: StageAddress,
  { upstream, isPushed = true }: Partial<Pick<Link, 'upstream' | 'isPushed'>> = {},
): Promise<Link & { readonly head: Head | undefined }> {
  const { table } = ports;
  const address = { repository: at.repository.id, plan: at.plan.name, environment: at.environment, scope: mainScope };
  const [stage, head, holds] = await together([
    readStage(table, at),
    readHead(table, scopeKey(address)),
    readActiveHolds(table, address),
  ]);
  const ids = new Set([...(head?.openRuns ?? []), head?.settled?.run, stage.admitted?.run]);
  const found = await together([...ids].flatMap((id) => (id === undefined ? [] : [readIntactRun(table, id)])));
  const known = found.filter((run) => run !== undefined);
  const { current } = await readCurrentRelease(ports.objects, address, head, known);
  const released = promotedCommit(current);
  const runs = oldestFirst(known.filter(isWholeRelease));
  return {
    environment: at.environment,
    stage,
    upstream,
    released,
    runs,
    holds,
    isPushed,
    now: ports.clock.now(),
    head,
  };
}

export const oldestFirst = (runs: readonly Run[]): Run[] => runs.toSorted((a, b) => (isNewer(a, b) ? 1 : -1));
