import { resolve } from 'node:path';
import { codedError } from '../../../shared/errors/error.ts';
import { createDatabase, type Database, openDatabase } from '../../../shared/platform/sqlite/database.ts';
import { keyUses } from '../../../shared/secrets/key-ring.ts';
import { moveKey } from '../../../shared/store/moves/move-mark.ts';
import { newKey } from '../backends/key-secret.ts';
import { databaseFile, hasState } from '../backends/local/migration/migrate.ts';
import { lockFolder, unlockFolder } from '../backends/local/state/folder-lock.ts';
import { identityVariables } from '../backends/local/state/ledger-folders.ts';
import { createStateFolder } from '../backends/local/state/state-folder.ts';
import { createLocalStore } from '../backends/local/state/store.ts';
import { keyName, loadKeys, openSecretsFile } from '../backends/local/workers/key-file.ts';
import type { KeySecrets } from '../backends/state-key.ts';
import { resolveCheckout } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import type { CopyEnd, PlaceUse } from './copy-end.ts';

/** @throws LockkeeperError NOT_FOUND for a source without state; STATE_FOLDER, KEY_CHANGED, KEY_INVALID */
export async function openLocalPlace(stateDir: string, { role, access }: PlaceUse, context: Context): Promise<CopyEnd> {
  const folder = resolve(context.cwd, stateDir);
  const { repository } = await resolveCheckout(context.cwd, await identityVariables(context.cwd, stateDir));
  if (role === 'source' && !hasState(folder))
    throw codedError('NOT_FOUND', `${folder} has no state.`, 'Name the state folder with `--from local:<folder>`.');
  const isOnDisk = access === 'write' || hasState(folder);
  if (isOnDisk)
    await unlockFolder(await lockFolder(createStateFolder(context.cwd, stateDir, false), 'state copy', context));
  const database = isOnDisk ? openDatabase(databaseFile(folder)) : createDatabase(':memory:');
  try {
    const store = createLocalStore(database, context);
    if (isOnDisk) await loadKeys(folder, store.table);
    const read = (use: keyof KeySecrets): string => openSecretsFile(folder).read('secret', keyName(use)) ?? newKey();
    async function saveKeys(secrets: KeySecrets): Promise<undefined> {
      for (const use of keyUses) openSecretsFile(folder).write('secret', keyName(use), secrets[use]);
    }
    const secrets = { fingerprint: read('fingerprint'), sealing: read('sealing') };
    return {
      kind: 'local',
      name: `the folder ${folder}`,
      repository,
      parts: [{ side: 'single', store, secrets, saveKeys }],
      flags: stateDir === '.lockkeeper' ? {} : { stateDir },
      blockOlderVersions: (other) => refuseNewRuns(database, repository.id, other),
      close: async () => database.close(),
    };
  } catch (error) {
    database.close();
    throw error;
  }
}

const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/** While the repository has a mark, SQLite itself refuses to create an open run, whichever version asks. */
function refuseNewRuns({ sql, commit }: Database, repository: string, other: string): Promise<void> {
  const trigger = `moved_${repository}`;
  const message = `this repository's state is in ${other}, or is being copied. Update Lockkeeper for details`;
  return commit(() => {
    sql(`DROP TRIGGER IF EXISTS ${trigger}`);
    // mutation-point: move.older-versions
    sql(
      `CREATE TRIGGER ${trigger} BEFORE INSERT ON items
       WHEN NEW.due_pk = 'open' AND NEW.repo_pk = ${literal(repository)}
         AND EXISTS (SELECT 1 FROM items WHERE pk = ${literal(moveKey(repository).pk)})
         AND NOT EXISTS (SELECT 1 FROM items WHERE pk = NEW.pk AND sk = NEW.sk)
       BEGIN SELECT RAISE(ABORT, ${literal(message)}); END`,
    );
  });
}
