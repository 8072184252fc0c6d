/** Where users hear about scans: in the environment's Slack channel or, without one, on the dashboard issue. */
import type { Run } from '../../model/run/run.ts';
import type { ChatMessage } from '../../ports/chat.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Comment } from '../../render/github/comment.ts';
import { context } from '../../render/slack/block-kit.ts';
import { slackPageLink } from '../../render/slack/console-links.ts';
import { consolePage, dashboardPage, inConsole } from '../../render/text/console-page.ts';
import type { Ports } from '../../runtime/ports.ts';
import { issueItemOf } from '../../store/dashboard/issue-item.ts';
import { blockIdOf, postOnce } from '../../store/runs/post-once.ts';
import { issueKey } from '../../table/keys.ts';
import { postComment } from '../publish/outbox/outbox-comment.ts';
import { tryPublish } from '../publish/outbox/published.ts';

export interface DashboardIssue {
  readonly number: number;
  /** Absent while the issue is not kept up to date. */
  readonly url?: string;
}

export async function findDashboardIssue(
  { table, codeHost }: Pick<Ports, 'table' | 'codeHost'>,
  repository: Repository,
): Promise<DashboardIssue | undefined> {
  if (!codeHost.channels) return undefined;
  const { number, off, problem } = issueItemOf(await table.get(issueKey(repository.id))) ?? {};
  if (number === undefined) return undefined;
  return off || problem
    ? { number }
    : { number, url: `${codeHost.channels.repositoryUrl(repository)}/issues/${number}` };
}

export interface ScanMessage {
  /** With `purpose`, identifies the message, so that it is posted once. */
  readonly id: string;
  readonly purpose: string;
  readonly scan: Pick<Run, 'id' | 'round' | 'repository'>;
  /** The scan's run, unless none could be started. */
  readonly run: string | undefined;
  readonly channel: string | undefined;
  readonly issue: DashboardIssue | undefined;
  slack(blockId: string): ChatMessage;
  comment(): Comment;
}

/** Returns false if Slack refused the message, and undefined if there is no Slack channel and no dashboard issue. */
export async function postScanMessage(ports: Ports, message: ScanMessage): Promise<boolean | undefined> {
  const { id, purpose, scan, run, channel, issue } = message;
  const { chat } = ports;
  if (chat && channel !== undefined) {
    const pages = [dashboardPage(issue?.url), consolePage(inConsole(ports, scan.repository), run)];
    const links = pages.flatMap((page) => (page ? slackPageLink(page) : []));
    const { text, blocks = [] } = message.slack(blockIdOf({ id }, purpose));
    const linked = { text, blocks: links.length > 0 ? [...blocks, context(...links)] : blocks };
    return tryPublish(ports, scan, async () => void (await postOnce(ports, chat, { id }, purpose, channel, linked)));
  }
  if (!issue) return undefined;
  await postComment(ports, scan.repository, issue.number, message.comment(), run);
  return true;
}
