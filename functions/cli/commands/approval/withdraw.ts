import type { RunReport } from '../../../../shared/model/run/report.ts';
import { shortDigest } from '../../../../shared/render/text/approval/approval-text.ts';
import { formatUtc } from '../../../../shared/render/text/labels.ts';
import { wrapLines } from '../../../../shared/render/text/wrap.ts';
import type { HintFlags } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import type { Input } from '../../model/input.ts';
import { runResult } from '../../output/run-result.ts';
import type { CommandHandler } from '../command.ts';

/** Withdraws the user's decision. The approval request stays open. @throws LockkeeperError USAGE, QUESTION_UNKNOWN, NOT_FOUND, TOO_LATE */
export const withdrawCommand: CommandHandler<Input<'digest'>> = (input, { backend }) =>
  backend.write('decide', async (writer) => {
    const run = await writer.withdraw(input.digest);
    return withdrawalResult(await loadRunReport(writer.store, run), input, writer.user.name);
  });

/** Succeeds if the approval request is still open. Removes `name` from the approvers, because the run may not have processed the withdrawal yet. */
export function withdrawalResult(stored: RunReport, flags: HintFlags, name: string): CommandResult {
  if ((stored.status !== 'awaiting' && !stored.review) || !stored.approvalRequest) return runResult(stored, flags);
  const { approvedBy = [], ...request } = stored.approvalRequest;
  const others = approvedBy.filter((login) => login.toLowerCase() !== name.toLowerCase());
  const report = {
    ...stored,
    ...withoutRejection(stored, name),
    approvalRequest: { ...request, ...(others.length > 0 && { approvedBy: others }) },
  };
  const { problem: _problem, text, ...open } = runResult(report, flags);
  const message = `Withdrew your decision on plan ${shortDigest(request.digest)}. The approval request stays open until ${formatUtc(request.expiresAt)}.`;
  return { ...open, exit: 0, text: (screen) => `${wrapLines(message, screen.columns)}\n\n${text(screen)}` };
}

function withoutRejection({ review }: RunReport, name: string): Pick<RunReport, 'review'> {
  if (!review || 'refusals' in review) return {};
  const rejectedBy = (review.rejectedBy ?? []).filter((login) => login.toLowerCase() !== name.toLowerCase());
  return { review: { pullRequest: review.pullRequest, ...(rejectedBy.length > 0 && { rejectedBy }) } };
}
