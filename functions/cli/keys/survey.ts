import { randomBytes } from 'node:crypto';
import { problemOf } from '../../../shared/errors/error.ts';
import type { Entry } from '../../../shared/model/ledger/entry.ts';
import type { Table } from '../../../shared/ports/table.ts';
import { isAccountedFor, type KeyUse, keyUses, ringIds } from '../../../shared/secrets/key-ring.ts';
import { encryptionKey, fingerprintKey, type KeySecret, parseKeySecret } from '../../../shared/secrets/keys.ts';
import { type KeyIds, keysNeededBy, listScopes, readKeyRecord } from '../../../shared/store/keys/key-use.ts';
import { readClaim } from '../../../shared/store/lease/claim.ts';
import { readHead } from '../../../shared/store/ledger/head.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { hasMoved } from '../../../shared/store/moves/move-mark.ts';
import { runSecretsKey, type ScopeAddress, scopeKey } from '../../../shared/table/keys.ts';
import { inBatches } from '../../../shared/table/write.ts';

/** The two key secrets of a state folder or an installation, and the state that was written with them. */
export interface KeyStore {
  readonly table: Table;
  /** The ids of all repositories with state. */
  repositories(): Promise<string[]>;
  read(use: KeyUse): Promise<string | undefined>;
  write(use: KeyUse, secret: string): Promise<void>;
}

export interface KeyState {
  readonly use: KeyUse;
  /** Undefined if the secret is missing or invalid. */
  readonly secret: KeySecret | undefined;
  readonly id: string | undefined;
  readonly previous: readonly string[];
  /** Ids of keys that the state names and that are neither available nor retired. */
  readonly missing: readonly string[];
}

export interface KeySurvey {
  readonly keys: readonly KeyState[];
  /** The ledger lines and unfinished runs that still need a previous key. */
  readonly behind: readonly string[];
}

interface KeyUser extends KeyIds {
  readonly name: string;
}

/** Compares the keys with everything that was written with one. */
export async function surveyKeys(store: KeyStore): Promise<KeySurvey> {
  const { table } = store;
  const recorded = await readKeyRecord(table);
  const repositories = await inBatches(await store.repositories(), async (id) =>
    (await hasMoved(table, id)) ? [] : [id],
  );
  const scopes = await listScopes(table, repositories.flat());
  const lines = (await inBatches(scopes, (at) => linesOf(table, at))).flat();
  const keys: KeyState[] = [];
  for (const use of keyUses) {
    const needed = [...(recorded ? [recorded[use]] : []), ...lines.flatMap((line) => line[use])];
    keys.push(stateOf(use, await store.read(use), needed));
  }
  const users = [...lines, ...(await unfinishedRuns(table, scopes))];
  const isBehind = (user: KeyUser) => keys.some(({ use, previous }) => user[use].some((id) => previous.includes(id)));
  return { keys, behind: users.filter(isBehind).map(({ name }) => name) };
}

function stateOf(use: KeyUse, text: string | undefined, needed: readonly string[]): KeyState {
  try {
    const key = use === 'fingerprint' ? fingerprintKey(text ?? '') : encryptionKey(text ?? '', randomBytes);
    const missing = [...new Set(needed)].filter((id) => !isAccountedFor(key, id));
    return { use, secret: parseKeySecret(text ?? ''), id: key.id, previous: ringIds(key).slice(1), missing };
  } catch (error) {
    // With a usable key beside an invalid one, a reset would discard the usable key.
    const { key, previous } = parseKeySecret(text ?? '');
    if (problemOf(error).code !== 'KEY_INVALID' || (key !== '' && previous.length > 0)) throw error;
    return { use, secret: undefined, id: undefined, previous: [], missing: [...new Set(needed)] };
  }
}

/** An entry that was handed to a line waits in the claim until that line's next apply. */
async function linesOf(table: Table, at: ScopeAddress): Promise<KeyUser[]> {
  const users: KeyUser[] = [];
  for (const { line, entries } of await readLedger(table, scopeKey(at))) {
    const handed: Entry[] = [];
    for (const entry of entries.filter(({ use }) => use))
      handed.push(...[(await readClaim({ table }, entry))?.handed ?? []].flat());
    const name = `line ${line} in ${at.environment}, scope ${at.scope} (plan ${at.plan}, repository ${at.repository})`;
    users.push({ name, ...keysNeededBy([{ entries: [...entries, ...handed] }]) });
  }
  return users;
}

async function unfinishedRuns(table: Table, scopes: readonly ScopeAddress[]): Promise<KeyUser[]> {
  const active = (await table.list({ index: 'due', partition: 'open' })).flatMap(({ item, id }) =>
    item === 'run' ? [String(id)] : [],
  );
  const paused = await inBatches(scopes, async (at) => (await readHead(table, scopeKey(at)))?.openRuns ?? []);
  const ids = [...new Set([...active, ...paused.flat()])];
  const users = await inBatches(ids, async (id) => {
    const keys = (await table.get(runSecretsKey(id)))?.['keys'] as KeyIds | undefined;
    if (!keys) return [];
    return [
      { name: `run ${id.slice(0, 12)}`, fingerprint: keys.fingerprint.slice(0, 1), sealing: keys.sealing.slice(0, 1) },
    ];
  });
  return users.flat();
}
