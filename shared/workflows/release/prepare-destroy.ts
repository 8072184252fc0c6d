import { removalGate } from '../../approvals/removal-gate.ts';
import { givesWay } from '../../lifecycle/control/run-lease.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { supersedeOpenRuns } from '../../lifecycle/finish/supersede.ts';
import { lostWarnings, recordLostResources } from '../../lifecycle/lost/record-lost.ts';
import { checkBranchState } from '../../lifecycle/start/check-commit.ts';
import { takeLease } from '../../lifecycle/start/take-lease.ts';
import { verifyLedgerComplete } from '../../lifecycle/start/verify-ledger.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { followsBranch, type Run, runScope } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { GrantedLease } from '../../store/lease/lease.ts';
import { dropNotes, readHead, saveHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { forgetPreview, listPreviews } from '../../store/previews/preview-record.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { freeStep, saveRunOrRetry, setRunKind } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';
import { passWriteGate } from '../gate/write-gate.ts';
import { prepareRemovalForApproval, startRemoval } from './prepare-removal.ts';

/** A destroy uses only the ledger and writes a tombstone before its first delete (P5). Protected resources require approval. */
export async function prepareDestroy(ports: Ports, initial: Run): Promise<void> {
  const mayBeLost = hasPurpose(initial, 'clean-up') && initial.pullRequest !== undefined;
  if (!(await readHead(ports.table, runScope(initial))) && !mayBeLost) return closeWithoutState(ports, initial);
  const held = await takeLease(ports, initial);
  if (!held || (await givesWay(ports, initial))) return;
  if ((await checkBranchState(ports, initial)).is !== 'destroy') return restartPrepare(ports, initial);
  // The clean-up repeats a failed destroy, but an apply since then has removed its tombstone.
  const isRepeat = hasPurpose(initial, 'repeat-destroy');
  if (isRepeat && !(await readHead(ports.table, runScope(initial)))?.tombstone)
    return closeEarly(ports, initial, 'superseded', 'The scope was applied again.');
  if (mayBeLost) await recordLostResources(ports, initial, held.lease);
  await destroyUnderLease(ports, await forgetClosedPreview(ports, initial), held);
}

async function closeWithoutState(ports: Ports, run: Run): Promise<void> {
  const warnings = [...(run.progress.warnings ?? []), ...(await lostWarnings(ports, run))];
  const warned = { ...run, progress: { ...run.progress, warnings } };
  await closeEarly(ports, { ...warned, kind: 'destroy' }, 'complete', 'There is nothing to remove.');
}

/** Takes a closed pull request out of the queue for a place, and lets a reopened one start afresh (P13). */
async function forgetClosedPreview(ports: Ports, initial: Run): Promise<Run> {
  const { repository, scope, environment, plan, pullRequest, settings } = initial;
  if (pullRequest === undefined || !followsBranch(initial)) return initial;
  const records = await listPreviews(ports.table, repository.id, scope, environment);
  const known = records.find(({ target }) => target.plan.name === plan.name);
  const run =
    known && (known.preview.state === 'queued' || settings.previewState)
      ? await saveRunOrRetry(ports, initial, { settings: { previewState: { state: 'skipped', reason: 'closed' } } })
      : initial;
  if (known) await forgetPreview(ports, known);
  return run;
}

/** Starts the destroy of a scope that has a head. The caller has confirmed under the lease that it is due. */
export async function destroyUnderLease(ports: Ports, initial: Run, held: GrantedLease): Promise<void> {
  const scope = runScope(initial);
  await verifyLedgerComplete(ports, initial);
  const ledger = await readLedger(ports.table, scope);
  const gate = await removalGate(ports, initial, ledger);
  if (gate.is === 'asked') return prepareRemovalForApproval(ports, initial, 'destroy', ledger, gate);
  const atGate = { lease: held.lease, removes: true, isCommitChecked: true, loadWork: () => ({}) };
  const passed = await passWriteGate(ports, { ...initial, kind: 'destroy' }, atGate);
  if (passed.is !== 'open') return;
  const { head } = passed;
  const problem = gate.is === 'refused' ? gate.problem : undefined;
  // A closed pull request ends its open runs even if the destroy is refused (P6). A refused manual destroy does not.
  if (problem && followsBranch(initial)) await supersedeOpenRuns(ports, initial, head.openRuns);
  if (problem) return closeEarly(ports, { ...initial, kind: 'destroy' }, 'failed', problem);

  const run = await setRunKind(ports, initial, 'destroy', held.tookOver);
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
