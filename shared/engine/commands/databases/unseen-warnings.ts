/**
 * Repeats the warnings about a line's migrations until a run has shown them without failing. The attempt records the changed
 * files, so the next run finds no change, and its report replaces the one that had the warning.
 */

import type { Problem } from '../../../errors/error.ts';
import { commandSettingsOf } from '../../../model/kinds/command.ts';
import type { CommandAttempt, CommandRecord } from '../../../model/ledger/command-entry.ts';
import { migrationsChanged } from '../../../model/ledger/migration-record.ts';
import { modeOf } from '../../../model/run/mode.ts';
import type { RunStatus } from '../../../model/run/report.ts';
import { readIntactRun } from '../../../store/runs/run-store.ts';
import { isoNow } from '../../../time/timestamps.ts';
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
