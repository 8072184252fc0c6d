/** What a run's migrations did or would do to a database, for a page. */

import type { ShownReport } from '../../../shared/render/text/shown-report.ts';
import { plainText } from '../../../shared/render/view/plain-view.ts';
import { forecastSections, isForecast, schemaSections } from '../../../shared/render/view/schema-sections.ts';
import type { SchemaView } from '../model/views.ts';
import type { Page } from './page.ts';

/** A page has room for every change. */
export function schemaView({ store }: Page, report: ShownReport): SchemaView {
  const whole = { ...report, listsAll: true, now: store.clock.now() };
  const sections = (isForecast(report) ? forecastSections : schemaSections)(whole, plainText);
  const groups = sections.flatMap((section) =>
    section.kind === 'list' && section.items.length > 0
      ? [{ name: section.name, title: section.title, texts: section.items.map(({ text }) => text) }]
      : [],
  );
  return {
    losses: groups.find(({ name }) => name === 'losses')?.texts ?? [],
    groups: groups.filter(({ name }) => name !== 'losses'),
  };
}
