import type { RunReport } from '../../../shared/model/run/report.ts';
import { shortDigest } from '../../../shared/render/text/approval-text.ts';
import { formatUtc } from '../../../shared/render/text/labels.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import type { Input } from '../model/input.ts';
import type { Answer } from '../model/result.ts';
import type { Typed } from '../output/next-command.ts';
import { runAnswer } from '../output/run-result.ts';
import { reportOfRun } from '../runs/run-report.ts';
import type { CommandHandler } from './command.ts';

/** Withdraws the user's decision. The approval request stays open. @throws LockkeeperError USAGE, QUESTION_UNKNOWN, NOT_FOUND, TOO_LATE */
export const withdrawCommand: CommandHandler<Input<'digest'>> = (input, { backend }) =>
  backend.write('decide', async (writer) => {
    const run = await writer.withdraw(input.digest);
    return answerOfWithdrawal(await reportOfRun(writer.store, run), input, writer.user.name);
  });

/** Succeeds if the approval request is still open. Removes `name` from the approvers, because the run may not have processed the withdrawal yet. */
export function answerOfWithdrawal(asked: RunReport, typed: Typed, name: string): Answer {
  if (asked.status !== 'awaiting' || !asked.question) return runAnswer(asked, typed);
  const { approvedBy = [], ...question } = asked.question;
  const others = approvedBy.filter((one) => one.toLowerCase() !== name.toLowerCase());
  const report = { ...asked, question: { ...question, ...(others.length > 0 && { approvedBy: others }) } };
  const { problem: _problem, text, ...open } = runAnswer(report, typed);
  const said = `Withdrew your decision on plan ${shortDigest(question.digest)}. The approval request stays open until ${formatUtc(question.expiresAt)}.`;
  return { ...open, exit: 0, text: (screen) => `${wrapLines(said, screen.columns)}\n\n${text(screen)}` };
}
