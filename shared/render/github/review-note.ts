import type { ApprovalChannel } from '../../model/config/policy.ts';
import { approversText, missingApprovalsText, offersChannel, shortDigest } from '../text/approval-text.ts';
import { code, prose } from '../text/escape.ts';
import { formatUtc } from '../text/labels.ts';
import { reviewTexts } from '../text/review-text.ts';
import { readIn, type ShownReport } from '../text/shown-report.ts';
import { channelInstructions } from './approval-sections.ts';

/** Slack and the dashboard show only releases. */
const previewChannels: readonly ApprovalChannel[] = ['check', 'comment', 'console', 'aws'];

/**
 * Says how to approve a merge preview and who has, or why it cannot be approved. Empty without
 * `approve_on_pull_request`.
 */
export function reviewNote(report: ShownReport): string {
  const [state, ...reasons] = reviewTexts(report).map((text) => prose(text));
  if (state === undefined) return '';
  return `\n**${state}**\n\n${[...reasons, ...instructions(report)].map((text) => `- ${text}\n`).join('')}`;
}

function instructions(report: ShownReport): string[] {
  const request = report.approvalRequest;
  if (!request) return [];
  const digest = shortDigest(request.digest);
  const channels = previewChannels.filter((channel) => offersChannel(report, channel));
  const missing = missingApprovalsText(request);
  return [
    channelInstructions(channels, readIn('check', report).reader),
    `Approvers: ${prose(approversText(request))}`,
    ...(missing === undefined ? [] : [`Still needed: ${prose(missing)}`]),
    `Expires ${formatUtc(request.expiresAt)}. A push, another base branch, reopening or a re-run withdraws every decision`,
    `Plan ${code(digest)}, full digest ${code(request.digest)}`,
  ];
}
