import { removalGate } from '../../approvals/removal-gate.ts';
import { closeEarly, endIfFrozen } from '../../lifecycle/finish/close-early.ts';
import { supersedeOpenRuns } from '../../lifecycle/finish/supersede.ts';
import { checkBranchState } from '../../lifecycle/prepare/check-commit.ts';
import { takeLease } from '../../lifecycle/prepare/take-lease.ts';
import { verifyLedgerComplete } from '../../lifecycle/prepare/verify-ledger.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { dropNotes, type Head, readHead, saveHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { freeStep, setRunKind } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';
import { prepareRemovalForApproval, startRemoval } from './prepare-removal.ts';

/** A destroy uses only the ledger and writes a tombstone before its first delete (P5). Protected resources require approval. */
export async function prepareDestroy(ports: Ports, initial: Run): Promise<void> {
  const scope = runScope(initial);
  if (!(await readHead(ports.table, scope)))
    return closeEarly(ports, { ...initial, kind: 'destroy' }, 'complete', 'There is nothing to remove.');
  const held = await takeLease(ports, initial);
  if (!held) return;
  if ((await checkBranchState(ports, initial)).is !== 'destroy') return restartPrepare(ports, initial);
  await verifyLedgerComplete(ports, initial);
  const ledger = await readLedger(ports.table, scope);
  const gate = await removalGate(ports, initial, ledger);
  if (gate.is === 'asked') return prepareRemovalForApproval(ports, initial, 'destroy', ledger, gate);
  if (!followsBranch(initial) && (await endIfFrozen(ports, { ...initial, kind: 'destroy' }))) return;
  const problem = gate.is === 'refused' ? gate.problem : undefined;
  // A closed pull request ends its open runs even if the destroy is refused (P6). A refused manual destroy does not.
  if (problem && followsBranch(initial))
    await supersedeOpenRuns(ports, initial, ((await readHead(ports.table, scope)) as Head).openRuns);
  if (problem) return closeEarly(ports, { ...initial, kind: 'destroy' }, 'failed', problem.message, problem);

  const run = await setRunKind(ports, initial, 'destroy', held.tookOver);
  const head = (await readHead(ports.table, scope)) as Head;
  await supersedeOpenRuns(ports, run, head.openRuns);
  await dropNotes(ports, scope, head.notes);
  await saveHead(ports, scope, held.lease, head, {
    tombstone: { run: run.id, at: isoNow(ports.clock) },
  });
  await startRemoval(ports, run, ledger, held.lease);
}

/** The pull request was reopened, so the run is prepared again as an apply. */
async function restartPrepare(ports: Pick<Ports, 'table' | 'queues' | 'ids'>, run: Run): Promise<void> {
  await freeStep(ports, run);
  await queueStep(ports, run);
}
