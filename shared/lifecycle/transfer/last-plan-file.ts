/** Finds from receipts which plan file a ledger's entries came from. */

import { posix } from 'node:path';
import { type Entry, isOrphan } from '../../model/ledger/entry.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { appliesPlan } from '../../model/run/purpose/purpose.ts';
import type { Objects } from '../../ports/objects.ts';
import { readLatestReceipt, receiptsOf } from '../../store/receipts/chain.ts';
import type { LatestReceipt } from '../../store/receipts/receipt.ts';
import { type ScopeAddress, scopePath } from '../../table/keys.ts';

interface Origin {
  readonly path: string;
  /** That file no longer declared the entry when it was last applied. */
  readonly isOrphan: boolean;
}

export type OriginOf = (line: string, entry: Entry) => Origin | undefined;

export const lastPlanFile = async (objects: Objects, address: ScopeAddress): Promise<string | undefined> =>
  (await readLatestReceipt(objects, scopePath(address)))?.plan.path;

/** All entries come from the plan's last file. */
export async function originsInOwnLedger(objects: Objects, address: ScopeAddress): Promise<OriginOf> {
  const path = await lastPlanFile(objects, address);
  return (_line, entry) => (path === undefined ? undefined : { path, isOrphan: isOrphan(entry) });
}

/**
 * Older versions kept all local plans in the ledger `main`, where each apply marked the other files' entries as orphans. An entry comes from
 * the file whose run created it, unless only other files have listed it since.
 */
export async function originsInSharedLedger(objects: Objects, address: ScopeAddress): Promise<OriginOf> {
  const applies: LatestReceipt[] = [];
  for await (const receipt of receiptsOf(objects, scopePath(address)))
    if (appliesPlan(receipt.kind) && receipt.lines.length > 0)
      applies.push({ ...receipt, plan: { ...receipt.plan, path: posix.normalize(receipt.plan.path) } });
  const latest = Map.groupBy(
    applies.filter(({ dashboardRequest, selection }) => !dashboardRequest && !selection),
    ({ plan }) => plan.path,
  );
  return (line, entry) => {
    const lists = ({ lines }: LatestReceipt): boolean =>
      lines.some(
        (one) =>
          one.adapter === entry.adapter &&
          (traitsOfKind(entry).isWhole ? one.id === line : one.changes.some(({ key }) => key === entry.key)),
      );
    const stillDeclares = (path: string): boolean => {
      const newest = latest.get(path)?.[0];
      return (
        newest !== undefined &&
        (lists(newest) || newest.lines.some(({ id, changes }) => id === line && changes.length === 0))
      );
    };
    const created = applies.find(({ run }) => run === entry.run)?.plan.path;
    const listing = applies.filter(lists).map(({ plan }) => plan.path);
    const path = [created, ...listing].find((one) => one !== undefined && stillDeclares(one)) ?? created ?? listing[0];
    return path === undefined ? undefined : { path, isOrphan: isOrphan(entry) && !stillDeclares(path) };
  };
}
