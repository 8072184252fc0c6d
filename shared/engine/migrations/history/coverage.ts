/** Finds which pending migrations another database has run, and in which of its runs. Pure. */

import { countLosses, type SchemaDifference } from '../../../model/schema/difference.ts';
import { filesIn, type LoggedRun, placeOf, type SchemaLog } from '../../../model/schema/log.ts';
import { isDefinite, loggedAs, type RecordedMigration } from '../model/record.ts';

/** The database that is about to be migrated. */
interface Target<File extends RecordedMigration = RecordedMigration> {
  readonly pending: readonly File[];
  /** What it had run before this release was first tried, as {@link loggedAs} gives each file. */
  readonly had: ReadonlySet<string>;
}

/**
 * Why a log does not cover a file. `mixed`: a migration that the target has had ran along with it, so a column that one
 * adds and the other drops is in neither snapshot.
 */
export type Gap =
  { readonly is: 'absent' | 'edited' | 'incomplete' | 'mixed' } | { readonly is: 'unread'; readonly why: string };

export interface CoveringRun<File> {
  readonly entry: LoggedRun;
  readonly difference: SchemaDifference;
  /** The pending files that it completed, and those that it only tried. */
  readonly files: readonly File[];
  readonly begun: readonly File[];
  /** How many of its migrations are not pending. */
  readonly others: number;
}

export interface Coverage<File> {
  readonly runs: readonly CoveringRun<File>[];
  readonly gaps: ReadonlyMap<File, Gap>;
  /** Recent runs that lost data with migrations that the target will not get. A later `DROP … IF EXISTS` shows nothing there. */
  readonly strays: readonly SchemaDifference[];
}

export function findCoverage<File extends RecordedMigration>(log: SchemaLog, target: Target<File>): Coverage<File> {
  const databases = byDatabase(log).map(attemptsByPlace);
  const isMixed = ({ ran, tried }: LoggedRun): boolean => [...ran, ...tried].some((file) => target.had.has(file));
  const mixed = new Set(log.filter(isMixed));
  const gaps = target.pending.flatMap((file): [File, Gap][] => {
    const found = databases.map((attempts) => gapIn(attempts.get(placeOf(loggedAs(file))) ?? [], file, mixed));
    if (found.includes(undefined)) return isEditedHelper(file, log, target) ? [[file, { is: 'edited' }]] : [];
    return [[file, found.findLast((gap) => gap?.is !== 'absent') ?? { is: 'absent' }]];
  });
  const runs = coveringRuns(log, target);
  return { runs, gaps: new Map(gaps), strays: findStrays(log, runs, target) };
}

function byDatabase(log: SchemaLog): SchemaLog[] {
  const starts = [...log.keys()].filter((at) => at === 0 || log[at]?.isFirst);
  return starts.map((start, at) => log.slice(start, starts[at + 1]));
}

function attemptsByPlace(log: SchemaLog): ReadonlyMap<string, SchemaLog> {
  const attempts = new Map<string, SchemaLog>();
  for (const entry of log)
    for (const place of filesIn(entry).map(placeOf)) attempts.set(place, [...(attempts.get(place) ?? []), entry]);
  return attempts;
}

/** @param attempts those on one database that had a file with this path. */
function gapIn(attempts: SchemaLog, file: RecordedMigration, mixed: ReadonlySet<LoggedRun>): Gap | undefined {
  if (attempts.length === 0) return { is: 'absent' };
  const logged = loggedAs(file);
  const end = attempts.findIndex(
    ({ ran, helpers }) => ran.includes(logged) || (!isDefinite(file) && helpers.includes(logged)),
  );
  const hasRunOther = (): boolean => attempts.some(({ ran }) => ran.map(placeOf).includes(placeOf(logged)));
  if (end < 0) return { is: hasRunOther() ? 'edited' : 'incomplete' };
  const hasTried = ({ tried }: LoggedRun): boolean => tried.map(placeOf).includes(placeOf(logged));
  const parts = attempts.filter((entry, at) => at === end || (at < end && hasTried(entry)));
  const [why] = parts.flatMap(({ schema }) => (schema.is === 'unread' ? schema.why : []));
  // mutation-point: forecast.unread
  if (why !== undefined) return { is: 'unread', why };
  // mutation-point: forecast.mixed
  return parts.some((entry) => mixed.has(entry)) ? { is: 'mixed' } : undefined;
}

/** Whether a pending migration ran with an earlier text of this file, which it may load. */
function isEditedHelper(file: RecordedMigration, log: SchemaLog, { pending, had }: Target): boolean {
  if (isDefinite(file)) return false;
  const logged = loggedAs(file);
  const at = log.findLastIndex(({ helpers }) => helpers.includes(logged));
  const before = log.slice(0, Math.max(at, 0));
  const texts = [...had, ...before.flatMap(({ helpers }) => helpers)];
  if (!texts.some((other) => other !== logged && placeOf(other) === placeOf(logged))) return false;
  const [ranBefore, ranWith] = [new Set(before.flatMap(({ ran }) => ran)), new Set(log[at]?.ran)];
  return pending.map(loggedAs).some((other) => ranBefore.has(other) && !ranWith.has(other));
}

/** A run that repeats files, as on a new database, adds to the first one and never replaces it. */
function coveringRuns<File extends RecordedMigration>(log: SchemaLog, { pending }: Target<File>): CoveringRun<File>[] {
  const byText = new Map(pending.map((file) => [loggedAs(file), file]));
  const byPlace = new Map([...byText].map(([logged, file]) => [placeOf(logged), file]));
  const shown = new Set<File>();
  return log.flatMap((entry): CoveringRun<File> | [] => {
    const { schema: difference, ran, tried, helpers } = entry;
    const files = [...ran, ...helpers].flatMap((file) => byText.get(file) ?? []);
    const begun = tried.flatMap((file) => byPlace.get(placeOf(file)) ?? []);
    if (difference.is === 'unread' || files.length + begun.length === 0) return [];
    const isNews = files.some((file) => !shown.has(file)) || (begun.length > 0 && difference.changes.length > 0);
    if (!isNews && countLosses(difference) === 0) return [];
    const others = ran.filter((file) => !byText.has(file)).length + tried.length - begun.length;
    if (others === 0) for (const file of files) shown.add(file);
    return { entry, difference, files, begun, others };
  });
}

function findStrays(log: SchemaLog, runs: readonly CoveringRun<unknown>[], { had }: Target): SchemaDifference[] {
  const last = runs.at(-1)?.entry;
  const before = last ? log.slice(0, log.indexOf(last)) : [];
  const since = before.findLastIndex(({ ran, tried }) => [...ran, ...tried].some((file) => had.has(file)));
  return before
    .slice(since + 1)
    .filter((entry) => !runs.some((run) => run.entry === entry))
    .flatMap(({ schema }) => (schema.is === 'read' && countLosses(schema) > 0 ? schema : []));
}
