/**
 * Repeats the warnings about a line's migrations until a run has shown them without failing. The attempt records the changed
 * files, so the next run finds no change, and its report replaces the one that had the warning.
 */

import type { Step } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import { commandSettingsOf } from '../../../model/kinds/command.ts';
import type { CommandAttempt, CommandRecord } from '../../../model/ledger/command-entry.ts';
import { type MigrationRecord, migrationsChanged } from '../../../model/ledger/migration-record.ts';
import { modeOf } from '../../../model/run/mode.ts';
import type { RunStatus } from '../../../model/run/report.ts';
import type { Run } from '../../../model/run/run.ts';
import { readIntactRun } from '../../../store/runs/run-store.ts';
import { isoNow } from '../../../time/timestamps.ts';
import { recreateStep } from '../../inspect/values/recreate-advice.ts';
import { skippedIn } from '../../migrations/attempts/marks.ts';
import { newestPaths, pathOf } from '../../migrations/model/migration.ts';
import { slotOf, slotsOf, unpackMigrations } from '../../migrations/model/record.ts';
import { fromTools, toolsFor } from '../../migrations/tools/registry.ts';
import type { CommandContext } from '../records/context.ts';
import type { CurrentInputs } from './inputs.ts';
import { isNewDatabase } from './new-database.ts';

/** Limits for the stored warnings, which share a ledger item with two records of migrations. */
const [maxMessages, maxLength] = [4, 600];
/** A CI job that waited for the one before it starts its run only afterwards, and cannot tell that it waited. */
const ciQueueMs = 15 * 60_000;
const seenIn: readonly (RunStatus | undefined)[] = ['complete', 'partial'];

const cut = (message: string): string => (message.length > maxLength ? `${message.slice(0, maxLength - 1)}…` : message);

export async function readUnseen(
  { ports, run, line }: CommandContext,
  current: CurrentInputs,
  last: CommandRecord['last'],
): Promise<readonly string[]> {
  const history = commandSettingsOf(line.spec)?.history;
  const ranOn = last ?? history?.ranOn;
  const { warned, hasSucceeded } = last
    ? { ...last, hasSucceeded: last.outcome === 'succeeded' }
    : (history?.earlier ?? {});
  if (!warned || !ranOn || isNewDatabase(current, ranOn)) return [];
  const mayHaveWaited = modeOf(ports).runsInJobs && run.pullRequest !== undefined ? ciQueueMs : 0;
  // A run that was already waiting replaces the report at once.
  if (!hasSucceeded || Date.parse(run.request.startedAt) - mayHaveWaited < Date.parse(warned.at))
    return warned.messages;
  const earlier = await readIntactRun(ports.table, warned.run);
  return earlier && !seenIn.includes(earlier.outcome) ? warned.messages : [];
}

/** Records that the job's run shows `messages`, after those that it shows already. */
export function withWarned<A extends CommandAttempt>(
  { ports, run }: CommandContext,
  attempt: A,
  messages: readonly string[],
): A {
  const shown = attempt.warned?.run === run.id ? attempt.warned.messages : [];
  const all = [...new Set([...shown, ...messages.map(cut)])].slice(-maxMessages);
  return all.length > 0 ? { ...attempt, warned: { run: run.id, at: isoNow(ports.clock), messages: all } } : attempt;
}

/** @param own the warning that this run has found itself. */
export const unseenWarnings = (unseen: readonly string[], own?: Problem): Problem[] =>
  unseen
    .filter((message) => message !== (own && cut(own.message)))
    .map(
      (message) =>
        migrationsChanged(
          'warn',
          `An earlier attempt warned: ${message}`,
          'Unless you have dealt with it since, check the schema, and put any missing change in a new migration.',
        ).problem,
    );

const ifUnchanged = (line: string, run: Run): Step => ({
  ...recreateStep([line], run),
  when: 'If the line then stays unchanged',
  to: 'run its command again',
});

/** For a command that succeeded, although its tool's table lacks some of the migrations. */
export function unrecordedWarning(
  run: Run,
  line: string,
  paths: readonly string[],
  record: MigrationRecord | undefined,
): Problem {
  const message = `Line ${line} did not apply ${newestPaths(paths, 3)}, according to the migration tool’s table.`;
  const slots = slotsOf(paths.at(-1) ?? '');
  const file = record && unpackMigrations(record).find((one) => slots.includes(slotOf(one)));
  // A tool that marks its files has not marked this one, so its advice would be about another tool.
  const tools = (file ? toolsFor(file) : []).filter(({ files }) => files?.marked?.knownBy === file?.knownBy);
  return migrationsChanged(
    'warn',
    message,
    'Check that the tool’s settings include it, and that `run` does not hide a failure, as `| tee` does.',
    ...fromTools(({ advice }) => advice?.unrecorded, tools),
    ifUnchanged(line, run),
  ).problem;
}

export function laggingWarnings(run: Run, line: string, record: MigrationRecord | undefined): Problem[] {
  if (record?.lagging === undefined) return [];
  const message = `Line ${line} did not apply ${record.lagging} in every schema that has the migration tool’s table.`;
  const hint = `Check that \`run\` covers each schema and hides no failure, as a loop without \`set -e\` does. If a schema is no longer in use, rename its table.`;
  return [migrationsChanged('warn', message, hint, ifUnchanged(line, run)).problem];
}

/** Repeats the warning of the last run, so that an unchanged line does not look complete. */
export function standingWarning(run: Run, line: string, last: CommandRecord['last']): Problem | undefined {
  const skipped = skippedIn(last?.migrations);
  if (skipped.length > 0) return unrecordedWarning(run, line, skipped.map(pathOf), last?.migrations);
  return laggingWarnings(run, line, last?.migrations)[0];
}
