import { together } from '../../async/together.ts';
import { codedError, type LockkeeperError } from '../../errors/error.ts';
import { hasLostEntries, type LedgerLine } from '../../model/ledger/entry.ts';
import { stepScope } from '../../model/run/advice/run-steps.ts';
import type { Run } from '../../model/run/run.ts';
import { runAddress, runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { readLatestReceipt } from '../../store/receipts/chain.ts';
import type { LatestReceipt } from '../../store/receipts/receipt.ts';
import { scopePath } from '../../table/keys.ts';
import { listed } from '../../text/quoted.ts';

const newestReceipt = ({ objects }: Pick<Ports, 'objects'>, run: Run): Promise<LatestReceipt | undefined> =>
  readLatestReceipt(objects, scopePath(runAddress(run)));

/**
 * Checks that the scope's latest receipt, head and ledger are readable, so damaged or missing state is never mistaken for an empty scope.
 * @throws LockkeeperError RECEIPT_CORRUPT, RECEIPT_VERSION, LEDGER_LOST.
 */
export async function verifyScopeReadable(ports: Pick<Ports, 'objects' | 'table'>, run: Run): Promise<void> {
  const scope = runScope(run);
  const [receipt, , head] = await together([
    newestReceipt(ports, run),
    readLedger(ports.table, scope),
    readHead(ports.table, scope),
  ]);
  // A head counts as lost only if it is missing after the receipt was read: the scope's first run may just have written both.
  if (receipt && !head && !(await readHead(ports.table, scope))) throw ledgerLost(run, receipt, []);
}

/**
 * Checks that every non-empty line of the latest receipt is still in the ledger. Call under the lease.
 * @throws LockkeeperError RECEIPT_CORRUPT, RECEIPT_VERSION, LEDGER_LOST.
 */
export async function verifyLedgerComplete(ports: Pick<Ports, 'objects' | 'table'>, run: Run): Promise<void> {
  const receipt = await newestReceipt(ports, run);
  if (!receipt) return;
  const missing = lostLines(receipt, await readLedger(ports.table, runScope(run))).map(({ line }) => line);
  if (missing.length > 0) throw ledgerLost(run, receipt, missing);
}

/** The lines that have resources in the receipt, but have lost some in the ledger. `now` must be read after the receipt. */
export function lostLines({ ledger }: LatestReceipt, now: readonly LedgerLine[]): LedgerLine[] {
  const stored = new Map(now.map((held) => [held.line, held]));
  return ledger.filter((recorded) => {
    const found = stored.get(recorded.line);
    return found ? hasLostEntries(found, recorded) : recorded.entries.length > 0;
  });
}

function ledgerLost(at: Run, { run, ledger }: LatestReceipt, missing: readonly string[]): LockkeeperError {
  const resources = ledger
    .filter(({ line }) => missing.length === 0 || missing.includes(line))
    .reduce((sum, { entries }) => sum + entries.length, 0);
  const what =
    missing.length === 0 ? 'of this scope' : `of ${missing.length === 1 ? 'line' : 'lines'} ${listed(missing)}`;
  const subject = resources === 1 ? `1 resource ${what} is` : `${resources} resources ${what} are`;
  const message = `The receipt of run ${run} says that ${subject} managed, but the ledger has no record of ${resources === 1 ? 'it' : 'them'}.`;
  return codedError('LEDGER_LOST', message, {
    verb: 'recover',
    scope: stepScope(at),
    to: 'preview restoring the ledger from the latest receipt',
  });
}
