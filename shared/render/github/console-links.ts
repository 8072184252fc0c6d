import type { CheckRun } from '../../ports/code-host.ts';
import { type ConsolePage, consolePage, type InConsole, pageLink } from '../text/console-page.ts';

/** Points **Details** at the page, and puts its link above the summary, where no long report can bury it. */
export const linkedCheck = (check: CheckRun, page: ConsolePage | undefined): CheckRun =>
  page ? { ...check, detailsUrl: page.url, summary: `${pageLink(page)}\n\n${check.summary}` } : check;

/** Ends a comment that has no link to the console yet with one: to the run, or else to the repository. */
export function linkedComment(body: string, at: InConsole, run?: string): string {
  const page = consolePage(at, run);
  return !page || body.includes(`](${consolePage(at)?.url}`)
    ? body
    : `${body.trimEnd()}\n\n<sub>${pageLink(page)}</sub>\n`;
}
