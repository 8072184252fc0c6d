import { together } from '../../async/together.ts';
import { codedError, isUnreadable, type LockkeeperError, problemOf } from '../../errors/error.ts';
import { hasLostEntries, type LedgerLine } from '../../model/ledger/entry.ts';
import { stepScope } from '../../model/run/advice/run-steps.ts';
import { followsBranch, type Run, runAddress, runScope } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { readLatestReceipt } from '../../store/receipts/chain.ts';
import type { LatestReceipt } from '../../store/receipts/receipt.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { scopePath } from '../../table/keys.ts';
import { listedLines } from '../../text/quoted.ts';
import { closeEarly } from '../finish/close-early.ts';
import { checkBranchState } from './check-commit.ts';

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
  const what = missing.length === 0 ? 'of this scope' : `of ${listedLines(missing)}`;
  const subject = resources === 1 ? `1 resource ${what} is` : `${resources} resources ${what} are`;
  const message = `The receipt of run ${run} says that ${subject} managed, but the ledger has no record of ${resources === 1 ? 'it' : 'them'}.`;
  return codedError('LEDGER_LOST', message, {
    verb: 'recover',
    scope: stepScope(at),
    to: 'preview restoring the ledger from the latest receipt',
  });
}

/** Runs `step`, and fails the run if the scope's stored state proves unreadable before any line has started. */
export async function failIfLedgerUnreadable(ports: Ports, run: Run, step: () => Promise<void>): Promise<void> {
  try {
    await step();
  } catch (error) {
    const problem = problemOf(error);
    const now = isUnreadable(problem.code) ? await readRun(ports.table, run.id) : undefined;
    if (now?.phase !== run.phase) throw error;
    // The run of a closed pull request fails before it has learned that it is a removal.
    const isClosed =
      now.kind === undefined &&
      now.pullRequest !== undefined &&
      followsBranch(now) &&
      (await checkBranchState(ports, now)).is === 'destroy';
    await closeEarly(ports, isClosed ? { ...now, kind: 'destroy' } : now, 'failed', problem);
  }
}
