/** Puts together each role's `LOCKKEEPER_STATE`. The database has no key, so that comes from a file or a variable. */

import { randomBytes } from 'node:crypto';
import { advised, type Step } from '../../../shared/errors/advice.ts';
import { hasCode, orUndefined, type Problem, usageError } from '../../../shared/errors/error.ts';
import { ulids } from '../../../shared/platform/ids.ts';
import { addressText, parseAddress, withoutTlsFiles, withTlsFiles } from '../../../shared/platform/postgres/address.ts';
import { openPostgres } from '../../../shared/platform/postgres/database.ts';
import { disconnectScript, roleName } from '../../../shared/platform/postgres/roles/logins.ts';
import type { Statements } from '../../../shared/platform/postgres/statements.ts';
import { postgresTable } from '../../../shared/platform/postgres/table.ts';
import { keysOf } from '../../../shared/secrets/key-ring.ts';
import { type DatabaseRole, type RoleSide, roleSides } from '../../../shared/table/side.ts';
import { checkKeys } from '../backends/local/postgres/open.ts';
import { parseStateKey } from '../backends/state-key.ts';
import { formatStateSecret, type StateSecret } from '../checkout/state-secret.ts';
import { registerStateSecrets } from '../checkout/state-variables.ts';
import { type CurrentSecrets, readCurrentSecret } from '../doctor/ci/secret-parts.ts';
import type { Administrator, NewUrls } from './init-roles.ts';
import { assertAbsent, pairFile, readPairFile, readSecretFile, secretFile, writeSecretFile } from './secret-files.ts';

export type RoleSecrets = Partial<Record<RoleSide, StateSecret>>;

/**
 * Returns the secrets that are known to be current, and writes each to its file unless that is another state's.
 * @param given the value of `LOCKKEEPER_STATE`.
 */
export async function saveSecrets(admin: Administrator, urls: NewUrls, given?: StateSecret): Promise<RoleSecrets> {
  const { folder, certificates, context } = admin;
  const secrets: RoleSecrets = {};
  for (const side of roleSides) {
    const found = await currentSecret(admin, side, urls[side], given);
    if (!found) continue;
    const secret = { ...found, url: withTlsFiles(found.url, certificates) };
    registerStateSecrets({ ...context, environment: { LOCKKEEPER_STATE: formatStateSecret(secret) } });
    const saved = readSecretFile(secretFile(folder, side));
    if (saved && !isOfRole(admin, side, saved)) continue;
    writeSecretFile(folder, side, secret);
    secrets[side] = secret;
  }
  return secrets;
}

async function currentSecret(
  admin: Administrator,
  side: RoleSide,
  newUrl: string | undefined,
  given: StateSecret | undefined,
): Promise<StateSecret | undefined> {
  const saved = savedSecrets(admin, side, given);
  const key = await currentKey(admin, side, saved);
  if (key === undefined) return undefined;
  if (newUrl !== undefined) return { url: newUrl, key };
  for (const url of new Set(saved.map((one) => one.url))) if (await opensSameDatabase(admin, url)) return { url, key };
  return undefined;
}

/** A restored copy has the same roles and keys. Addresses cannot tell it from a pooler or another name of the host. */
async function opensSameDatabase({ database, certificates }: Administrator, url: string): Promise<boolean> {
  const opened = await openPostgres(withTlsFiles(url, certificates), { access: 'read' }).catch(() => undefined);
  if (!opened) return false;
  try {
    return opened.name === database.name || (await instanceOf(opened)) === (await instanceOf(database));
  } finally {
    await opened.close();
  }
}

export const instanceOf = async ({ query }: Statements): Promise<string> =>
  JSON.stringify(await query('SELECT current_database(), extract(epoch FROM pg_postmaster_start_time())::text'));

/** For each role whose saved secret still names the database that this one was copied from. */
export const otherDatabaseWarnings = (admin: Administrator, current: RoleSecrets, given?: StateSecret): Problem[] =>
  roleSides.flatMap((side): Problem[] => {
    const { name } = admin.database;
    const saved = savedSecrets(admin, side, given).flatMap(({ url }) => (url ? addressText(parseAddress(url)) : []));
    if (current[side] || saved.length === 0 || saved.includes(name)) return [];
    const message = `The ${side} role’s secret names ${saved[0]}, and does not open the state in ${name}. It was not used.`;
    const advice = advised({
      verb: 'state-init',
      flags: { 'new-password': side },
      to: 'have jobs use this database',
      how: 'and replace their secret',
    });
    return [{ code: 'STATE_DATABASE', message, ...advice }];
  });

