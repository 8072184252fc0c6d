/** What a run's migrations did to a database, and what the pending ones did elsewhere. Losses have the first section. */

import type { LineReport } from '../../model/run/report.ts';
import {
  countLosses,
  isLoss,
  type SchemaChange,
  type SchemaDifference,
  type SchemaRecord,
} from '../../model/schema/difference.ts';
import type { MigrationList, SchemaEvidence, SchemaForecast, Unrehearsed } from '../../model/schema/forecast.ts';
import { count, sentence } from '../text/labels.ts';
import { ageText, durationText, nameText, schemaChangeText, type Wording } from '../text/schema-text.ts';
import type { ShownReport } from '../text/shown-report.ts';
import { type Item, listSection, type Markup, type Section, type SectionName } from './section.ts';

const importance = 'important';

/** How many harmless changes of one run, and how many files, are named unless the report lists all. */
const [maxOthers, maxFiles] = [6, 10];

/** One run of a line's command, here or elsewhere. */
interface Source {
  readonly difference: SchemaDifference;
  readonly wording: Wording;
  /** Tells its changes from those of the other sources. */
  readonly labels: readonly string[];
  readonly remark?: (loss: SchemaChange) => string | undefined;
}

const suffix = (labels: readonly string[]): string => (labels.length === 0 ? '' : ` (${labels.join(', ')})`);

const lineLabels = ({ id }: LineReport, lines: readonly LineReport[]): string[] =>
  lines.length > 1 ? [`line ${nameText(id)}`] : [];

const changeText = (change: SchemaChange, { wording, labels }: Source): string =>
  `${schemaChangeText(change, wording)}${suffix(labels)}`;

/** A loss with a remark comes first, so that no shortened list hides it. */
function lossItems(sources: readonly Source[], { message }: Markup, older = 0): Item[] {
  const listed = sources
    .flatMap((source) =>
      source.difference.changes.filter(isLoss).map((loss) => ({ loss, source, remark: source.remark?.(loss) })),
    )
    .toSorted((one, other) => Number(other.remark !== undefined) - Number(one.remark !== undefined))
    .map(({ loss, source, remark }) => ({ text: message([changeText(loss, source), remark ?? []].flat().join('. ')) }));
  const omitted = sources.reduce((sum, { difference }) => sum + (difference.omitted?.losses ?? 0), older);
  const text = `${count(omitted, 'more loss', 'more losses')} of a table’s or a column’s data, not listed by name`;
  return omitted > 0 ? [...listed, { text, count: omitted }] : listed;
}

const rewriteItems = (sources: readonly Source[], { message }: Markup): string[] =>
  sources.flatMap((source) =>
    source.difference.changes.filter(({ is }) => is === 'rewritten').map((one) => message(changeText(one, source))),
  );

const lossHeading = { name: 'losses', importance, noun: 'data loss', glyph: '💥', title: 'Data loss' } as const;
const rewriteHeading = { name: 'rewrites', noun: 'rewritten table', glyph: '🔒', title: 'Rewrites' } as const;
const migrationsHeading = { name: 'migrations', noun: 'note on migrations', title: 'Migrations' } as const;

/** A run's own item: `lead`, which is escaped, and the changes that have no section. A report that lists all has an item for each. */
function sourceItems(
  lead: string,
  { difference, wording }: Source,
  report: ShownReport,
  { message }: Markup,
): string[] {
  const { changes, omitted = { changes: 0, losses: 0 } } = difference;
  if (changes.length + omitted.changes === 0) return [`${lead} No schema change. Deleted or updated rows do not show.`];
  const others = changes.filter((change) => !isLoss(change) && change.is !== 'rewritten');
  const named = (report.listsAll ? others : others.slice(0, maxOthers)).map((change) =>
    message(schemaChangeText(change, wording)),
  );
  const more = others.length - named.length + omitted.changes - omitted.losses;
  const rest = more > 0 ? [`${count(more, 'other change')}, not listed`] : [];
  if (named.length === 0) return [[lead, ...rest.map(sentence)].join(' ')];
  const it = others.length < changes.length ? 'It also' : 'It';
  const clauses = [...named, ...rest];
  return named.length > maxOthers ? [lead, ...clauses] : [`${lead} ${it} ${clauses.join('; ')}.`];
}

