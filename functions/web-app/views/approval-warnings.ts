/** The run's view as the console's lists of sentences, and what an approver should know besides. */

import { say } from '../../../shared/advice/sentences.ts';
import { bindingHolds, holdsOfRun, isShown } from '../../../shared/approvals/gate/holds-of-run.ts';
import { holdText } from '../../../shared/model/approval/hold.ts';
import type { NewMigrations } from '../../../shared/model/ledger/migration-record.ts';
import { modeOf } from '../../../shared/model/run/mode.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { stillNeeded } from '../../../shared/model/run/status/possible-approvers.ts';
import { blockingFreeze } from '../../../shared/render/text/approval/approval-text.ts';
import { liftTexts } from '../../../shared/render/text/approval/review-text.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { originTexts } from '../../../shared/render/text/run/promotion.ts';
import { rollbackAdvice } from '../../../shared/render/text/run/rollback-text.ts';
import type { ReadReport } from '../../../shared/render/text/shown-report.ts';
import { isToolLine } from '../../../shared/render/text/values-hint.ts';
import { isSchemaSection } from '../../../shared/render/view/schema-sections.ts';
import type { SectionName } from '../../../shared/render/view/section.ts';
import { countFrom, type Rows } from '../../../shared/render/view/shorten.ts';
import type { PlanWithRequests } from '../../../shared/store/approvals/find-plan.ts';
import { listedLines } from '../../../shared/text/quoted.ts';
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
  'release',
  'lifts',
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
    view
      .filter(({ section }) => section.importance === 'important' && !isSchemaSection(section))
      .filter(({ section: { name } }) => !objecting.has(name) && !laidOut.has(name)),
  );

/** What a rollback takes back and leaves, and where the commit has been. A page's heading names the release. */
export const contextOf = (report: ReadReport): string[] => [
  ...rollbackAdvice(report).map((advice) => say(report.reader, ...advice)),
  ...originTexts(report, plain),
];

/** What may be lost without a change that says so. */
export function unknownsOf(
  { document, shown }: PlanWithRequests,
  migrations: ReadonlyMap<string, NewMigrations>,
): string[] {
  const running = document.lines.filter(({ effects }) => effects.some(({ action }) => action === 'run'));
  const named = (lines: readonly { readonly id: string }[]): string =>
    listedLines(
      lines.map(({ id }) => id),
      maxNamedLines,
    );
  const forecasts = new Map(shown?.lines.map(({ id, forecast }) => [id, forecast]));
  /** Undefined if the line's migrations are not known. */
  function untried(id: string): number | undefined {
    const [forecast, added] = [forecasts.get(id), migrations.get(id)];
    if (!forecast) return added && added.files.length + added.omitted;
    return forecast.unrehearsed ? forecast.unrehearsed.total || undefined : 0;
  }
  const files = running.reduce((sum, { id }) => sum + (untried(id) ?? 0), 0);
  const hasEvidence = running.some(({ id }) => forecasts.get(id)?.evidence.length);
  const commands = running.filter((line) => !isToolLine(line) && untried(line.id) === undefined);
  const unplanned = running.filter(
    (line) => isToolLine(line) && line.effects.some(({ waitsFor }) => waitsFor.length > 0),
  );
  return [
    files > 0 &&
      `It runs ${count(files, 'migration')}${hasEvidence ? ' without a rehearsal' : ''}. Lockkeeper cannot tell whether ${files === 1 ? 'it deletes' : 'they delete'} data, and no rollback undoes a migration.`,
    commands.length > 0 &&
      `It runs the ${commands.length === 1 ? 'command' : 'commands'} of ${named(commands)}. Lockkeeper cannot tell what that changes or deletes.`,
    unplanned.length > 0 &&
      `The changes of ${named(unplanned)} are not planned yet, and will need an approval of their own.`,
  ].filter((text) => text !== false);
}

const maxNamedLines = 3;

/** What the next approval of an open request sets off. */
export function effectsOf(run: Run, report: ReadReport): string[] {
  const { approvalRequest: request, review, frozen } = report;
  if (!request || review || blockingFreeze(report)) return [];
  const needed = stillNeeded(request);
  const missing = needed.reduce((sum, group) => sum + group.missing, 0);
  const later = run.settings.promotion?.soak?.for ?? [];
  return [
    ...(frozen || missing < 1
      ? []
      : missing === 1 || !modeOf(report.reader).countsApprovals
        ? [`One ${request.approvedBy?.length ? 'more ' : ''}approval applies the changes at once.`]
        : [
            needed.length > 1
              ? 'Nothing is applied until the environment and every review rule have their approvals.'
              : `Nothing is applied until ${missing} more people have approved.`,
          ]),
    ...(report.lines.some(({ status }) => status === 'todo')
      ? ['The run then waits until somebody confirms its manual step.']
      : []),
    ...liftTexts(request),
    ...(later.length > 0 ? [`Once released here, the commit can be promoted to ${later.join(' and ')}.`] : []),
  ];
}
