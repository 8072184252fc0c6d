/** Prepares what a plan says about a line's pending migrations: what they did upstream, and which of them nobody has seen run. */

import {
  type Coverage,
  type CoveringRun,
  findCoverage,
  type Gap,
} from '../../../engine/migrations/history/coverage.ts';
import { findPackageRuns, type PackageChange } from '../../../engine/migrations/history/packages.ts';
import { fileOf, type Migration } from '../../../engine/migrations/model/migration.ts';
import { hasRun, isImported, loggedAs, type RecordedMigration } from '../../../engine/migrations/model/record.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { leadingItems } from '../../../json/leading-items.ts';
import type { Policy } from '../../../model/config/policy.ts';
import type { HistoryCheck } from '../../../model/ledger/migration-record.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import type { Run } from '../../../model/run/run.ts';
import { countLosses, isLoss, type SchemaDifference } from '../../../model/schema/difference.ts';
import {
  type MigrationList,
  type PendingMigrations,
  type SchemaEvidence,
  type SchemaForecast,
  withoutEvidence,
} from '../../../model/schema/forecast.ts';
import type { SchemaLog } from '../../../model/schema/log.ts';
import { environmentPolicy } from '../../../policy/policy.ts';
import { hasLossRule } from '../../../policy/rules-of.ts';
import type { PhaseLine } from '../../../store/runs/phase.ts';
import { foreignText, listed } from '../../../text/quoted.ts';
import type { Context } from './judge-line.ts';
import type { UpstreamLogs, Upstreams } from './upstream-logs.ts';

export type ForecastContext = Pick<Context, 'ports' | 'run' | 'loaded'> & { readonly upstreams: Upstreams };

interface PlannedMigrations {
  readonly id: string;
  readonly current: readonly Migration[];
  /** Those that the line's last database has yet to run. */
  readonly pending: readonly Migration[];
  /** The line's record of that database, and its own log. */
  readonly recorded: readonly RecordedMigration[];
  readonly log: SchemaLog;
  readonly packages: PackageChange | undefined;
}

/** The line's item holds two forecasts in its spec, and one in its result. */
const [maxPaths, maxEvidenceBytes] = [20, 24 * 1024];

const newPackages = 'installed packages may bring new migrations of their own';

export async function forecastLine(
  context: ForecastContext,
  line: PlannedMigrations,
): Promise<NonNullable<HistoryCheck['pending']>> {
  const { id, current, pending } = line;
  const folders = new Set(current.filter((file) => !isImported(file)).map(({ folder }) => folder));
  const upstream = await context.upstreams.logsFor(folders);
  const comesLater = await getsEvidenceLater(context);
  function forecastOf(
    files: readonly Migration[],
    had: ReadonlySet<string>,
    packages?: PackageChange,
  ): PendingMigrations | undefined {
    if (files.length === 0 && !packages) return undefined;
    const migrations = listOf(context, files);
    const { evidence, unrehearsed } = upstream
      ? fromUpstream(context, upstream, { id, folders, pending: files, had, packages })
      : withoutEvidence(migrations, files.length === 0 ? newPackages : undefined);
    const rest = unrehearsed && { unrehearsed: { ...unrehearsed, ...(comesLater && { comesLater }) } };
    return { migrations, forecast: { evidence, ...rest } };
  }
  return definedFields({
    onSameDatabase: forecastOf(pending, alreadyHad(line), line.packages),
    onNewDatabase: forecastOf(current, new Set()),
  });
}

/** Without either opt-in, a plan's digest and the decisions that carry over to it do not depend on its forecast. */
export function withBoundRisks(
  policy: Policy,
  { environment }: Run,
  lines: readonly PhaseLine[],
): readonly PhaseLine[] {
  if (!environmentPolicy(policy, environment).commands?.rehearse && !hasLossRule(policy, [environment])) return lines;
  return lines.map((line) =>
    line.spec.kind === 'command' ? { ...line, spec: { ...line.spec, bindsRisks: true } } : line,
  );
}

/** The files that a failed release has committed here are still part of that release. */
function alreadyHad({ current, pending, recorded, log }: PlannedMigrations): Set<string> {
  const unfinished = log.slice(log.findLastIndex(({ failed }) => !failed) + 1).flatMap(({ ran }) => ran);
  const open = new Set([...pending.map(loggedAs), ...unfinished]);
  const ran = [...current, ...recorded.filter((file) => hasRun(file) && !file.isUncertain)];
  return new Set(ran.map(loggedAs).filter((file) => !open.has(file)));
}

const getsEvidenceLater = async ({ run, loaded, upstreams }: ForecastContext): Promise<boolean> =>
  traitsOf(run).onlyReads &&
  (environmentPolicy(loaded.policy, run.environment).commands?.rehearse === true || (await upstreams.isAhead()));

const listOf = ({ ports }: ForecastContext, files: readonly Migration[]): MigrationList => ({
  paths: files.slice(0, maxPaths).map((file) => foreignText(ports.redactor.mask(fileOf(file)))),
  total: files.length,
});

interface Wanted extends Pick<PlannedMigrations, 'id' | 'pending' | 'packages'> {
  readonly folders: ReadonlySet<string>;
  readonly had: ReadonlySet<string>;
}

