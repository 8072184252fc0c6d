import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { openVault, type Vault } from '../../../../../infra/local/secrets/vault.ts';
import { codedError } from '../../../../../shared/errors/error.ts';
import { formatSize, maxBytes } from '../../../../../shared/input/limits.ts';
import { openDatabase } from '../../../../../shared/platform/sqlite/database.ts';
import type { Table } from '../../../../../shared/ports/table.ts';
import { type Keys, type KeyUse, keysOf, keyUses, reloadableKeys } from '../../../../../shared/secrets/key-ring.ts';
import { readKeyRecord } from '../../../../../shared/store/keys/key-use.ts';
import { formatKeySecret, newKey } from '../../key-secret.ts';
import { databaseFile } from '../migration/migrate.ts';

export const keyName = (use: KeyUse): string => `lockkeeper/${use}-key`;

const secretsFile = (folder: string): string => join(folder, 'secrets.json');

/** The parser's error is dropped because it may quote a secret. @throws LockkeeperError KEY_INVALID */
export function openSecretsFile(folder: string): Vault {
  try {
    return openVault(secretsFile(folder));
  } catch {
    const hint = 'Repair it or restore it from a backup. If its keys are lost, move it away and run the command again.';
    const message = `${secretsFile(folder)} cannot be read. It must be JSON in UTF-8 or UTF-16, of at most ${formatSize(maxBytes.secretsFile)}.`;
    throw codedError('KEY_INVALID', message, hint);
  }
}

/** The ids of the repositories that have a scope in the state folder. */
export function storedRepositories(folder: string): string[] {
  const database = openDatabase(databaseFile(folder));
  try {
    return database
      .sql<{ id: string }>("SELECT DISTINCT repo_pk AS id FROM items WHERE repo_sk LIKE 'scope#%'")
      .map(({ id }) => id);
  } finally {
    database.close();
  }
}

/** Reads the state folder's keys. Generates them only while it has no state. @throws LockkeeperError KEY_CHANGED, KEY_INVALID */
export async function loadKeys(folder: string, table: Table): Promise<Keys> {
  const vault = openSecretsFile(folder);
  const missing = keyUses.filter((use) => vault.read('secret', keyName(use)) === undefined);
  if (missing.length > 0 && !(await readKeyRecord(table)) && storedRepositories(folder).length === 0)
    for (const use of missing) vault.write('secret', keyName(use), formatKeySecret({ key: newKey() }));
  return reloadableKeys(async () => readKeys(folder));
}

/** @throws LockkeeperError KEY_CHANGED, KEY_INVALID */
export function readKeys(folder: string): Keys {
  const vault = openSecretsFile(folder);
  const read = (use: KeyUse): string => {
    const secret = vault.read('secret', keyName(use));
    if (secret !== undefined) return secret;
    const message = `The state folder has state, but its ${use} key is missing from ${secretsFile(folder)}.`;
    throw codedError('KEY_CHANGED', message);
  };
  return keysOf({ fingerprint: read('fingerprint'), sealing: read('sealing') }, randomBytes);
}
