/** No event tells an `apply` that its branch has moved on, as a push tells a release. */

import { findingsOf } from '../../model/approval/gate-findings.ts';
import { findPlanDocument } from '../../model/approval/plan-document.ts';
import { type RunWithRequest, requestKeyOf } from '../../model/run/run.ts';
import { hasBegun } from '../../model/run/run-approval.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readDecisions } from '../../store/approvals/decision.ts';
import { isOnBranch, otherTips } from '../../store/repositories/branch-order.ts';
import { linesUnlike } from './newer-lines.ts';

/**
 * The newer commit that may have taken back a change of a run that was planned at the tip, and would now write with
 * nobody watching: after a freeze or window, or by a rule. A commit that came through a chain keeps its turn.
 */
export async function overtakenBy(ports: Ports, run: RunWithRequest): Promise<string | undefined> {
  const { request, freeze, hotfixes } = run.approval;
  const keepsTurn = run.settings.promotion?.from !== undefined || hotfixes !== undefined;
  if (!findingsOf(run.approval)?.atTip || hasBegun(run) || keepsTurn || ports.codeHost.unverified) return undefined;
  const isApproved = async (): Promise<boolean> =>
    (await readDecisions(ports.table, requestKeyOf(run))).some(
      ({ verdict, ignored }) => verdict === 'approve' && ignored === undefined,
    );
  if (freeze?.q !== request.q && (await isApproved())) return undefined;
  for (const tip of await otherTips(ports, run)) {
    if (!(await isOnBranch(ports, run, run.commit, tip))) continue;
    const { document } = await findPlanDocument(ports.objects, request.digest);
    if (document && (await linesUnlike(ports, run, document, tip)).length > 0) return tip;
  }
  return undefined;
}
