import type { Tenure } from '../lease/lease.ts';
import { dropNotes, ensureHead, type Head, saveHead } from '../ledger/head.ts';
import { transferOwnership } from '../succession/take-over.ts';
import { closeEarly } from './close-early.ts';
import type { Run } from './items.ts';
import { verifyLedgerComplete } from './judge-stored.ts';
import type { LoadedPlan } from './load-plan.ts';
import { prepareDestroy } from './prepare-destroy.ts';
import { prepareLines } from './prepare-lines.ts';
import { publishStart } from './publish.ts';
import { setRunKind } from './run-kind.ts';
import { runAddress, runScope } from './run-scope.ts';
import { endIfFrozen } from './stopped-by-freeze.ts';
import { supersedeOpenRuns } from './supersede.ts';
import { takeLease, withLeaseTtl } from './take-lease.ts';
import type { Ports } from './world.ts';
import { checkBranchState, checkScopeHistory } from './world-judgement.ts';

/**
 * Prepares an apply that needs no approval. The head is created before GitHub is queried, so if the pull request closes afterwards, that event
 * finds the scope and destroys it.
 */
export async function prepareApply(ports: Ports, initial: Run, loaded: LoadedPlan): Promise<void> {
  const leased = withLeaseTtl(initial, loaded.policy);
  const held = await takeLease(ports, leased);
  if (!held) return;
  const head = await ensureHead(ports, runAddress(initial), held.tenure);
  const verdict = await checkBranchState(ports, initial);
  if (verdict.is === 'superseded' || verdict.is === 'stale') return closeEarly(ports, initial, verdict.is, verdict.why);
  if (verdict.is === 'destroy') return prepareDestroy(ports, initial);
  const outdated = await checkScopeHistory(ports, initial, head);
  if (outdated) return closeEarly(ports, initial, outdated.is, outdated.why);

  if (await endIfFrozen(ports, initial)) return;
  await verifyLedgerComplete(ports, initial);
  const run = await setRunKind(ports, initial, 'apply', held.tookOver);
  await takeScope(ports, run, held.tenure, head);
  await transferOwnership(ports, run, held.tenure);
  await publishStart(ports, run);
  const { leaseTtlMs } = leased;
  await prepareLines(ports, run, loaded, { kind: 'apply', warnings: loaded.warnings, ...(leaseTtlMs !== undefined && { leaseTtlMs }) }, held.tenure);
}

/** Supersedes other open runs, consumes event notes and clears the tombstone. */
async function takeScope(ports: Ports, run: Run, tenure: Tenure, head: Head): Promise<void> {
  const scope = runScope(run);
  await supersedeOpenRuns(ports, run, head.openRuns);
  await dropNotes(ports, scope, head.notes);
  if (head.tombstone) await saveHead(ports, scope, tenure, head, {}, ['tombstone']);
}
