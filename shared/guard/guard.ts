import { isWrite } from '../approvals/effect.ts';
import { findPlanDocument, isLedgerUnchanged, type PlanDocument } from '../approvals/plan-document.ts';
import { closeApprovalRequest } from '../approvals/question.ts';
import type { Tenure } from '../lease/lease.ts';
import { dropNotes, ensureHead, type Head } from '../ledger/head.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import { showApproved } from '../run/card.ts';
import { closeEarly } from '../run/close-early.ts';
import type { Run } from '../run/items.ts';
import { publishStart } from '../run/publish.ts';
import { runAddress, runScope } from '../run/run-scope.ts';
import { saveRunOrRetry } from '../run/run-store.ts';
import { takeLease } from '../run/take-lease.ts';
import type { Ports } from '../run/world.ts';
import { checkStillCurrent } from '../run/world-judgement.ts';
import { type ApprovedWork, loadApprovedWork } from './going.ts';
import { type ConsumedApproval, consumeApproval, endIfRejectedMeanwhile, logBreakGlass } from './honour.ts';
import { replan } from './plan-again.ts';
import { beginRecheck, needsRecheck } from './recheck.ts';
import { isStale, recordStale } from './stale.ts';

/**
 * The approval check: ensures that only the approved plan is applied (P7). Under the lease it checks, in order: this round's `plan.stale`
 * record, the branch and scope head, the decisions, the plan document's digest, the ledger state and, if policy requires a recheck, live
 * state. A stale plan is planned again and needs a new approval.
 */
export async function checkApproval(ports: Ports, run: Run): Promise<void> {
  if (run.stopping?.cause === 'superseded') return closeEarly(ports, run, 'superseded', 'A newer run superseded this run.', run.stopping.problem);
  const held = await takeLease(ports, run);
  if (!held) return;
  // mutation-point: approval.stale-check
  if (await isStale(ports, run)) return replan(ports, run);
  const head = await ensureHead(ports, runAddress(run), held.tenure);
  const outdated = await checkStillCurrent(ports, run, head);
  if (outdated) return closeEarly(ports, run, outdated.is, outdated.why);
  const going = await loadApprovedWork(ports, run);
  if (!going) return;
  const honoured = await consumeApproval(ports, run, held.tenure, going);
  if (!honoured) return;
  const plan = await findPlanDocument(ports.objects, honoured.digest, going.hash);
  if (!plan.document) return closeEarly(ports, run, 'failed', plan.problem.message, plan.problem);
  // mutation-point: approval.state-digest
  if (!isLedgerUnchanged(plan.document.state, await readLedger(ports.table, runScope(run)), run.id)) {
    // mutation-point: approval.record-stale
    await recordStale(ports, run, 'guard', 'state');
    // mutation-point: approval.replan
    return replan(ports, run);
  }
  if (needsRecheck(run, going, honoured, held.tenure)) return beginRecheck(ports, run, honoured, held.tenure, going);
  await startApprovedLines(ports, run, { ...held, head, going }, honoured, plan.document);
}

interface CheckedScope {
  readonly tenure: Tenure;
  readonly tookOver?: string;
  readonly head: Head;
  readonly going: ApprovedWork;
}

/** Queues the lines with their approved effects. The task token is completed last, because a large plan takes several steps. */
async function startApprovedLines(
  ports: Ports,
  run: Run,
  { tenure, tookOver, head, going }: CheckedScope,
  honoured: ConsumedApproval,
  document: PlanDocument,
): Promise<void> {
  await going.takeScope({ tenure, head, decided: honoured.decisions.length > 0 });
  await dropNotes(ports, runScope(run), head.notes);
  await closeApprovalRequest(ports, { ...honoured, run: run.id });
  await publishStart(ports, run);
  await logBreakGlass(ports, run, honoured);
  const saved = await saveRunOrRetry(ports, run, { honoured, ...(tookOver === undefined ? {} : { tookOver }) });
  if (await endIfRejectedMeanwhile(ports, saved, run.honoured, going.policy)) return;
  await showApproved(
    ports,
    saved,
    honoured.decisions.map(({ person }) => person.name),
  );
  const approved = new Map(document.lines.map((line) => [line.id, line.effects.filter(isWrite)]));
  const entered = await going.prepare(saved, tenure, approved);
  if (entered && saved.guard) await ports.machine.succeed(saved.guard.token, { next: 'done' });
}
