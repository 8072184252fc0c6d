import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createDatabase, type Database, openDatabase } from '../../../../../shared/platform/sqlite/database.ts';
import type { Item } from '../../../../../shared/ports/table.ts';
import { type Keys, type KeyUse, keysOf } from '../../../../../shared/secrets/key-ring.ts';
import { inCi } from '../../../checkout/git/ci-variables.ts';
import type { Context } from '../../../model/context.ts';
import type { RecoverableSession, Session } from '../../../model/session.ts';
import { newKey } from '../../key-secret.ts';
import { databaseFile } from '../migration/migrate.ts';
import type { LocalStorage, StorageOptions } from '../state/local-storage.ts';
import { createStateFolder } from '../state/state-folder.ts';
import { createLocalStore, type LocalStore } from '../state/store.ts';
import { keyName, openSecretsFile } from '../workers/key-file.ts';
import { startWorkers } from '../workers/workers.ts';
import { fillTable } from './copy.ts';

/**
 * Runs each plan on a new copy of production's items, in the state folder's `review`. Outside CI the latest copy stays
 * there, so that its tool output can be read.
 */
export function createReviewStorage(
  url: string,
  items: readonly Item[],
  options: StorageOptions,
  context: Context,
): LocalStorage {
  const home = join(options.stateDir, 'review');
  const latest = resolve(context.cwd, home, 'latest');
  const isJob = inCi(context.environment);
  const storeIn = (database: Database): LocalStore => ({ ...createLocalStore(database, context), mode: 'postgres' });

  async function runOnCopy<T>(
    copy: string,
    place: { readonly folder: string; readonly gitFolder: string },
    use: (sessions: RecoverableSession) => Promise<T>,
  ): Promise<T> {
    const database = createDatabase(databaseFile(copy));
    try {
      const store = storeIn(database);
      await fillTable(store.table, items);
      // The keys name the cached downloads, which an engineer's next plan should find again.
      const keys = isJob ? newKeys() : ownKeys(resolve(context.cwd, home));
      let failure: unknown;
      const workers = await startWorkers(
        store,
        { ...options, ...place, review: { url, keys, file: databaseFile(copy) } },
        context,
        { onError: (error) => (failure ??= error), skipsBacklog: () => true },
      );
      function current(): Session {
        if (failure !== undefined) throw failure;
        return { store, holds: true, since: 0 };
      }
      return await use({ current }).finally(workers.stop);
    } finally {
      context.reporter.progress.clear();
      database.close();
    }
  }

  return {
    async read(use) {
      const hasRun = !isJob && existsSync(databaseFile(latest));
      const database = hasRun ? openDatabase(databaseFile(latest)) : createDatabase(':memory:');
      try {
        return await use(storeIn(database));
      } finally {
        database.close();
      }
    },
    isAttended: async () => true,
    async write(gitFolder, use) {
      const folder = createStateFolder(context.cwd, options.stateDir, false);
      const copy = mkdtempSync(join(createStateFolder(context.cwd, home, false), 'plan-'));
      try {
        const result = await runOnCopy(copy, { folder, gitFolder }, use);
        if (!isJob) keepAs(latest, copy);
        return result;
      } finally {
        rmSync(copy, { recursive: true, force: true });
      }
    },
  };
}

const newKeys = (): Keys => keysOf({ fingerprint: newKey(), sealing: newKey() }, randomBytes);

/** They protect nothing of production's, so a missing one is made again. */
function ownKeys(folder: string): Keys {
  const vault = openSecretsFile(folder);
  function keyFor(use: KeyUse): string {
    const stored = vault.read('secret', keyName(use));
    const key = stored ?? newKey();
    if (stored === undefined) vault.write('secret', keyName(use), key);
    return key;
  }
  return keysOf({ fingerprint: keyFor('fingerprint'), sealing: keyFor('sealing') }, randomBytes);
}

function keepAs(latest: string, copy: string): void {
  rmSync(latest, { recursive: true, force: true });
  try {
    renameSync(copy, latest);
  } catch (error) {
    // Another plan ended at the same moment.
    if (!existsSync(latest)) throw error;
  }
}
