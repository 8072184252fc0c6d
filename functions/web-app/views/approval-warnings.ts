/** The run's view as the console's lists of sentences. */

import { bindingHolds, holdsOfRun, isShown } from '../../../shared/approvals/gate/holds-of-run.ts';
import { holdText } from '../../../shared/model/approval/hold.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { SectionName } from '../../../shared/render/view/section.ts';
import { countFrom, type Rows } from '../../../shared/render/view/shorten.ts';
import type { View } from '../../queries/reader.ts';

const maxRows = 20;

/** A section with a title is one sentence, and any other one sentence for each item. */
export const sentencesOfView = (view: readonly Rows[]): string[] =>
  view.flatMap(({ section, rows }) => {
    const shown = rows.slice(0, maxRows);
    const more = rows.length > maxRows ? [`And ${countFrom(section, maxRows)} more.`] : [];
    const isNames = section.name === 'done' || section.name === 'orphans';
    if (isNames) return [[`${section.title}: ${shown.join(', ')}.`, ...more].join(' ')];
    const label = section.name === 'overwrites' || section.kind === 'problems' ? undefined : section.title;
    return [...shown.map((row) => (label === undefined ? row : `${label}: ${row}`)), ...more];
  });

/** These speak against approving, so the confirmation repeats them. */
const objecting: ReadonlySet<SectionName> = new Set(['overwrites', 'objections', 'promotion']);

/** The approval page has a place of its own for each of these. */
const laidOut: ReadonlySet<SectionName> = new Set([
  'lines',
  'deletes',
  'replaces',
  'request',
  'commits',
  'rules',
  'notes',
  'manual',
  'stops',
  'changed-values',
  'decisions',
]);

/** What speaks against approving an open request, as of now. */
export async function objectionsTo({ store }: View, run: Run, view: readonly Rows[]): Promise<string[]> {
  const newer = bindingHolds(run, await holdsOfRun(store.table, run)).filter((hold) => !isShown(run, hold));
  return [
    ...sentencesOfView(view.filter(({ section }) => objecting.has(section.name))),
    ...newer.map((hold) => `${holdText(hold)} This request is older, so Lockkeeper will ask again.`),
  ];
}

/** The important sections that are neither objections nor shown elsewhere on the page. */
export const warningsOf = (view: readonly Rows[]): string[] =>
  sentencesOfView(
    view.filter(
      ({ section: { name, importance } }) => importance === 'important' && !objecting.has(name) && !laidOut.has(name),
    ),
  );
