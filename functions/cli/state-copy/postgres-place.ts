import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { codedError, usageError } from '../../../shared/errors/error.ts';
import { parseAddress } from '../../../shared/platform/postgres/address.ts';
import { openPostgres, type PostgresDatabase } from '../../../shared/platform/postgres/database.ts';
import { postgresObjects } from '../../../shared/platform/postgres/objects.ts';
import { postgresTable } from '../../../shared/platform/postgres/table.ts';
import { createDatabase } from '../../../shared/platform/sqlite/database.ts';
import { replaceFile } from '../../../shared/platform/write-file.ts';
import { absent } from '../../../shared/ports/table.ts';
import { credentialParts } from '../../../shared/redact/credentials.ts';
import { keyUses } from '../../../shared/secrets/key-ring.ts';
import { parseKeySecret } from '../../../shared/secrets/keys.ts';
import { keyRecordKey } from '../../../shared/store/keys/key-use.ts';
import type { StoreSide } from '../../../shared/table/side.ts';
import { write } from '../../../shared/table/write.ts';
import { confirmRepository } from '../backends/local/identity/identify.ts';
import { createStateFolder } from '../backends/local/state/state-folder.ts';
import { createLocalStore } from '../backends/local/state/store.ts';
import { type KeySecrets, nextStateValue, parseStateKey } from '../backends/state-key.ts';
import { resolveCheckout } from '../checkout/release.ts';
import { parseStateSecret } from '../checkout/state-secret.ts';
import { refuseReviewRole, stateAccessIn } from '../checkout/state-variables.ts';
import type { Context } from '../model/context.ts';
import type { Target } from '../model/input.ts';
import { keysOfPart, withPreviousKeys } from './carry-keys.ts';
import type { CopyEnd, Part, PlaceUse } from './copy-end.ts';

type PlaceContext = Context & Pick<Target, 'stateDir'>;

/**
 * A store with roles needs both sides: the administrator's URL, or production's and the preview role's.
 * @param prefix the variable of the secret. The preview role's ends in `_PREVIEW`. Each can be given as `_URL` and `_KEY`.
 * @throws LockkeeperError USAGE, KEY_INVALID, STATE_ROLE, STATE_DATABASE, STORE_UNREACHABLE
 */
export async function openPostgresPlace(prefix: string, use: PlaceUse, context: PlaceContext): Promise<CopyEnd> {
  const { environment, redactor } = context;
  const named = {
    ...environment,
    LOCKKEEPER_STATE: undefined,
    LOCKKEEPER_STATE_URL: stateAccessIn(environment, prefix).url,
  };
  const { repository } = await resolveCheckout(context.cwd, named);
  const empty = createDatabase(':memory:');
  const opened: PostgresDatabase[] = [];
  async function close(): Promise<void> {
    empty.close();
    for (const database of opened) await database.close();
  }
  async function connect(variable: string, hint: string): Promise<PostgresDatabase> {
    refuseReviewRole(environment, variable);
    const { url } = stateAccessIn(environment, variable);
    if (!url) throw usageError(`${variable}_URL is not set, nor is ${variable}.`, hint);
    // Masking the whole URL would also hide the host and the database, which the result names.
    for (const secret of [...credentialParts(url), parseAddress(url).password]) redactor.register(secret, variable);
    const database = await openPostgres(url, { access: use.role === 'source' ? 'read' : use.access });
    opened.push(database);
    return database;
  }
  function partOf(database: PostgresDatabase, side: StoreSide): Part {
    const variable = `${prefix}${side === 'preview' ? '_PREVIEW' : ''}`;
    const ports = database.hasSchema && {
      table: postgresTable(database, side),
      objects: postgresObjects(database, side),
    };
    const part: Part = {
      side,
      store: { ...createLocalStore(empty, context), clock: database.clock, ...ports },
      secrets: parseStateKey(stateAccessIn(environment, variable).key, `${variable}_KEY`),
      saveKeys: (secrets) => saveKeyFile(part, secrets, variable, context),
    };
    return part;
  }
  async function partsOf(main: PostgresDatabase): Promise<CopyEnd['parts']> {
    if (main.side === 'single') return [partOf(main, 'single')];
    const hint =
      `Set ${prefix} to production’s secret and ${prefix}_PREVIEW to the preview role’s. ` +
      `With separate keys, ${prefix}_URL may be the administrator’s URL.`;
    if (main.side === 'preview') throw codedError('STATE_ROLE', 'The preview role cannot copy the state.', hint);
    const preview = main.side === undefined ? main : await connect(`${prefix}_PREVIEW`, hint);
    if (preview !== main && (preview.side !== 'preview' || preview.name.split('/')[1] !== main.name.split('/')[1]))
      throw codedError(
        'STATE_ROLE',
        `${prefix}_PREVIEW or ${prefix}_PREVIEW_URL is not the preview role of ${main.name}.`,
        hint,
      );
    return [partOf(main, 'production'), partOf(preview, 'preview')];
  }
  try {
    const main = await connect(prefix, 'Set the first to the database’s URL, or the second to production’s secret.');
    const parts = await partsOf(main);
    const { id } = await confirmRepository(
      parts.map(({ store }) => store.table),
      context,
    );
    return {
      kind: 'postgres',
      name: `PostgreSQL at ${main.name}`,
      repository: { ...repository, id },
      parts,
      flags: {},
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

/** The database only learns the ids of its current keys. The list goes to a private file, for the user's CI. */
async function saveKeyFile(
  part: Part,
  secrets: KeySecrets,
  from: string,
  context: PlaceContext,
): Promise<string | undefined> {
  const { fingerprint, sealing } = keysOfPart(part);
  await write(
    part.store,
    keyRecordKey,
    { put: { format: 1, fingerprint: fingerprint.id, sealing: sealing.id } },
    absent,
  );
  if (keyUses.every((use) => secrets[use] === part.secrets[use])) return undefined;
  const name = `${part.side === 'single' ? 'state' : part.side}-key-${sealing.id}.txt`;
  const file = join(createStateFolder(context.cwd, context.stateDir, false), name);
  // The file may hold the keys of an earlier copy, which the variable does not have yet.
  const earlier = existsSync(file) ? keysInFile(file) : secrets;
  const merged = (use: keyof KeySecrets): string => {
    const { previous, retired } = parseKeySecret(earlier[use]);
    return withPreviousKeys(secrets[use], previous, retired);
  };
  const next = { fingerprint: merged('fingerprint'), sealing: merged('sealing') };
  const { variable, value } = nextStateValue(next, context.environment, from);
  replaceFile(file, `${value}\n`, 0o600);
  const whose = part.side === 'single' ? '' : `the ${part.side} role’s `;
  return `Set ${whose}${variable} to the contents of ${file}, which adds the source’s keys. Then delete it.`;
}

function keysInFile(file: string): KeySecrets {
  const text = readFileSync(file, 'utf8');
  return parseStateKey(text.startsWith('lks') ? parseStateSecret(text, file).key : text, file);
}
