import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { orUndefined, usageError } from '../../../shared/errors/error.ts';
import { createFile, writeError } from '../../../shared/platform/write-file.ts';
import type { CommandResult } from '../../queries/result.ts';
import { connectState, readStateKey } from '../backends/local/postgres/open.ts';
import { type KeySecrets, nextStateValue } from '../backends/state-key.ts';
import type { Context } from '../model/context.ts';
import type { KeyStore } from './survey.ts';

interface KeyChange {
  /** Whether the command may change a key. */
  readonly writes: boolean;
  /** A reset also works without the variable. */
  readonly mayLackKey: boolean;
  readonly output: string | undefined;
}

/**
 * The keys are in a variable, which only the user can change, so a new value goes to a private file.
 * Nothing is written to the database. @throws LockkeeperError USAGE, KEY_INVALID
 */
export async function withPostgresKeys(
  url: string,
  { writes, mayLackKey, output }: KeyChange,
  context: Context,
  use: (store: KeyStore) => Promise<CommandResult>,
): Promise<CommandResult> {
  if (writes && output === undefined)
    throw usageError(
      'The keys of this state are in LOCKKEEPER_STATE or LOCKKEEPER_STATE_KEY, so its new value must be written to a file.',
      'Repeat the command with --output <file>, outside the repository.',
    );
  const file = resolve(context.cwd, output ?? '');
  if (writes && existsSync(file))
    throw usageError(`${file} already exists, and was not overwritten.`, 'Name another file with --output.');
  const before = mayLackKey ? orUndefined(() => readStateKey(context)) : readStateKey(context);
  let secrets: Partial<KeySecrets> | undefined = before;
  const { store, database, side, close } = await connectState(url, 'read', context);
  const result = await use({
    table: store.table,
    async repositories() {
      const text = "SELECT DISTINCT repo_pk AS id FROM lockkeeper.items WHERE side = $1 AND repo_sk LIKE 'scope#%'";
      return database.hasSchema ? (await database.query<{ id: string }>(text, [side])).map(({ id }) => id) : [];
    },
    read: async (key) => secrets?.[key],
    async write(key, secret) {
      secrets = { ...secrets, [key]: secret };
    },
  }).finally(close);
  if (secrets === before) return result;
  const { variable, value } = nextStateValue(secrets as KeySecrets, context.environment);
  try {
    createFile(file, `${value}\n`, 0o600);
  } catch (error) {
    throw writeError(file, error, 'Name another file with --output.');
  }
  const next = `This takes effect when you set ${variable} to the content of ${file}, wherever it is set. Then delete the file.\n`;
  return {
    ...result,
    document: { ...result.document, file, variable },
    text: (screen) => `${result.text(screen)}${next}`,
  };
}
