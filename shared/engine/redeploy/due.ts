import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Remembered } from '../../model/op/resource.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import { toLookupTarget } from '../apply/intents.ts';
import { type Registry, redeployName } from './with-redeploys.ts';

export interface Due {
  readonly ledger: LedgerLine;
  readonly entries: readonly Entry[];
}

/** Entries in this redeploy's account and group, from any run, that no build is known to include. */
export function dueIn(
  ports: Registry,
  { adapter, op, redeploy }: LineSpec,
  call: OpCall,
  ledger: readonly LedgerLine[],
): Due[] {
  const account = accountText(call.identity);
  const isDue = (entry: Entry): boolean =>
    entry.redeployDue === redeploy?.group &&
    entry.adapter === adapter &&
    redeployName(ports, entry) === redeployName(ports, { adapter, op }) &&
    accountText(entry.account) === account;
  return ledger
    .map((one) => ({ ledger: one, entries: one.entries.filter(isDue) }))
    .filter(({ entries }) => entries.length > 0);
}

const accountText = (account: Readonly<Record<string, string>>): string =>
  JSON.stringify(Object.entries(account).sort(([a], [b]) => (a < b ? -1 : 1)));

/** The due resources. A recorded write time is left out if a later write was begun and not recorded. */
export const writtenIn = (due: readonly Due[]): Remembered[] =>
  due
    .flatMap(({ entries }) => entries)
    .map((entry) => ({
      ...toLookupTarget(entry),
      ...(entry.redeployAfter === undefined || entry.expectedFingerprint ? {} : { changedAt: entry.redeployAfter }),
    }));