/** A role's name has a random part, so it also tells states apart. */
export const isOfRole = ({ logins }: Administrator, side: DatabaseRole, { url }: StateSecret): boolean =>
  url === '' || orUndefined(() => parseAddress(url))?.user.startsWith(roleName(logins, side)) === true;

const savedSecrets = (admin: Administrator, side: RoleSide, given: StateSecret | undefined): StateSecret[] =>
  [given, readSecretFile(secretFile(admin.folder, side)), readPairFile(pairFile(admin.folder, side))].filter(
    (one): one is StateSecret => one !== undefined && isOfRole(admin, side, one),
  );

/** A file may be older than the last rotation. */
async function currentKey(
  { database }: Administrator,
  side: RoleSide,
  saved: readonly StateSecret[],
): Promise<string | undefined> {
  const store = { table: postgresTable(database, side), ids: ulids(database.clock) };
  for (const { key } of saved) {
    try {
      await checkKeys(store, keysOf(parseStateKey(key), randomBytes), 'read');
      return key;
    } catch (error) {
      if (!hasCode(error, 'KEY_CHANGED', 'KEY_INVALID')) throw error;
    }
  }
  return undefined;
}

export const missingKeyStep = (side: DatabaseRole): Step => ({
  verb: 'state-init',
  flags: { 'new-password': side },
  ...(side !== 'review' && {
    first: `set LOCKKEEPER_STATE to the role’s latest secret, or put its LOCKKEEPER_STATE_KEY in ${side}.env`,
  }),
});

/** @throws LockkeeperError USAGE if a new password would go into the file of another state. */
export function assertOwnFile(admin: Administrator, side: DatabaseRole): void {
  const saved = readSecretFile(secretFile(admin.folder, side));
  if (saved && !isOfRole(admin, side, saved)) assertAbsent(secretFile(admin.folder, side));
}

/** A CI host never shows a secret, so a new password would make the key in it unusable. @throws LockkeeperError USAGE */
export async function assertKeyAvailable(admin: Administrator, side: RoleSide, given?: StateSecret): Promise<void> {
  const { database, logins } = admin;
  const saved = savedSecrets(admin, side, given);
  // A session of the role may have locked the table that names the key.
  if (saved.length > 0 && !logins.missing.includes(side)) await database.query(disconnectScript(logins, side));
  if ((await currentKey(admin, side, saved)) !== undefined) return;
  throw usageError(
    `The new secret needs the ${side} role’s current key, which was not found. The password was not changed.`,
    { ...missingKeyStep(side), note: 'To lock the role out without it, add --force.' },
  );
}

/** The values for a CI host's secrets, in both forms. */
export function stateValues(
  folder: string,
  side: RoleSide,
  urls: NewUrls,
  secrets: RoleSecrets,
): Record<string, string> {
  const secret = secrets[side];
  if (!secret) return urls[side] ? { LOCKKEEPER_STATE_URL: urls[side] } : {};
  // The file's URL may name a committed certificate, which an older version can read too.
  const { url = '' } = readPairFile(pairFile(folder, side)) ?? {};
  return {
    LOCKKEEPER_STATE: formatStateSecret(secret),
    LOCKKEEPER_STATE_URL: withoutTlsFiles(url) === withoutTlsFiles(secret.url) ? url : secret.url,
    LOCKKEEPER_STATE_KEY: secret.key,
  };
}

/** Without a role's file, the database still names its keys, and the administrator's URL the server's authority. */
export async function describeSecrets(
  { database, logins, certificates: { ca } }: Administrator,
  secrets: RoleSecrets,
): Promise<CurrentSecrets> {
  const current: CurrentSecrets = {};
  for (const side of roleSides) {
    const secret = secrets[side];
    const known = secret
      ? { ...parseAddress(secret.url), ...secret }
      : { user: logins.names[side], files: ca ? { ca } : {} };
    current[side] = await readCurrentSecret(postgresTable(database, side), known);
  }
  return current;
}
