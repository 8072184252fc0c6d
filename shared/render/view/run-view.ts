/** The one view of a run, which the terminal, comments, checks, Slack, notifications and the console all show. */

import { onlyDifference } from '../text/review-text.ts';
import type { ReadReport } from '../text/shown-report.ts';
import { requestSections } from './request-sections.ts';
import { contextSections, detailSections, resultSections } from './result-sections.ts';
import type { Markup, Section } from './section.ts';

/** The sections that have something to say, in the order in which they matter. */
export function viewOf(whole: ReadReport, markup: Markup): Section[] {
  const report = onlyDifference(whole);
  return [
    ...contextSections(report, markup),
    ...requestSections(report, markup),
    ...resultSections(report, markup),
    ...detailSections(report, markup),
  ].filter(({ items }) => items.length > 0);
}