/** For those who decide on a plan. */
export function forecastSections(report: ShownReport, markup: Markup): Section[] {
  const { message } = markup;
  const lines = report.lines.filter(({ forecast }) => forecast);
  const tried = lines.flatMap((line) =>
    (line.forecast?.evidence ?? []).map((evidence) => ({
      evidence,
      ...forecastSource(evidence, lineLabels(line, lines)),
    })),
  );
  const gaps = lines.flatMap((line) =>
    line.forecast?.unrehearsed ? [{ ...line.forecast.unrehearsed, labels: lineLabels(line, lines) }] : [],
  );
  const warnings = tried.flatMap(({ evidence: { source, warnings = [] }, labels }) =>
    warnings.map((text) => message(`Warning ${placeText(source, report)}${suffix(labels)}: ${sentence(text)}`)),
  );
  // A team that has set up neither a rehearsal nor an upstream is not warned of that at each release.
  const isUnexpected = gaps.some(({ why, comesLater }) => why !== undefined && !comesLater);
  return [
    listSection(lossHeading, lossItems(tried, markup)),
    listSection({ ...rewriteHeading, importance }, rewriteItems(tried, markup)),
    listSection(
      { ...migrationsHeading, importance },
      tried.flatMap((one) => sourceItems(evidenceText(one.evidence, one.labels, report, markup), one, report, markup)),
    ),
    listSection({ name: 'migration-warnings', importance, noun: 'warning on migrations', glyph: '⚠️' }, [
      ...new Set(warnings),
    ]),
    listSection(
      { name: 'unrehearsed', importance, noun: 'migration not rehearsed', ...(isUnexpected && { glyph: '⚠️' }) },
      gaps.map((gap) => ({ text: unrehearsedText(gap, gap.labels, report, markup), count: Math.max(1, gap.total) })),
    ),
  ];
}

const forecastSource = ({ source, difference, others }: SchemaEvidence, labels: readonly string[]): Source => ({
  difference,
  labels,
  wording: { rowsOf: source.is === 'upstream' ? source.environment : undefined },
  remark: () => (others ? 'It may come from a migration that is not in this release.' : undefined),
});

const placeText = (source: SchemaEvidence['source'], { environment }: ShownReport): string =>
  source.is === 'rehearsal' ? `on a copy of ${nameText(environment)}` : `in ${nameText(source.environment)}`;

function evidenceText(
  evidence: SchemaEvidence,
  labels: readonly string[],
  report: ShownReport,
  markup: Markup,
): string {
  const { source, at, migrations, difference, others = 0, failed } = evidence;
  const { message, time } = markup;
  const verb = failed ? 'Failed' : source.is === 'rehearsal' ? 'Rehearsed' : 'Ran';
  const [place, took] = [placeText(source, report), durationText(difference.durationMs)];
  const rows = source.is === 'upstream' ? ', with its own rows' : '';
  const files = migrations.total === 0 ? 'the command' : filesText(migrations, report, markup);
  return [
    `${message(`${verb} ${place}${rows}${suffix(labels)}`)}, ${time(at)}${ageSuffix(at, report)}: ${files} took ${took}.`,
    failed && 'Its changes stayed.',
    others > 0 && `That includes ${count(others, 'migration')} outside this release.`,
  ]
    .filter(Boolean)
    .join(' ');
}

/** A message may be read days later, so without a clock the age is that at the time of planning. */
function ageSuffix(at: string, { now, finishedAt, kind, status }: ShownReport): string {
  const age = ageText((now ?? Date.parse(finishedAt)) - Date.parse(at));
  if (now !== undefined) return ` (${age === undefined ? 'just now' : `${age} ago`})`;
  return age !== undefined && (kind === 'plan' || status === 'awaiting') ? ` (${age} before this plan)` : '';
}

function filesText({ paths, total }: MigrationList, { filesUrl, listsAll }: ShownReport, markup: Markup): string {
  const named = (listsAll ? paths : paths.slice(0, maxFiles)).map((path) =>
    filesUrl === undefined ? markup.message(nameText(path)) : markup.link(path, fileUrl(filesUrl, path)),
  );
  if (named.length === 0) return count(total, 'migration');
  return `${named.join(', ')}${total > named.length ? ` and ${total - named.length} more` : ''}`;
}

export const fileUrl = (filesUrl: string, path: string): string =>
  `${filesUrl}/${path.toWellFormed().split('/').map(encodeURIComponent).join('/')}`;

function unrehearsedText(gap: Unrehearsed, labels: readonly string[], report: ShownReport, markup: Markup): string {
  const { why, comesLater, total } = gap;
  const because = why === undefined || comesLater ? '' : `, because ${why}`;
  const lead = markup.message(`Not rehearsed${comesLater ? ' yet' : ''}${suffix(labels)}${because}`);
  const later = comesLater ? ` The release finds out what ${total === 1 ? 'it does' : 'they do'} before it asks.` : '';
  return `${lead}${total === 0 ? '' : `: ${filesText(gap, report, markup)}`}.${later}`;
}