function fromUpstream(context: ForecastContext, upstream: UpstreamLogs, wanted: Wanted): SchemaForecast {
  const { environment, lines } = upstream;
  const { id, pending, had } = wanted;
  if (!lines) return withoutEvidence(listOf(context, pending), `the state of ${environment} could not be read`);
  const all = lines.map((line) => ({ id: line.id, ...findCoverage(line.log, { pending, had }) }));
  const involved = all.filter(({ gaps }) => pending.some((file) => gaps.get(file)?.is !== 'absent'));
  // Several lines can run the same files, each on its own database. One with the same id is this line.
  const found = involved.some((line) => line.id === id) ? involved.filter((line) => line.id === id) : involved;
  const ofPackages = packageEvidence(context, upstream, wanted);
  const runs = found
    .flatMap(({ runs, strays }) => runs.map((run, at) => evidenceOf(context, environment, run, at === 0 ? strays : [])))
    .concat(ofPackages.runs)
    .sort((a, b) => Date.parse(a.shown.at) - Date.parse(b.shown.at));
  const kept = withinLimit(runs);
  const cut = new Set(runs.filter((run) => !kept.includes(run)).flatMap(({ touched }) => touched));
  const gaps = pending.flatMap((file) => {
    const gap = gapOf(found, file) ?? (cut.has(file) ? ({ is: 'cut' } as const) : undefined);
    return gap ? { file, why: gapText(gap, environment) } : [];
  });
  const lacksPackages = !ofPackages.isCovered || ofPackages.runs.some((run) => !kept.includes(run));
  const ofNew = lacksPackages ? [`${newPackages}, and no run in ${environment} shows them all`] : [];
  const why = [...new Set([...gaps.map((gap) => gap.why), ...ofNew])].slice(0, 3).join('; ');
  const files = gaps.map(({ file }) => file);
  return {
    evidence: kept.map(({ shown }) => shown),
    ...(why !== '' && { unrehearsed: { ...listOf(context, files), why } }),
  };
}

/** Every upstream line that migrates the same folders must have run with the new packages. */
function packageEvidence(
  context: ForecastContext,
  { environment, lines = [] }: UpstreamLogs,
  { packages, folders }: Wanted,
): { readonly runs: readonly Candidate[]; readonly isCovered: boolean } {
  if (!packages) return { runs: [], isCovered: true };
  const found = lines
    .filter((line) => line.folders.some((folder) => folders.has(folder)))
    .map(({ log }) => findPackageRuns(log, packages));
  const runs = found
    .flatMap((line) => line.runs)
    .flatMap((entry) =>
      entry.schema.is === 'read'
        ? evidenceOf(context, environment, { entry, difference: entry.schema, files: [], begun: [], others: 0 }, [])
        : [],
    );
  return { runs, isCovered: found.length > 0 && found.every(({ isCovered }) => isCovered) };
}

/** Every line that has had the file must cover it. */
function gapOf(lines: readonly Coverage<Migration>[], file: Migration): Gap | undefined {
  const gaps = lines.map((line) => line.gaps.get(file));
  return gaps.find((gap) => gap && gap.is !== 'absent') ?? (gaps.includes(undefined) ? undefined : { is: 'absent' });
}

const gapText = (gap: Gap | { readonly is: 'cut' }, environment: string): string =>
  gap.is === 'unread'
    ? `the schema of ${environment} was not read: ${gap.why}`
    : {
        absent: `${environment} has no record of such a run`,
        edited: `the text was edited after ${environment} ran it`,
        incomplete: `no run in ${environment} is known to have completed this text`,
        mixed: `the run in ${environment} also had migrations that this database has run, which can hide a loss`,
        cut: `the runs in ${environment} are too many to show`,
      }[gap.is];

interface Candidate {
  readonly shown: SchemaEvidence;
  readonly touched: readonly Migration[];
}

function evidenceOf(
  context: ForecastContext,
  environment: string,
  { entry, difference, files, begun, others }: CoveringRun<Migration>,
  strays: readonly SchemaDifference[],
): Candidate {
  const texts = [...strayWarning(environment, strays), ...(entry.warnings ?? [])];
  const shown: SchemaEvidence = {
    source: { is: 'upstream', environment },
    run: entry.run,
    at: entry.at,
    migrations: listOf(context, files),
    difference,
    ...(others > 0 && { others }),
    ...(entry.failed && { failed: true }),
    ...(texts.length > 0 && { warnings: texts.map((text) => context.ports.redactor.mask(text)) }),
  };
  return { shown, touched: [...files, ...begun] };
}

function strayWarning(environment: string, strays: readonly SchemaDifference[]): string[] {
  const losses = strays.flatMap(({ changes }) => changes.filter(isLoss));
  const names = listed(
    losses.map(({ name }) => name),
    'and',
    5,
  );
  const message = `A migration that this commit lacks has already dropped or emptied ${names} in ${environment}, so a second drop would not show there.`;
  return losses.length > 0 ? [message] : [];
}

/** Runs with losses are the last to go. */
function withinLimit(runs: readonly Candidate[]): Candidate[] {
  const hasLoss = ({ shown }: Candidate): number => Math.sign(countLosses(shown.difference));
  const byRisk = runs.toSorted((a, b) => hasLoss(b) - hasLoss(a));
  const kept = leadingItems(byRisk, maxEvidenceBytes, ({ shown }) => Buffer.byteLength(JSON.stringify(shown)));
  return runs.filter((run) => kept.includes(run));
}
