/**
 * Creates a state folder's database, from the files of the DynamoDB, SQS and S3 emulators if an older CLI left any.
 *
 * An older CLI parses its bucket journal before it opens its table. A last line that is not JSON therefore fences it out of the folder, and
 * appears in its error message. The database gets its name only after that, so at most one of the two ledgers is ever writable.
 */

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { codedError, diskFault, LockkeeperError } from '../../../../../shared/errors/error.ts';
import { renameDurably, replaceDurably } from '../../../../../shared/platform/durable-file.ts';
import { createDatabase } from '../../../../../shared/platform/sqlite/database.ts';

/** Short enough that `JSON.parse` quotes all of it. */
const fence = 'Update Lockkeeper\n';

export const databaseFile = (folder: string): string => join(folder, 'state.db');
const draftFile = (folder: string): string => join(folder, 'draft.db');
const journalFile = (folder: string): string => join(folder, 'bucket', 'log.jsonl');
const backupFolder = (folder: string): string => join(folder, 'before-sqlite');

const readJournal = (folder: string): string =>
  existsSync(journalFile(folder)) ? readFileSync(journalFile(folder), 'utf8') : '';

/** Leaves out the fence, and a partial last line, which was never acknowledged. */
function journalEntries(folder: string): string {
  const text = readJournal(folder);
  return text.slice(0, text.lastIndexOf('\n') + 1).replace(fence, '');
}

const hasEmulatorState = (folder: string): boolean =>
  existsSync(join(folder, 'table')) || journalEntries(folder) !== '';

/** The order of the checks follows the migration, so a concurrent one cannot hide the state. */
export const hasState = (folder: string): boolean =>
  hasEmulatorState(folder) || existsSync(databaseFile(folder)) || existsSync(backupFolder(folder));

export const isMigrated = (folder: string): boolean =>
  existsSync(databaseFile(folder)) && readJournal(folder) === fence;

/** Call while holding the folder's lock. Safe to repeat after a crash at any point. @throws LockkeeperError STATE_FOLDER */
export async function migrate(folder: string, note: (text: string) => void): Promise<void> {
  if (isMigrated(folder)) return;
  assertOneLedger(folder);
  const imports = hasEmulatorState(folder);
  try {
    if (!existsSync(databaseFile(folder))) {
      await writeDraft(folder, imports);
      writeFence(folder, journalEntries(folder));
      renameDurably(draftFile(folder), databaseFile(folder));
    }
    if (imports) moveToBackup(folder);
    if (!isMigrated(folder)) writeFence(folder, '');
  } catch (cause) {
    for (const suffix of ['', '-journal', '-wal', '-shm'])
      if (existsSync(draftFile(folder) + suffix)) rmSync(draftFile(folder) + suffix, { force: true });
    const message = `Cannot ${imports ? 'migrate' : 'create'} the state in ${folder}: ${diskFault(cause) ?? (cause as Error).message}`;
    const hint = 'No state was deleted. Fix the cause and run the command again.';
    throw new LockkeeperError({ code: 'STATE_FOLDER', message, hint }, { cause });
  }
  if (imports) note(`Migrated ${folder} to SQLite. Early 0.1.0 can no longer open it.`);
}

/** Refuses a folder that was partly deleted, or that had an older copy restored over it. */
function assertOneLedger(folder: string): void {
  const hasDatabase = existsSync(databaseFile(folder));
  if (hasDatabase && hasEmulatorState(folder) && !readJournal(folder).endsWith(fence)) {
    const message = `${folder} contains two ledgers: state.db, and one from early 0.1.0.`;
    const hint =
      'To use state.db, move table, queues and bucket out of the folder. To use the older ledger, move out state.db* and before-sqlite.';
    throw codedError('STATE_FOLDER', message, hint);
  }
  if (!hasDatabase && existsSync(backupFolder(folder))) {
    const hint = 'Restore the state folder from a backup, or delete it to start with an empty ledger.';
    throw codedError('STATE_FOLDER', `${databaseFile(folder)} is missing.`, hint);
  }
}

/** Always starts over, because an older CLI may have changed the state since an interrupted attempt. */
async function writeDraft(folder: string, imports: boolean): Promise<void> {
  const draft = draftFile(folder);
  for (const suffix of ['-journal', '-wal', '-shm'])
    for (const file of [draft, databaseFile(folder)]) rmSync(file + suffix, { force: true });
  writeFileSync(draft, '', { mode: 0o600 });
  const database = createDatabase(draft);
  try {
    if (imports)
      await (await import('./import-emulator-state.ts')).importEmulatorState(database, folder, journalEntries(folder));
    // Only the main file is renamed. Closing also moves the log into it, but would not report a full disk.
    database.sql('PRAGMA wal_checkpoint(TRUNCATE)');
  } finally {
    database.close();
  }
}

function writeFence(folder: string, entries: string): void {
  mkdirSync(dirname(journalFile(folder)), { recursive: true });
  replaceDurably(journalFile(folder), entries + fence);
}

function moveToBackup(folder: string): void {
  const backup = backupFolder(folder);
  mkdirSync(dirname(journalFile(backup)), { recursive: true });
  replaceDurably(journalFile(backup), journalEntries(folder));
  // An older CLI creates an empty blobs folder again before it meets the fence.
  for (const part of ['bucket/blobs', 'queues', 'table'])
    if (existsSync(join(folder, part)) && !existsSync(join(backup, part)))
      renameDurably(join(folder, part), join(backup, part));
}
