/** The console page that a message links to. Without a console there is none, and the message stays as it is. */
import { approvalLink, repositoryLink, runLink } from './console-link.ts';
import type { ShownReport } from './shown-report.ts';

export interface ConsolePage {
  readonly url: string;
  /** Plain text without Markdown or Slack syntax. */
  readonly label: string;
}

/** A repository in a console. A {@link ShownReport} is one. */
export interface InConsole {
  readonly consoleUrl?: string | undefined;
  readonly repository: { readonly id: string };
}

export const inConsole = (
  { consoleUrl }: Pick<InConsole, 'consoleUrl'>,
  { id }: InConsole['repository'],
): InConsole => ({ consoleUrl, repository: { id } });

/** The run's page, opened at a line if one is given. A message without a run gets the repository's page. */
export function consolePage(at: InConsole | undefined, run?: string, line?: string): ConsolePage | undefined {
  if (at?.consoleUrl === undefined) return undefined;
  const { consoleUrl, repository } = at;
  if (run === undefined) return { url: repositoryLink(consoleUrl, repository.id), label: 'Open the console' };
  const label = line === undefined ? 'Open the run in the console' : 'Open the line in the console';
  return { url: runLink(consoleUrl, repository.id, run, line?.toWellFormed()), label };
}

/** @param channels those that may decide. The console does only if it is listed. */
export function approvalPage(
  at: InConsole | undefined,
  digest: string,
  channels: readonly string[] = [],
): ConsolePage | undefined {
  if (at?.consoleUrl === undefined) return undefined;
  const label = channels.includes('console') ? 'Review and approve in the console' : 'Review the plan in the console';
  return { url: approvalLink(at.consoleUrl, at.repository.id, digest), label };
}

/** The page of a report's open approval request, which shows approvers the complete diff. */
export function requestPage(report: ShownReport): ConsolePage | undefined {
  const request = report.status === 'awaiting' || report.review ? report.approvalRequest : undefined;
  return request && approvalPage(report, request.digest, request.channels);
}

/** The one link of an open request's comment and card. */
export const planUrl = (report: ShownReport): string | undefined => requestPage(report)?.url ?? report.checkUrl;

/** Where the console has the values and resources that a report leaves out. */
export const diffPage = (report: ShownReport): ConsolePage | undefined =>
  requestPage(report) ?? consolePage(report, report.run);

export const dashboardPage = (url: string | undefined): ConsolePage | undefined =>
  url === undefined ? undefined : { url, label: 'Open the dashboard' };

/** Links Markdown text to the page, if there is one. */
export const linked = (text: string, page: ConsolePage | undefined): string =>
  page ? `[${text}](${page.url.replaceAll('(', '%28').replaceAll(')', '%29')})` : text;

/** The page's Markdown link after `lead`. Empty without a page. */
export const pageLink = (page: ConsolePage | undefined, lead = ''): string =>
  page ? `${lead}${linked(page.label, page)}` : '';
