import { hasRequest, type RunWithRequest } from '../../model/run/run.ts';
import { decodeRun, isDamagedRun } from '../../model/run/run-codec.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Table } from '../../ports/table.ts';
import { readApprovalRequest } from './approval-request.ts';

/** Age of the oldest open approval request in whole seconds, or 0 if there is none. */
export async function oldestApprovalRequestSeconds({
  table,
  clock,
}: {
  readonly table: Table;
  readonly clock: Pick<Clock, 'now'>;
}): Promise<number> {
  const parked = await table.list({ index: 'due', partition: 'awaiting' });
  const requests = await Promise.all(
    // An unexpected item in the index must not break the scheduled job.
    parked
      .filter((item) => !isDamagedRun(item))
      .map(decodeRun)
      .filter(hasRequest)
      .filter((run) => !waitsOnlyForWindow(run))
      .map(({ id, approval }) => readApprovalRequest(table, approval.request.digest, id, approval.request.q)),
  );
  const requestTimes = requests.flatMap((request) => (request?.state === 'open' ? [Date.parse(request.askedAt)] : []));
  return requestTimes.length === 0 ? 0 : Math.max(0, Math.floor((clock.now() - Math.min(...requestTimes)) / 1000));
}

/** Nobody has to act on such a request, so it must not raise the alarm each weekend. */
const waitsOnlyForWindow = ({ approval: { request, partial, freeze } }: RunWithRequest): boolean =>
  freeze?.window?.opens !== undefined && partial?.q === request.q && partial.by.length >= partial.required;
