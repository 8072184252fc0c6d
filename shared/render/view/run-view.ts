/** The one view of a run, which the terminal, comments, checks, Slack, notifications and the console all show. */

import { onlyDifference } from '../text/approval/review-text.ts';
import type { ReadReport } from '../text/shown-report.ts';
import { fallbackStep } from './fallback-step.ts';
import { requestSections } from './request-sections.ts';
import { contextSections, detailSections, resultSections } from './result-sections.ts';
import { forecastSections, isForecast, schemaSections } from './schema-sections.ts';
import { listSection, type Markup, type Section, stepsOf } from './section.ts';

const isImportant = ({ importance }: Section): boolean => importance === 'important';

/** The sections that have something to say, in the order in which they matter. */
export function viewOf(whole: ReadReport, markup: Markup): Section[] {
  const report = onlyDifference(whole);
  // The approvers of an earlier plan may not have seen the evidence for a line that is the same in this one.
  // mutation-point: view.whole-forecast
  const forecast = forecastSections(whole, markup);
  const sections = [
    ...contextSections(report, markup),
    ...(isForecast(report) ? forecast : []),
    ...requestSections(report, markup),
    ...resultSections(report, markup),
    ...(isForecast(report) ? [] : schemaSections(report, markup)),
    ...detailSections(report, markup),
  ];
  // The hints of a stored report of 0.3.0 or earlier spell their own steps.
  const step = report.next && fallbackStep(report, stepsOf(sections.filter(isImportant)));
  return sections
    .map((section) =>
      step && section.name === 'next' && section.kind === 'list'
        ? listSection(section, [...section.items, { text: '', advice: [step] }])
        : section,
    )
    .filter(({ kind, items }) => items.length > 0 || kind === 'request');
}
