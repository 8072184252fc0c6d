import { adviceOf, withAdvice } from '../../../errors/error.ts';
import { commandSettingsOf } from '../../../model/kinds/command.ts';
import {
  type HistoryFinding,
  joinFindings,
  migrationsChanged,
  migrationsNote,
} from '../../../model/ledger/migration-record.ts';
import type { LineResult } from '../../../model/run/lines/line-result.ts';
import { isReclaimed } from '../../inspect/ownership/owner-mark.ts';
import { keptNote, needlessNote } from '../../inspect/rebuild/rebuild.ts';
import { rebuildStep } from '../../inspect/values/recreate-advice.ts';
import type { CommandContext } from '../records/context.ts';
import { findAdoptedPreview } from './adopted-preview.ts';
import type { CurrentInputs } from './inputs.ts';
import { areDisjoint, isNewDatabase, isRenewedSince } from './new-database.ts';
import { relayDoubt } from './relayed-database.ts';

/** The warning or refusal for running the line's migrations on its current database. */
export const historyFinding = (job: CommandContext, current: CurrentInputs): HistoryFinding | undefined =>
  joinFindings(
    preparedFinding(job, current),
    switchFinding(job, current) ?? adoptedFinding(job, current) ?? relayFinding(job, current),
  );

function relayFinding(job: CommandContext, current: CurrentInputs): HistoryFinding | undefined {
  const ranOn = commandSettingsOf(job.line.spec)?.history?.ranOn;
  if (!ranOn || areDisjoint(current.inputs.addresses ?? [], ranOn.addresses ?? [])) return undefined;
  const message = relayDoubt(job, current.databases, ranOn);
  return message
    ? migrationsChanged('warn', message, 'Check the schema, or take the URL directly from the database’s line.')
    : undefined;
}

function adoptedFinding({ line: { spec }, run }: CommandContext, current: CurrentInputs): HistoryFinding | undefined {
  const history = commandSettingsOf(spec)?.history;
  const adopted = history && !history.ranOn && findAdoptedPreview(run, current.databases);
  if (!adopted) return undefined;
  const message = `Line ${spec.id} cannot tell which migrations ${adopted.label} has run, because it already existed.`;
  return migrationsChanged('warn', message, 'If you changed one that had run, put the change in a new migration.');
}

function preparedFinding(job: CommandContext, current: CurrentInputs): HistoryFinding | undefined {
  const { ranOn, onSameDatabase, onNewDatabase, ifUnapplied } = commandSettingsOf(job.line.spec)?.history ?? {};
  if (!ranOn || isNewDatabase(current, ranOn)) return withLostHistory(job, current, onNewDatabase);
  if (ifUnapplied && current.databases.some(({ isUsed, result }) => isUsed && result?.notes?.[needlessNote]))
    return ifUnapplied;
  const why = onSameDatabase && whyKept(current, onSameDatabase);
  if (!onSameDatabase || why === undefined) return onSameDatabase;
  const { problem } = onSameDatabase;
  const next = current.databases.flatMap(({ result }) => (result?.notes?.[keptNote] && result.next) || []);
  return {
    ...onSameDatabase,
    problem: withAdvice({ ...problem, message: `${problem.message} ${why}` }, ...next, ...adviceOf(problem)),
  };
}

/** A line that uses another scope's database has none to rebuild, so it gives no reason of its own. */
function whyKept({ databases }: CurrentInputs, finding: HistoryFinding): string | undefined {
  const [kept] = databases.flatMap(({ result }) => result?.notes?.[keptNote] ?? []);
  const [used] = databases.flatMap(({ isUsed, result }) => (isUsed && result?.notes?.['uses']) || []);
  if (kept !== undefined) return `The database is not rebuilt, because ${kept}.`;
  return used !== undefined && finding.do === 'refuse' ? `It cannot rebuild ${used}.` : undefined;
}

/** A line records only its latest database, so it may be returning to one that ran other versions of its files. */
function switchFinding(
  { line, run }: CommandContext,
  { databases, inputs }: CurrentInputs,
): HistoryFinding | undefined {
  const ranOn = commandSettingsOf(line.spec)?.history?.ranOn;
  if (!ranOn || !areDisjoint(inputs.addresses ?? [], ranOn.addresses ?? [])) return undefined;
  const existing = databases
    .filter((database) => database.isUsed && !isRenewedSince(ranOn, database))
    .flatMap(({ entries }) => entries)
    .find((entry) => entry.run !== run.id);
  if (!existing) return undefined;
  const message = `Line ${line.spec.id} cannot tell which migrations ${existing.label} has run, because the line last used another database address.`;
  return migrationsChanged(
    'warn',
    message,
    'If you changed one that had run there, put the change in a new migration.',
  );
}

/** A database that was reclaimed after a state restore looks new in the ledger, but may have run migrations. */
function withLostHistory(
  { line: { spec }, run }: CommandContext,
  { databases }: CurrentInputs,
  finding: HistoryFinding | undefined,
): HistoryFinding | undefined {
  const reclaimed = databases.find(
    (database) => database.isUsed && !database.isPlanned && database.entries.some(isReclaimed),
  );
  if (!reclaimed || !commandSettingsOf(spec)?.history) return finding;
  const message = `Line ${spec.id} cannot tell which migrations have run, because the state had lost its database.`;
  const rebuild = { ...rebuildStep([reclaimed.line], run), when: 'If you changed one that had run' };
  return joinFindings(finding, migrationsChanged('warn', message, rebuild));
}

/** The note puts the warning into the plan document, so an approval covers it. */
export const withFinding = <Result extends Pick<LineResult, 'notes' | 'warnings'>>(
  result: Result,
  finding: HistoryFinding | undefined,
): Result =>
  finding
    ? {
        ...result,
        notes: { ...result.notes, [migrationsNote]: finding.problem.message },
        warnings: [finding.problem, ...(result.warnings ?? [])],
      }
    : result;
