import { type CheckboxMarker, checkboxId } from '../../model/dashboard/checkbox.ts';
import { absent, all, any, below, equal, type Table } from '../../ports/table.ts';
import { dashboardPartition, dashboardRequestKey, dashboardRequestPrefix } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { epochSeconds, isoNow } from '../../time/timestamps.ts';
import { openRequestStatus, parseDashboardRequest, requestCodec } from './codec.ts';
import { type DashboardRequest, isActiveRequest } from './dashboard-request.ts';
import { type DashboardPorts, markDashboardDirty } from './issue-item.ts';

const retentionSeconds = 90 * 24 * 3600;

export async function readDashboardRequests(table: Table, repository: string): Promise<DashboardRequest[]> {
  return (await table.query(dashboardPartition(repository), dashboardRequestPrefix)).map(parseDashboardRequest);
}

/**
 * Records that a checkbox was checked. Idempotent. Replaces a withdrawn or unattributed request. Two users who check the same checkbox get
 * separate requests, because only one may be authorized.
 * @returns the request id if the request is new.
 */
export async function recordDashboardRequest(
  ports: DashboardPorts,
  repository: string,
  marker: CheckboxMarker,
  request: Pick<DashboardRequest, 'by' | 'at'>,
): Promise<string | undefined> {
  const put = (more: Pick<DashboardRequest, 'again' | 'late'>) => {
    const since = isoNow(ports.clock);
    const state = request.by ? 'asked' : 'nameless';
    const item = {
      format: 1,
      repository,
      ...marker,
      ...request,
      ...more,
      state,
      status: openRequestStatus,
      since,
      group: repository,
    };
    return (version: string) => ({ put: { ...item, version } });
  };
  // GitHub's times are whole seconds. A check in the second of a withdrawal came after it: `findCheckboxEdits` drops those that came before.
  const withdrawnBefore = all(equal('state', 'withdrawn'), any(below('at', request.at), equal('at', request.at)));
  const free = request.by ? any(absent, equal('state', 'nameless'), withdrawnBefore) : absent;
  for (;;) {
    const first = await write(ports, dashboardRequestKey(repository, checkboxId(marker)), put({}), free);
    if (first.won) return checkboxId(marker);
    const known = first.found && parseDashboardRequest(first.found);
    if (!known) continue;
    if (!request.by || known.state === 'withdrawn') return undefined;
    const isTheirs = known.by?.login === request.by.login;
    if (isTheirs && (known.last ?? known.at) >= request.at) return undefined;
    if (isTheirs && isActiveRequest(known)) {
      if (await recordRepeat(ports, known, request.at)) return undefined;
      continue;
    }
    const again = `${request.by.login} ${request.at}`;
    const more = isActiveRequest(known) ? { again } : { again, late: true as const };
    const id = checkboxId({ ...marker, again });
    return (await write(ports, dashboardRequestKey(repository, id), put(more), absent)).won ? id : undefined;
  }
}

/** Leaves `version` unchanged to avoid conflicting with the step that processes the request. */
const recordRepeat = async (ports: DashboardPorts, request: DashboardRequest, last: string): Promise<boolean> =>
  (
    await write(
      ports,
      dashboardRequestKey(request.repository, checkboxId(request)),
      { set: { last } },
      equal('version', request.version),
    )
  ).won;

/** Withdraws a checkbox's requests that have not been processed yet. */
export async function withdrawDashboardRequest(
  ports: DashboardPorts,
  repository: string,
  marker: CheckboxMarker,
  at: string,
): Promise<void> {
  const unprocessed = all(any(equal('state', 'asked'), equal('state', 'nameless')), below('at', at));
  const requests = await ports.table.query(
    dashboardPartition(repository),
    `${dashboardRequestPrefix}${checkboxId(marker)}`,
  );
  for (const { pk, sk } of requests.filter(({ no }) => no === marker.no))
    await write(
      ports,
      { pk, sk },
      (version) => ({ set: { state: 'withdrawn', at, version }, remove: ['status', 'since'] }),
      unprocessed,
    );
}

export type DashboardRequestChange = Pick<DashboardRequest, 'state'> &
  Partial<Pick<DashboardRequest, 'started' | 'say'>>;

/**
 * Updates a request by compare-and-swap, then marks the dashboard dirty. The sweep recovers from a crash between the two.
 * @returns the updated request, or undefined after a conflict.
 */
export async function updateDashboardRequest(
  ports: DashboardPorts,
  request: DashboardRequest,
  change: DashboardRequestChange,
): Promise<DashboardRequest | undefined> {
  const since = isoNow(ports.clock);
  const set = { ...change, status: openRequestStatus, since };
  const result = await write(
    ports,
    dashboardRequestKey(request.repository, checkboxId(request)),
    (version) => ({ set: { ...set, version } }),
    equal('version', request.version),
  );
  if (!result.won) return undefined;
  await markDashboardDirty(ports, { id: request.repository });
  return { ...request, ...change, status: openRequestStatus, version: result.writeId };
}

/** Removes finished requests from the sweep and sets their TTL. Call after updating the issue and notifying the requesters. */
export async function closeDashboardRequests(
  ports: Pick<DashboardPorts, 'table' | 'ids' | 'clock'>,
  requests: readonly DashboardRequest[],
): Promise<void> {
  const ttl = epochSeconds(ports.clock.now()) + retentionSeconds;
  for (const request of requests.filter((one) => !isActiveRequest(one) && one.status !== undefined)) {
    const notified = request.say === undefined ? {} : requestCodec.encode({ notified: true });
    await write(
      ports,
      dashboardRequestKey(request.repository, checkboxId(request)),
      { set: { ttl, ...notified }, remove: ['status', 'since'] },
      equal('version', request.version),
    );
  }
}
