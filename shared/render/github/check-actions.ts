import { formatButtonId } from '../../../events/check-button.ts';
import { appliesPlan } from '../../model/run/purpose/run-kind.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { CheckAction } from '../../ports/code-host.ts';
import { approvalRequestTag } from '../../store/approvals/approval-request.ts';
import { offersChannel, shortDigest } from '../text/approval/approval-text.ts';
import { isRejectedPreview } from '../text/approval/review-text.ts';

/**
 * The buttons of a check run. GitHub allows three, with 20 characters for labels and identifiers and 40 for descriptions. Approval buttons
 * carry the request tag and digest, so a click applies only to the displayed plan.
 */
export function checkActions(report: RunReport): readonly CheckAction[] {
  if ((report.status === 'awaiting' || report.review) && report.approvalRequest) {
    if (!offersChannel(report, 'check') || isRejectedPreview(report)) return [];
    const request = { run: report.run, q: report.approvalRequest.q ?? 1 };
    const names = { digest: shortDigest(report.approvalRequest.digest), requestTag: approvalRequestTag(request) };
    return [
      {
        label: 'Approve',
        description: 'Approve the changes in this plan',
        identifier: formatButtonId({ verb: 'approve', ...names }),
      },
      {
        label: 'Reject',
        description: report.review ? 'Reject the changes in this plan' : 'End the run; nothing more is applied',
        identifier: formatButtonId({ verb: 'reject', ...names }),
      },
    ];
  }
  if (linesBlockedByDrift(report).length === 0) return [];
  const description = 'Revert changes made outside Lockkeeper';
  return [{ label: 'Reconcile', description, identifier: formatButtonId({ verb: 'reconcile' }) }];
}

export const linesBlockedByDrift = ({ kind, lines }: RunReport): string[] =>
  appliesPlan(kind) ? lines.filter(({ problem }) => problem?.code === 'DRIFT_CHANGED').map(({ id }) => id) : [];
