import { randomBytes } from 'node:crypto';
import { advised, type Step } from '../../../../../shared/errors/advice.ts';
import { codedError, LockkeeperError } from '../../../../../shared/errors/error.ts';
import { openPostgres, type PostgresDatabase } from '../../../../../shared/platform/postgres/database.ts';
import { postgresObjects } from '../../../../../shared/platform/postgres/objects.ts';
import { isProductionExposed, otherSideOf } from '../../../../../shared/platform/postgres/roles/other-side.ts';
import { postgresTable } from '../../../../../shared/platform/postgres/table.ts';
import { createDatabase } from '../../../../../shared/platform/sqlite/database.ts';
import { absent, type Table } from '../../../../../shared/ports/table.ts';
import { isAccountedFor, type Keys, keysOf, keyUses } from '../../../../../shared/secrets/key-ring.ts';
import { keyRecordKey, readKeyRecord } from '../../../../../shared/store/keys/key-use.ts';
import { yieldToProduction } from '../../../../../shared/store/sides/yield-to-production.ts';
import type { StoreSide } from '../../../../../shared/table/side.ts';
import { type Writer, write } from '../../../../../shared/table/write.ts';
import { refuseReviewRole, stateAccessIn } from '../../../checkout/state-variables.ts';
import { type Context, noteFor } from '../../../model/context.ts';
import { type KeySecrets, keysIn, parseStateKey } from '../../state-key.ts';
import { createLocalStore, type LocalStore } from '../state/store.ts';

export interface OpenState {
  readonly database: PostgresDatabase;
  readonly side: StoreSide;
  /** Its queues are in this process's memory. */
  readonly store: LocalStore;
  close(): Promise<void>;
}

/** Reads the state's key and registers its keys for masking. @throws LockkeeperError KEY_INVALID, STATE_ROLE */
export function readStateKey({ environment, redactor }: Pick<Context, 'environment' | 'redactor'>): KeySecrets {
  refuseReviewRole(environment);
  const secrets = parseStateKey(stateAccessIn(environment).key);
  for (const key of keysIn(secrets)) redactor.register(key, 'LOCKKEEPER_STATE_KEY');
  return secrets;
}

export const stateKeys = (context: Context): Keys => keysOf(readStateKey(context), randomBytes);

/** Connects without looking at the key. Only `write` creates the schema. */
export async function connectState(url: string, access: 'read' | 'write', context: Context): Promise<OpenState> {
  refuseReviewRole(context.environment);
  // Refuses variables that contradict each other.
  stateAccessIn(context.environment);
  const database = await openPostgres(url, {
    access,
    onWait: (reason) => context.reporter.note(`${reason} Waiting for it.`),
  });
  const side = await sideOf(database, access, context).catch(async (error: unknown) => {
    await database.close();
    throw error;
  });
  const memory = createDatabase(':memory:');
  const ports = { table: tableOf(database, side), objects: postgresObjects(database, side) };
  return {
    database,
    side,
    // A database without the schema reads as an empty state.
    store: createLocalStore(memory, context, { clock: database.clock, ...(database.hasSchema && ports) }),
    async close() {
      memory.close();
      await database.close();
    },
  };
}

export const separateRolesStep: Step = {
  verb: 'state-init',
  first: 'take away its memberships and its SUPERUSER or BYPASSRLS',
  how: 'as the administrator',
};

/** @throws LockkeeperError STATE_ROLE if the state has roles and the URL has neither. */
async function sideOf(database: PostgresDatabase, access: 'read' | 'write', context: Context): Promise<StoreSide> {
  if (database.side === undefined)
    throw codedError(
      'STATE_ROLE',
      'This state has a preview role and a production role, and LOCKKEEPER_STATE_URL has neither.',
      'Unset it, and set LOCKKEEPER_STATE to the text of preview.secret or production.secret, which state init wrote.',
    );
  if (database.side === 'production' && access === 'write' && (await isProductionExposed(database)))
    noteFor(context)('STATE_SHARED: the preview role can reach production’s state.', separateRolesStep);
  return database.side;
}

/** A side's table, with what it sees of the other side (P16). */
function tableOf(database: PostgresDatabase, side: StoreSide): Table {
  const table = postgresTable(database, side);
  if (side === 'single') return table;
  const otherSide = otherSideOf(database, side);
  return side === 'preview' ? yieldToProduction(table, otherSide, database.clock) : { ...table, otherSide };
}

/**
 * Connects, and compares the key with the one that the state names. The first write names it.
 * @throws LockkeeperError KEY_INVALID, KEY_CHANGED, STORE_UNREACHABLE
 */
export async function openState(
  url: string,
  access: 'read' | 'write',
  context: Context,
): Promise<OpenState & { readonly keys: Keys }> {
  const keys = stateKeys(context);
  const state = await connectState(url, access, context);
  try {
    await checkKeys(state.store, keys, access);
    return { ...state, keys };
  } catch (error) {
    await state.close();
    throw error;
  }
}

/** @throws LockkeeperError KEY_CHANGED */
export async function checkKeys(store: Writer, keys: Keys, access: 'read' | 'write'): Promise<void> {
  const recorded = await readKeyRecord(store.table);
  if (!recorded) {
    const put = { format: 1, fingerprint: keys.fingerprint.id, sealing: keys.sealing.id };
    const isFirst = access === 'read' || (await write(store, keyRecordKey, { put }, absent)).won;
    return isFirst ? undefined : checkKeys(store, keys, access);
  }
  // mutation-point: runner.wrong-key
  const use = keyUses.find((one) => !isAccountedFor(keys[one], recorded[one]));
  if (use === undefined) return;
  throw new LockkeeperError({
    code: 'KEY_CHANGED',
    message: `The key in LOCKKEEPER_STATE or LOCKKEEPER_STATE_KEY is not the key of this state, which was written with ${use} key ${recorded[use]}, not ${keys[use].id}. Nothing was changed.`,
    ...advised('Use the latest value for this database and role.', {
      verb: 'keys',
      name: 'reset',
      when: 'If that key is lost',
      to: 'see how to continue without it',
    }),
    details: { key: use, needed: recorded[use], current: keys[use].id },
  });
}
