import type { Item, Table } from '../../ports/table.ts';
import { headKey, leaseKey, ledgerPrefix } from '../../table/keys.ts';
import { type Read, readAhead, readAheadMs } from '../../table/read-ahead.ts';
import { appliedFence, type LeasePorts } from './lease.ts';

/**
 * Reads ahead a run's lease together with items that it protects. The ledger and head must be read after fencing (P3), and an item that carries
 * the lease's fence proves that it was. If one does not, or the lease is lost, about to expire or not fully fenced, all results are discarded,
 * and the caller's own reads happen in order.
 */
export function readWithLease(
  ports: Pick<LeasePorts, 'table' | 'clock'>,
  scope: string,
  run: string,
  reads: readonly Read[],
): Promise<Table> {
  const key = leaseKey(scope);
  const needsFence = ({ sk }: Item): boolean => sk === headKey(scope).sk || sk.startsWith(ledgerPrefix);
  return readAhead(ports, [key, ...reads], (items) => {
    const lease = items.find(({ sk }) => sk === key.sk);
    if (lease?.['holder'] !== run || lease['released'] || lease[appliedFence] !== lease['fence']) return false;
    return (
      Number(lease['expiresAt']) > ports.clock.now() + readAheadMs &&
      items.filter(needsFence).every((item) => item['fence'] === lease['fence'])
    );
  });
}
