import { codec } from '../../json/codec.ts';
import { throughDashboard } from '../../model/approval/decision.ts';
import { dashboardRequestOf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { absent, type Table } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import type { ApprovalRequest } from '../../store/approvals/approval-request.ts';
import { recordDecision } from '../../store/approvals/decision.ts';
import { runTtl } from '../../store/runs/run-log.ts';
import { requesterKey, requesterPrefix, runPartition } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

/** A user who started or approved a run from the dashboard, stored at `RUN#<id>` / `TICKED#<login>`. */
export interface DashboardRequester {
  readonly login: string;
  /** Time of the user's first request, ISO 8601. */
  readonly at: string;
  /** Sort key of the request item, which is updated when the run ends. */
  readonly requestKey: string;
}

const requesterCodec = codec<DashboardRequester>({ requestKey: 'tick' });

/** Keeps only each user's first request. */
export async function recordRequester(
  ports: Pick<BasePorts, 'table' | 'ids' | 'clock'>,
  run: string,
  requester: DashboardRequester,
): Promise<void> {
  const ttl = runTtl(ports.clock.now());
  const put = { ...requesterCodec.encode(requester), ttl };
  await write(ports, requesterKey(run, requester.login.toLowerCase()), { put }, absent);
}

/** A run's requesters, oldest first. The initiator comes from the run item, because a crash may have prevented their own record. */
export async function readRequesters(
  table: Table,
  { id, request }: Pick<Run, 'id' | 'request'>,
): Promise<DashboardRequester[]> {
  const dashboardRequest = dashboardRequestOf({ request });
  const items = await table.query(runPartition(id), requesterPrefix);
  const noted = items.map(requesterCodec.decode).map(({ login, at, requestKey }) => ({ login, at, requestKey }));
  const starter = dashboardRequest
    ? [{ login: dashboardRequest.by, at: dashboardRequest.at, requestKey: dashboardRequest.requestKey }]
    : [];
  const requesters = [
    ...starter,
    ...noted.filter(({ login }) => login.toLowerCase() !== dashboardRequest?.by.toLowerCase()),
  ];
  return requesters.sort((a, b) => (a.at === b.at ? (a.login < b.login ? -1 : 1) : a.at < b.at ? -1 : 1));
}

/**
 * Records each dashboard request as an approval, which is possible only once the run has a plan digest. Idempotent, and does not restore
 * withdrawn approvals.
 * @param since a hold's time (ISO 8601). Earlier requests do not count.
 */
export async function recordRequesterApprovals(
  ports: Pick<BasePorts, 'table' | 'ids'>,
  run: Pick<Run, 'id' | 'request'>,
  request: Pick<ApprovalRequest, 'digest' | 'q'>,
  since = '',
): Promise<void> {
  for (const { login, at, requestKey } of await readRequesters(ports.table, run)) {
    if (at < since) continue;
    const person = { name: login, through: throughDashboard } as const;
    await recordDecision(ports, { ...request, run: run.id }, { verdict: 'approve', person, at, eventId: requestKey });
  }
}
