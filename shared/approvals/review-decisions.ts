import { RetryLater } from '../errors/error.ts';
import { canonicalJson } from '../json/canonical-json.ts';
import type { Decision } from '../model/approval/decision.ts';
import { type ReviewedRun, type Run, requestKeyOf, runScope } from '../model/run/run.ts';
import { changedRun } from '../model/run/run-change.ts';
import { showMergeResult } from '../reporting/publish/github/merge-comment.ts';
import { showReportOnCheck } from '../reporting/publish/github/run-check.ts';
import type { Ports } from '../runtime/ports.ts';
import { readApprovalRequest } from '../store/approvals/approval-request.ts';
import { markDecisionIgnored, readDecisionHistory, readDecisions } from '../store/approvals/decision.ts';
import { readHead } from '../store/ledger/head.ts';
import { queueStep } from '../store/runs/phase.ts';
import { readCurrentReport } from '../store/runs/reports.ts';
import { readRun, saveRun } from '../store/runs/run-store.ts';
import { markUnpublished } from '../store/runs/unpublished.ts';
import { evaluateApprovalRequest } from './evaluate-request.ts';
import { dropWithdrawnRejections, holdRejectedPreview } from './pull-request-holds.ts';

/** Shows on the preview's check and in its comment who has decided, and wakes the releases that have taken its decisions over. */
export async function showReviewDecisions(ports: Ports, run: ReviewedRun): Promise<void> {
  const { request, review, partial } = run.approval;
  const stored = await readApprovalRequest(ports.table, request.digest, run.id, request.q);
  await keepRejections(ports, run);
  if (stored?.state !== 'open') return;
  if (stored.takenBy !== undefined) {
    for (const id of (await readHead(ports.table, runScope(run)))?.openRuns ?? [])
      await queueStep(ports, { id, repository: run.repository });
  }
  const { counted, approvals, denial } = await evaluateApprovalRequest(ports, run);
  // A rule that was added after the preview. The CLI waits for this answer.
  for (const one of denial ? await readDecisions(ports.table, stored) : [])
    await markDecisionIgnored(ports, stored, one, ports.redactor.mask(denial?.message ?? ''));
  if (!approvals) return;
  const rejectedBy = counted.filter(({ verdict }) => verdict === 'reject').map(({ person }) => person.name);
  const approval = { partial: { q: request.q, ...approvals }, review: { ...review, rejectedBy } };
  const shown = partial ?? { q: request.q, by: [], required: run.settings.required ?? 1 };
  if (canonicalJson([shown, review.rejectedBy ?? []]) === canonicalJson([approval.partial, rejectedBy])) return;
  const show = async (one: Run): Promise<void> => {
    const report = await readCurrentReport(ports, one);
    await showReportOnCheck(ports, one, report);
    if (!(await showMergeResult(ports, one, report))) await markUnpublished(ports, one);
  };
  await show(changedRun(run, { approval }));
  if (await saveRun(ports, run, { approval })) return;
  // Steps of an ended run take no claim, so this one may have overwritten what a later one showed.
  await show((await readRun(ports.table, run.id)) ?? run);
  throw new RetryLater(`run ${run.id} was changed by another step`, 0);
}

/** Also for a request that a push has closed since the decision. */
async function keepRejections(ports: Ports, run: ReviewedRun): Promise<void> {
  const isRejection = ({ verdict }: Decision): boolean => verdict === 'reject';
  const history = await readDecisionHistory(ports.table, requestKeyOf(run));
  if (!history.some(isRejection)) return;
  await dropWithdrawnRejections(ports, run, history);
  await holdRejectedPreview(ports, run, (await evaluateApprovalRequest(ports, run)).counted.filter(isRejection));
}
