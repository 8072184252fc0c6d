/** The work of the `state init` command, on the administrator's connection. */
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { codedError, hasCode } from '../../../shared/errors/error.ts';
import { type PostgresAddress, parseAddress, withTlsFiles } from '../../../shared/platform/postgres/address.ts';
import type { PostgresDatabase } from '../../../shared/platform/postgres/database.ts';
import {
  divideScript,
  installRoles,
  readUndivided,
  type Undivided,
} from '../../../shared/platform/postgres/roles/divide.ts';
import {
  disconnectScript,
  type Logins,
  loginScript,
  newPassword,
  roleUrl,
} from '../../../shared/platform/postgres/roles/logins.ts';
import { postgresTable } from '../../../shared/platform/postgres/table.ts';
import { keyUses } from '../../../shared/secrets/key-ring.ts';
import { parseKeySecret } from '../../../shared/secrets/keys.ts';
import { isLive, type Lease } from '../../../shared/store/lease/lease.ts';
import type { IsProtected } from '../../../shared/store/sides/sort-state.ts';
import { scopeText } from '../../../shared/table/keys.ts';
import { type DatabaseRole, type RoleSide, roleSides } from '../../../shared/table/side.ts';
import { checkKeys, readStateKey, stateKeys } from '../backends/local/postgres/open.ts';
import { formatStateKey, type KeySecrets } from '../backends/state-key.ts';
import type { Context } from '../model/context.ts';
import { assertAbsent, createPairFile, pairFile, prepareFolder, replaceUrlInFile, secretFile } from './secret-files.ts';

export interface Administrator {
  readonly url: string;
  /** The content of the files that the URL names. */
  readonly certificates: PostgresAddress['files'];
  readonly database: PostgresDatabase;
  readonly logins: Logins;
  /** Where the secrets go. */
  readonly folder: string;
  readonly context: Context;
}

/** The URLs whose passwords were just made. */
export type NewUrls = Partial<Record<RoleSide, string>>;

const newKey = (): string => randomBytes(32).toString('base64url');

/** Paths inside the repository stay in `LOCKKEEPER_STATE_URL`, because a workflow may pin a version that reads only paths. */
function portableUrl({ url, certificates }: Administrator): string {
  const isOutside = Object.values(parseAddress(url).files).some((path) => isAbsolute(path) || path.startsWith('..'));
  return isOutside ? withTlsFiles(url, certificates) : url;
}

export function newLogin(admin: Administrator, side: DatabaseRole): { url: string; script: string } {
  const { logins, context } = admin;
  const password = newPassword();
  context.redactor.register(password, 'LOCKKEEPER_STATE_URL');
  return { url: roleUrl(portableUrl(admin), logins, side, password), script: loginScript(logins, side, password) };
}

/**
 * Creates both roles, and gives each its part of the state so far.
 * @param protection is asked only if there is state.
 */
export async function createRoles(
  admin: Administrator,
  protection: (state: Undivided) => Promise<IsProtected>,
): Promise<{ readonly urls: NewUrls; readonly hadState: boolean }> {
  const { database, logins, folder } = admin;
  const state = await readUndivided(database);
  const hadState = state.items.length > 0;
  assertNoLiveLease(state, database.clock.now());
  const keys = hadState ? await keysAfterDividing(admin) : { preview: newKey(), production: newKey() };
  const divide = divideScript(state, hadState ? await protection(state) : () => true);
  const made = { preview: newLogin(admin, 'preview'), production: newLogin(admin, 'production') };
  const written: string[] = [];
  try {
    // Write the secret files before changing the database, because they hold the only copy of production's key.
    prepareFolder(folder);
    for (const side of roleSides) {
      assertAbsent(secretFile(folder, side));
      createPairFile(pairFile(folder, side), made[side].url, keys[side]);
      written.push(pairFile(folder, side));
    }
    await installRoles(database, logins.names, [made.preview.script, made.production.script, divide]);
  } catch (error) {
    if (!hasCode(error, 'STORE_UNREACHABLE')) for (const file of written) rmSync(file);
    throw error;
  }
  return { urls: { preview: made.preview.url, production: made.production.url }, hadState };
}

function assertNoLiveLease({ items }: Undivided, now: number): void {
  const isLiveLease = ({ item }: Undivided['items'][number]): boolean =>
    item.pk.startsWith('SCOPE#') && item.sk === 'LEASE' && isLive(item as unknown as Lease, now);
  const lease = items.find(isLiveLease)?.item;
  if (!lease) return;
  const run = String(lease['holder']).slice(0, 12);
  throw codedError(
    'STATE_DATABASE',
    `Run ${run} is writing in ${scopeText(lease.pk)}. Nothing was changed.`,
    { verb: 'cancel', run, when: 'If its job was killed' },
    { verb: 'state-init', when: 'Once it has ended', how: 'again' },
  );
}

/** Previews keep the key. Production gets a new one, and the old one to read what it has stored so far. */
async function keysAfterDividing({ database, context }: Administrator): Promise<Record<RoleSide, string>> {
  const secrets = readStateKey(context);
  await checkKeys({ table: postgresTable(database, 'single'), ids: { fresh: newKey } }, stateKeys(context), 'read');
  const rotated = keyUses.map((use) => {
    const { key, previous, retired } = parseKeySecret(secrets[use]);
    return [use, JSON.stringify({ key: newKey(), previous: [key, ...previous], retired })];
  });
  const given = String(context.environment['LOCKKEEPER_STATE_KEY']).trim();
  return {
    preview: /^[\w+/=:-]+$/.test(given) ? given : formatStateKey(secrets),
    production: formatStateKey(Object.fromEntries(rotated) as KeySecrets),
  };
}

/**
 * Gives the role a new password and ends its sessions. Takes no lock on the tables, which those sessions may hold.
 * Creates the role if this server does not have it.
 */
export async function replacePassword(admin: Administrator, side: RoleSide): Promise<string> {
  const { database, logins, folder } = admin;
  const { url, script } = newLogin(admin, side);
  prepareFolder(folder);
  // A session of the role can hold up a change of its password, and can connect again until that is done.
  if (!logins.missing.includes(side)) await database.query(disconnectScript(logins, side));
  await database.query(script);
  replaceUrlInFile(pairFile(folder, side), url);
  await database.query(disconnectScript(logins, side));
  return url;
}
