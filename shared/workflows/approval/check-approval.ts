import { markUsedHotfixes } from '../../approvals/decisions/used-hotfixes.ts';
import { holdUndone } from '../../approvals/gate/automatic-holds.ts';
import { holdRolledBack } from '../../approvals/gate/rollback-holds.ts';
import { answerHolds } from '../../approvals/holds/answer-holds.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { takeLease } from '../../lifecycle/start/take-lease.ts';
import { isWrite } from '../../model/approval/effect.ts';
import { findPlanDocument, type PlanDocument, wouldWrite } from '../../model/approval/plan-document.ts';
import type { HeldLease } from '../../model/ledger/entry.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import { type RunWithRequest, runScope } from '../../model/run/run.ts';
import { type ConsumedApproval, wasApproved } from '../../model/run/run-approval.ts';
import { announceApproval } from '../../reporting/publish/notifications/approval-events.ts';
import { announceHotfixes } from '../../reporting/publish/notifications/promotion-events.ts';
import { publishApproved, publishStart } from '../../reporting/publish/publish.ts';
import { showApproved } from '../../reporting/publish/slack/slack-card.ts';
import { postHotfixNotice } from '../../reporting/publish/slack/slack-hotfix.ts';
import type { Ports } from '../../runtime/ports.ts';
import { closeApprovalRequest } from '../../store/approvals/approval-request.ts';
import { closeOrigins } from '../../store/approvals/carried-decisions.ts';
import { isStale, recordRecipeChanged, recordStale, recordUnseenEdits } from '../../store/approvals/stale-plans.ts';
import { dropNotes, type Head } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';
import { endIfRejectedMeanwhile, logBreakGlass } from '../gate/consume-approval.ts';
import { replan } from '../gate/replan.ts';
import { passWriteGate } from '../gate/write-gate.ts';
import { type ApprovedWork, loadApprovedWork } from './approved-work.ts';
import { fitsLedger } from './ledger-changes.ts';
import { consultNewerScans } from './newer-scans.ts';
import { beginRecheck, needsRecheck } from './recheck.ts';

/**
 * The approval check: ensures that only the approved plan is applied (P7). Under the lease it checks, in order: this round's `plan.stale`
 * record, the write gate, the plan document's digest, the ledger state, newer scans and, if they or the policy
 * require a recheck, live state. A stale plan is planned again and needs a new approval.
 */
export async function checkApproval(ports: Ports, run: RunWithRequest): Promise<void> {
  if (run.progress.stopping?.cause === 'superseded')
    return closeEarly(ports, run, 'superseded', run.progress.stopping.problem ?? 'A newer run superseded this run.');
  const held = await takeLease(ports, run);
  if (!held) return;
  // mutation-point: approval.stale-check
  if (await isStale(ports, run)) return replan(ports, run);
  const gate = await passWriteGate(ports, run, {
    lease: held.lease,
    removes: isRemoval(run.kind),
    loadWork: () => loadApprovedWork(ports, run),
  });
  if (gate.is === 'open' && gate.consumed)
    await checkPlan(ports, gate.run, { ...held, head: gate.head, approvedWork: gate.work }, gate.consumed);
}

async function checkPlan(
  ports: Ports,
  run: RunWithRequest,
  held: CheckedScope,
  consumed: ConsumedApproval,
): Promise<void> {
  const { approvedWork } = held;
  const plan = await findPlanDocument(ports.objects, consumed.digest, approvedWork.hash);
  if (!plan.document) return closeEarly(ports, run, 'failed', plan.problem);
  if (approvedWork.recipes !== undefined && plan.document.plan.recipes !== approvedWork.recipes) {
    await recordRecipeChanged(ports, run);
    return replan(ports, run);
  }
  const ledger = await readLedger(ports.table, runScope(run));
  // mutation-point: approval.state-digest
  if (!(await fitsLedger(ports, run, plan.document, ledger, approvedWork))) {
    // mutation-point: approval.record-stale
    await recordStale(ports, run, 'guard', 'state');
    // mutation-point: approval.replan
    return replan(ports, run);
  }
  const { blocks, unseen } = await consultNewerScans(ports, run, plan.document, ledger);
  if (unseen.length > 0) {
    await recordUnseenEdits(ports, run, unseen);
    return replan(ports, run);
  }
  // The edit may have been undone or accepted since the scan, so a fresh read decides. A recheck keeps the approval.
  if (blocks && !wasApproved(consumed)) return replan(ports, run);
  if (blocks || needsRecheck(run, approvedWork, consumed, held.lease))
    return beginRecheck(ports, run, consumed, held.lease, approvedWork, blocks ? { afterScan: true } : {});
  await startApprovedLines(ports, run, held, consumed, plan.document);
}

interface CheckedScope {
  readonly lease: HeldLease;
  readonly tookOver?: string;
  readonly head: Head;
  readonly approvedWork: ApprovedWork;
}

/** Queues the lines with their approved effects. The task token is completed last, because a large plan takes several steps. */
async function startApprovedLines(
  ports: Ports,
  run: RunWithRequest,
  { lease, tookOver, head, approvedWork }: CheckedScope,
  consumed: ConsumedApproval,
  document: PlanDocument,
): Promise<void> {
  await approvedWork.takeScope({ lease, head, decided: wasApproved(consumed) });
  await dropNotes(ports, runScope(run), head.notes);
  await closeApprovalRequest(ports, { ...consumed, run: run.id });
  await closeOrigins(ports, run);
  await publishStart(ports, run);
  await logBreakGlass(ports, run, consumed);
  const started = await saveRunOrRetry(ports, run, {
    approval: { ...(await markUsedHotfixes(ports, run, approvedWork.policy)), consumed },
    ...(tookOver === undefined ? {} : { progress: { tookOver } }),
  });
  if (await endIfRejectedMeanwhile(ports, started, run.approval.consumed, approvedWork.policy)) return;
  await answerHolds(ports, started, approvedWork.policy, document);
  await holdRolledBack(ports, started);
  const saved = await holdUndone(ports, started, wouldWrite(document));
  await announceApproval(ports, saved, consumed);
  await announceHotfixes(ports, saved, saved.approval);
  await postHotfixNotice(ports, saved);
  await publishApproved(ports, saved, consumed);
  await showApproved(
    ports,
    saved,
    consumed.decisions.map(({ person }) => person.name),
  );
  const approved = new Map(document.lines.map((line) => [line.id, line.effects.filter(isWrite)]));
  const entered = await approvedWork.prepare(saved, lease, approved);
  if (entered && saved.approval.checkTask)
    await ports.machine.succeed(saved.approval.checkTask.token, { next: 'done' });
}
