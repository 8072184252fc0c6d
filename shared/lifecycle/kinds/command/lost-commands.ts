import { listScopes } from '../../../engine/commands/teardown/neighbours.ts';
import { isUnreadable, type Problem, problemOf } from '../../../errors/error.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import type { Run } from '../../../model/run/run.ts';
import { runScope } from '../../../model/run/run-scope.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { readLatestReceipt } from '../../../store/receipts/chain.ts';
import { damagedProblem } from '../../../table/damaged.ts';
import { inBatches } from '../../../table/in-batches.ts';
import { scopeAddress, scopePartition, scopePath, scopeText } from '../../../table/keys.ts';
import { lostLines } from '../../start/verify-ledger.ts';

/** Names a command that another scope's receipt has and its ledger lacks. That scope may still use a removed command's target. */
export async function findLostCommand(ports: Ports, run: Run): Promise<Problem | undefined> {
  const others = (await listScopes(ports.table, run)).filter(
    ({ scope, isLeaving }) => !isLeaving && scope !== runScope(run),
  );
  // A run in that scope may delete entries between our reads of its receipt and its ledger. That looks like a loss, so check again.
  const found = await inBatches(others, async ({ scope }) => (await lostIn(ports, scope)) && lostIn(ports, scope));
  return found.find(Boolean);
}

async function lostIn({ objects, table }: Ports, scope: string): Promise<Problem | undefined> {
  try {
    const receipt = await readLatestReceipt(objects, scopePath(scopeAddress(scope)));
    if (!receipt?.ledger.some(commandEntryIn)) return undefined;
    const lost = lostLines(receipt, await readLedger(table, scope)).find(commandEntryIn);
    const what = lost && `Ledger line ${lost.line} of ${scopeText(scopePartition(scope))}`;
    return what === undefined ? undefined : { ...damagedProblem(what), details: { scope } };
  } catch (error) {
    // The search for an heir reports a damaged command, and other damage is no reason to refuse.
    if (isUnreadable(problemOf(error).code)) return undefined;
    throw error;
  }
}
