/** The notice that scans keep failing, for the dashboard, Slack and the policy's receivers. */

import type { Channel, Reader } from '../advice/reader.ts';
import { hintOf } from '../advice/sentences.ts';
import type { Problem } from '../errors/error.ts';
import type { FailureStreak } from '../model/scan/failure-streak.ts';
import type { ChatMessage } from '../ports/chat.ts';
import type { Repository } from '../ports/code-host.ts';
import type { Comment } from './github/comment.ts';
import { type Notice, noticeLimits } from './notice.ts';
import { context, section, sections } from './slack/block-kit.ts';
import { message as slackMessage } from './slack/mrkdwn.ts';
import { dashboardPage, pageLink } from './text/console-page.ts';
import { message, plain } from './text/escape.ts';
import { count, formatUtc, sentence } from './text/labels.ts';

export interface ScanFailureNotice {
  readonly id: string;
  readonly repository: Repository;
  readonly environment: string;
  readonly plan: string | undefined;
  /** The problems must be masked. */
  readonly failures: readonly (FailureStreak & { readonly problem: Problem })[];
  /** Each format sets the channel. */
  readonly reader: Reader;
  readonly dashboardUrl: string | undefined;
}

const maxFailures = 3;
const maxRowLength = 700;

const headline = ({ environment, plan = 'main' }: ScanFailureNotice): string =>
  `Drift scans are failing in \`${environment}\`${plan === 'main' ? '' : ` (plan \`${plan}\`)`}`;

const consequence = 'Drift there can go unnoticed. This notice is not repeated until a scan has succeeded.';

/** For each failure, what failed, why, and the next step. Plain text, with code in backticks. */
function rowsOf({ failures, reader }: ScanFailureNotice, channel: Channel): string[][] {
  const causes = failures.filter(({ problem }) => problem.code !== 'DEPENDENCY_BLOCKED');
  const rows = (causes.length > 0 ? causes : failures).slice(0, maxFailures).map(({ line, times, since, problem }) => {
    const how = times === 1 ? 'failed' : `failed ${times} times in a row since ${formatUtc(since)}`;
    return [
      `${line === undefined ? 'The scan' : `Line \`${line}\``} ${how}.`,
      `\`${problem.code}\`: ${sentence(problem.message)}`,
      `Next: ${hintOf(problem, { ...reader, channel, line })}`,
    ];
  });
  const more = failures.length - rows.length;
  return more > 0 ? [...rows, [`${count(more, 'other line')} could not be scanned either.`]] : rows;
}

const escapedRows = (
  notice: ScanFailureNotice,
  channel: Channel,
  escaped: (text: string, longest: number) => string,
): string[] => rowsOf(notice, channel).map((parts) => parts.map((part) => escaped(part, maxRowLength)).join(' '));

export function renderScanFailure(notice: ScanFailureNotice): Comment {
  const marker = `<!-- lockkeeper failing scans: ${notice.id} -->`;
  const rows = escapedRows(notice, 'dashboard', message).map((row) => `- ${row}`);
  const foot = `<sub>${consequence}${pageLink(dashboardPage(notice.dashboardUrl), ' ')}</sub>`;
  return { marker, body: `${marker}\n⚠️ ${message(headline(notice))}.\n\n${rows.join('\n')}\n\n${foot}\n` };
}

/** @param id the block id used to find the message again. */
export function slackScanFailure(id: string, notice: ScanFailureNotice): ChatMessage {
  const { owner, name } = notice.repository;
  const head = `⚠️ ${slackMessage(`${headline(notice)} of \`${owner}/${name}\``)}`;
  const rows = escapedRows(notice, 'slack', slackMessage).map((row) => `• ${row}`);
  return { text: head, blocks: [section(head, id), ...sections(rows), context(consequence)] };
}

export const scanFailureSummary = (notice: ScanFailureNotice): Notice => ({
  title: plain(`⚠️ ${notice.repository.owner}/${notice.repository.name}: ${notice.environment}`, noticeLimits.title),
  rows: [headline(notice), ...rowsOf(notice, 'notification').flat()].map((row) => plain(row, noticeLimits.row)),
  footer: consequence,
});
