/** The header and footer shared by all Slack cards. */

import type { RunReport } from '../../model/run/report.ts';
import { shortDigest } from '../text/approval/approval-text.ts';
import { consolePage } from '../text/console-page.ts';
import type { ShownReport } from '../text/shown-report.ts';
import { slackPageLink } from './console-links.ts';
import { code, link, mrkdwn } from './mrkdwn.ts';

/** Card data that is not in the report. */
export interface CardContext {
  /** The block id used to find the message again. */
  readonly id: string;
  /** GitHub login of the user who started the run. */
  readonly asker?: string;
  readonly checkUrl?: string;
  /** Base URL for commit and pull request links. */
  readonly repositoryUrl?: string;
}

export const nameOf = ({ repository, plan }: RunReport): string =>
  `${repository.owner}/${repository.name}${plan.name === 'main' ? '' : `, plan ${plan.name}`}`;

/** The repository, pull request, commit and requester, with links. */
export function sourceLine(report: RunReport, { asker, repositoryUrl }: CardContext): string {
  const { pullRequest, commit } = report;
  const at = (path: string, text: string) =>
    repositoryUrl === undefined ? text : link(`${repositoryUrl}/${path}`, text);
  const pull = pullRequest === undefined ? '' : `, ${at(`pull/${pullRequest}`, `pull request #${pullRequest}`)}`;
  const of = repositoryUrl === undefined ? code(commit.slice(0, 7)) : at(`commit/${commit}`, commit.slice(0, 7));
  return `${mrkdwn(nameOf(report), 200)}${pull}, commit ${of}${asker === undefined ? '' : `, requested by ${mrkdwn(asker, 60)}`}`;
}

/** Shows the short digest and run id, which all commands accept. */
export function footer(report: ShownReport, { checkUrl }: CardContext): string {
  const plan = report.approvalRequest ? `Plan ${code(shortDigest(report.approvalRequest.digest))} · ` : '';
  return `${plan}run ${code(report.run.slice(0, 12))}${checkUrl === undefined ? '' : ` · ${link(checkUrl, 'check run')}`}${slackPageLink(consolePage(report, report.run), ' · ')}`;
}

/** The notification text. Slack parses mrkdwn there too, so it is escaped. */
export const fallback = (text: string): string => mrkdwn(text, 600);