/** What the run and, in a preview, earlier pushes did to the database. */
export function schemaSections(report: ShownReport, markup: Markup): Section[] {
  const lines = report.lines.filter(({ schema, earlierSchemas }) => schema ?? earlierSchemas);
  const runs = lines.flatMap((line) => runsOf(line, lineLabels(line, lines), report));
  const sources = runs.flatMap(({ source }) => source ?? []);
  const older = lines.flatMap(({ earlierSchemas }) => earlierSchemas?.omitted ?? []);
  const olderLosses = older.reduce((sum, { losses }) => sum + losses, 0);
  return [
    listSection(lossHeading, lossItems(sources, markup, olderLosses)),
    listSection({ ...rewriteHeading, importance: 'normal' }, rewriteItems(sources, markup)),
    listSection({ ...migrationsHeading, importance: 'normal' }, [
      ...runs.flatMap(({ text, source }) =>
        source ? sourceItems(markup.message(text), source, report, markup) : markup.message(text),
      ),
      ...older.map(({ runs: n }) => `${count(n, 'older run')}, not listed.`),
    ]),
    listSection(
      { name: 'expected', importance: 'normal', noun: 'note on what was expected', title: 'The plan expected' },
      report.listsAll
        ? forecastSections(report, markup).flatMap((section) => (section.kind === 'list' ? section.items : []))
        : [],
    ),
  ];
}

interface ShownRun {
  readonly text: string;
  /** Absent if its changes are unknown, or no longer in effect. */
  readonly source?: Source;
}

/** Newest first. */
function runsOf(line: LineReport, labels: readonly string[], report: ShownReport): ShownRun[] {
  const { id, schema, forecast, earlierSchemas, databaseDeleted, status } = line;
  const subject = `Line ${nameText(id)}`;
  const earlier = (earlierSchemas?.runs ?? []).toReversed().map((run) => {
    const commit = `commit ${nameText(run.commit.slice(0, 7))}`;
    return shownRun(`Earlier, for ${commit}, line ${nameText(id)}`, 'took', run.schema, [...labels, commit]);
  });
  if (!schema) return earlier;
  const own = shownRun(subject, status === 'failed' ? 'failed after' : 'took', schema, labels);
  if (databaseDeleted) return [{ text: `${subject} ran on a database that was deleted again, so it left no change.` }];
  const wasAsked = Boolean(report.decisions?.length);
  const isUnforeseen = forecast ? unforeseenIn(forecast) : () => wasAsked;
  const shower = wasAsked ? 'The approval request' : 'The plan';
  const remark = (loss: SchemaChange): string | undefined =>
    isUnforeseen(loss) ? `${shower} did not show this loss.` : undefined;
  return [{ ...own, ...(own.source && { source: { ...own.source, remark } }) }, ...earlier];
}

const shownRun = (subject: string, verb: string, schema: SchemaRecord, labels: readonly string[]): ShownRun =>
  schema.is === 'unread'
    ? { text: `${subject} ran, but its schema changes are unknown, because ${schema.why}.` }
    : {
        text: `${subject} ${verb} ${durationText(schema.durationMs)}.`,
        source: { difference: schema, wording: { tense: 'past' }, labels },
      };

/** Only a forecast that covers every migration and names every loss can have missed one. */
function unforeseenIn(forecast: SchemaForecast): (loss: SchemaChange) => boolean {
  const differences = forecast.evidence.map(({ difference }) => difference);
  const foreseen = differences.flatMap(({ changes }) => changes.filter(isLoss));
  const total = differences.reduce((sum, difference) => sum + countLosses(difference), 0);
  if (forecast.unrehearsed || total > foreseen.length) return () => false;
  return ({ kind, name }) => !foreseen.some((loss) => loss.kind === kind && loss.name === name);
}

const names: ReadonlySet<SectionName> = new Set([
  'losses',
  'rewrites',
  'migrations',
  'migration-warnings',
  'unrehearsed',
  'expected',
]);

export const isSchemaSection = ({ name }: Pick<Section, 'name'>): boolean => names.has(name);

/** Until its lines have results, a run has only their forecasts. */
export const isForecast = ({ kind, status, started }: ShownReport): boolean =>
  kind === 'plan' || status === 'awaiting' || started === true;
