import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { codedError, type LockkeeperError } from '../../../../../shared/errors/error.ts';
import { openDatabase } from '../../../../../shared/platform/sqlite/database.ts';
import { sqliteTable } from '../../../../../shared/platform/sqlite/table.ts';
import type { Table } from '../../../../../shared/ports/table.ts';
import { listScopes } from '../../../../../shared/store/keys/key-use.ts';
import { readLedger } from '../../../../../shared/store/ledger/ledger-line.ts';
import { readMoveMark } from '../../../../../shared/store/moves/move-mark.ts';
import { scopeKey } from '../../../../../shared/table/keys.ts';
import { resolveCheckout } from '../../../checkout/release.ts';
import { databaseFile, hasState } from '../migration/migrate.ts';
import { identityVariables } from '../state/ledger-folders.ts';

/**
 * The error for a state folder that still manages resources of this repository, which the database would not know.
 * A folder of early 0.1.0 cannot be read without migrating it, so it counts as one that does.
 */
export async function leftoverFolderError(cwd: string, stateDir: string): Promise<LockkeeperError | undefined> {
  const folder = resolve(cwd, stateDir);
  if (!hasState(folder)) return undefined;
  if (existsSync(databaseFile(folder))) {
    const { repository } = await resolveCheckout(cwd, await identityVariables(cwd, stateDir));
    const database = openDatabase(databaseFile(folder));
    if (!(await managesResources(sqliteTable(database), repository.id).finally(database.close))) return undefined;
  }
  return codedError(
    'STATE_FOLDER',
    `LOCKKEEPER_STATE or LOCKKEEPER_STATE_URL is set, but the folder ${stateDir} still manages resources of this repository.`,
    'To keep using the folder, or to destroy its resources, unset that variable and pass --local. Delete the folder only if you know that it is outdated.',
    { verb: 'state-copy', flags: { from: 'local', to: 'postgres' }, to: 'move its state into the database' },
  );
}

async function managesResources(table: Table, repository: string): Promise<boolean> {
  if (await readMoveMark(table, repository)) return false;
  for (const at of await listScopes(table, [repository]))
    if ((await readLedger(table, scopeKey(at))).some(({ entries }) => entries.length > 0)) return true;
  return false;
}
