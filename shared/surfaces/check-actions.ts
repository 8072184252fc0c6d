import { identifierOf } from '../../events/pressed.ts';
import { questionTag } from '../approvals/question.ts';
import type { CheckAction } from '../ports/code-host.ts';
import type { RunReport } from '../run/report.ts';
import { offersChannel, shortDigest } from './approval.ts';

/**
 * The buttons of a check run. GitHub allows three, with 20 characters for labels and identifiers and 40 for descriptions. Approval buttons
 * carry the request tag and digest, so a click applies only to the displayed plan.
 */
export function checkActions(report: RunReport): readonly CheckAction[] {
  if (report.status === 'awaiting' && report.question) {
    if (!offersChannel(report, 'check')) return [];
    const names = { digest: shortDigest(report.question.digest), question: questionTag({ run: report.run, q: report.question.q ?? 1 }) };
    return [
      { label: 'Approve', description: 'Approve the changes in this plan', identifier: identifierOf({ verb: 'approve', ...names }) },
      { label: 'Reject', description: 'End the run; nothing more is applied', identifier: identifierOf({ verb: 'reject', ...names }) },
    ];
  }
  if (editedLines(report).length === 0) return [];
  return [{ label: 'Reconcile', description: 'Revert changes made outside Lockkeeper', identifier: identifierOf({ verb: 'reconcile' }) }];
}

export const editedLines = ({ kind, lines }: RunReport): string[] =>
  kind === 'apply' ? lines.filter(({ problem }) => problem?.code === 'DRIFT_CHANGED').map(({ id }) => id) : [];
