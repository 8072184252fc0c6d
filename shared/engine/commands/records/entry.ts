/** Finds, builds and saves a command's ledger entry. */

import { canonicalJson } from '../../../json/canonical-json.ts';
import type { ToolRecord } from '../../../model/iac/tool-record.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import type { CommandEntry } from '../../../model/ledger/command-entry.ts';
import { type CommandInputs, type DestroyCommand, hasDestroyCommand } from '../../../model/ledger/command-entry.ts';
import type { Entry, LedgerLine } from '../../../model/ledger/entry.ts';
import { isOutsideSelection } from '../../../model/run/purpose/selection.ts';
import { readLedger, readLedgerLine, saveLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { readRunLine } from '../../../store/runs/run-store.ts';
import type { ApplyContext, InspectContext } from '../../inspect/ownership/context.ts';
import { compareKnown } from '../../values/compare-known.ts';

export interface FoundCommand {
  readonly entry: CommandEntry;
  /** The ledger line that holds it: the line's own or, after a rename, a removed one. */
  readonly holder: LedgerLine;
}

interface Wanted {
  readonly key: string;
  readonly inputs: CommandInputs;
  readonly destroy: DestroyCommand | undefined;
  /** Set only for a `once` command, which is matched by its database instead of its variables. */
  readonly isOnSameDatabase?: (attempt: CommandInputs) => boolean;
}

/**
 * A line has one command entry, whatever its key, so editing the command leaves no orphan whose `destroy` would remove
 * what the line still uses. A new line continues a removed line with the same key, inputs or `destroy`.
 */
export async function findCommand(job: InspectContext, wanted: Wanted): Promise<FoundCommand | undefined> {
  const own = commandEntryIn(job.ledger);
  if (own && job.ledger) return { entry: own, holder: job.ledger };
  const removed = await readRemovedCommands(job);
  return (
    removed.find(({ entry }) => entry.key === wanted.key) ??
    removed.find(({ entry }) => isAlike(entry, wanted)) ??
    removed.find(({ entry }) => isInterruptedElsewhere(entry, wanted))
  );
}

export async function readRemovedCommands(job: InspectContext): Promise<FoundCommand[]> {
  const removed: FoundCommand[] = [];
  for (const holder of await readLedger(job.ports.table, job.scope)) {
    const entry = commandEntryIn(holder);
    if (entry && !entry.record.inherited && (await isRemoved(job, holder))) removed.push({ entry, holder });
  }
  return removed;
}

/** Also true if the id now names a line that is no command. */
async function isRemoved({ ports, run }: InspectContext, { line }: LedgerLine): Promise<boolean> {
  const found = await readRunLine(ports.table, run.id, line);
  if (!found && isOutsideSelection(run.settings.coverage, line)) return false;
  return found?.round !== run.round || found.spec.kind !== 'command';
}

/** An interrupted command that moved to another folder still needs a confirmation. With a `destroy`, it may be another app. */
function isInterruptedElsewhere({ key, record: command }: CommandEntry, wanted: Wanted): boolean {
  const isInterrupted = command.begun !== undefined || command.last?.outcome === 'unknown';
  const textDigest = (commandKey: string): string => commandKey.slice(commandKey.lastIndexOf(':'));
  return isInterrupted && !hasDestroyCommand(command) && textDigest(key) === textDigest(wanted.key);
}

function isAlike({ record: command }: CommandEntry, { inputs, destroy, isOnSameDatabase }: Wanted): boolean {
  const attempt = command.begun ?? command.last;
  if (attempt?.definition === inputs.definition && isOnSameDatabase?.(attempt)) return true;
  if (!attempt || !hasSameVariables(attempt, inputs)) return false;
  // The folder may have moved along with the rename.
  const destroysSame =
    destroy !== undefined && canonicalJson(attempt.destroy?.text ?? null) === canonicalJson(destroy.text);
  return attempt.definition === inputs.definition || destroysSame;
}

export const hasSameVariables = (earlier: CommandInputs, { env }: CommandInputs): boolean =>
  Object.keys(earlier.env).length === Object.keys(env).length &&
  Object.entries(env).every(([path, now]) => compareKnown(earlier.env[path], now) === 'same');

/** The line's entries with `entry` as its command. One that records no attempt is dropped. */
export const withCommand = ({ entries }: LedgerLine, entry: CommandEntry | undefined): Entry[] => [
  ...entries.filter(({ kind }) => kind !== 'command'),
  ...(entry && (entry.record.last ?? entry.record.begun) ? [entry] : []),
];

/** Saves the entry if it changed. @param ended a finished job, whose record is closed in the same write. */
export async function saveCommand(
  {
    ports,
    scope,
    lease,
    run,
    guard,
    ledger,
  }: Pick<ApplyContext, 'ports' | 'scope' | 'lease' | 'run' | 'guard' | 'ledger'>,
  entry: CommandEntry | undefined,
  ended?: ToolRecord,
): Promise<LedgerLine> {
  const entries = withCommand(ledger, entry);
  const closes = ended && ended.ended === undefined && { external: { ...ended, ended: ports.clock.now() } };
  if (!closes && canonicalJson(entries) === canonicalJson(ledger.entries)) return ledger;
  guard.beforeWrite(ports.timing.storeTimeout);
  return saveLedgerLine(ports, scope, lease, run.id, ledger, { entries, ...closes });
}

/** After a rename, removes the entry from the old line. `takenFrom` lets a retry finish this after a crash. */
export async function finishRename(job: ApplyContext, { takenFrom, sequence }: Entry): Promise<void> {
  const old = takenFrom === undefined ? undefined : await readLedgerLine(job.ports.table, job.scope, takenFrom);
  if (old && commandEntryIn(old)?.sequence === sequence && (await isRemoved(job, old)))
    await saveCommand({ ...job, ledger: old }, undefined);
}
