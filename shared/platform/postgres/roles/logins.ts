/** The roles' names, passwords and URLs. */
import { createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import pg from 'pg';
import { sha256Bytes } from '../../../json/sha256.ts';
import { type DatabaseRole, type RoleSide, roleSides } from '../../../table/side.ts';
import { parseAddress } from '../address.ts';
import type { Statements } from '../statements.ts';
import type { RoleNames } from './grants.ts';

export interface Logins {
  readonly names: RoleNames;
  /** The sides whose role is not on this server: both at first, and after a restore to another server. */
  readonly missing: readonly RoleSide[];
  /** `wasSetUp`: the server has the role, or the database its schema. A restore can lose either. */
  readonly review: { readonly name: string; readonly exists: boolean; readonly wasSetUp: boolean };
  /** The administrator, as the server knows it. */
  readonly administrator: string;
  /** Neon refuses a hashed password: https://neon.com/docs/manage/roles */
  readonly needsPlainPassword: boolean;
}

/** Holds all that the review role may use. */
export const reviewSchema = 'lockkeeper_review';

/** Older versions refuse a third row in `lockkeeper.roles`, so the name follows from production's. */
const reviewName = "(SELECT replace(role, '_production_', '_review_') FROM lockkeeper.roles WHERE side = 'production')";

export const roleName = ({ names, review }: Logins, role: DatabaseRole): string =>
  role === 'review' ? review.name : names[role];

/** Roles belong to the server and not to one database, so each database's names end in a random part. */
export async function readLogins({ query }: Statements): Promise<Logins> {
  const [[server], stored] = await Promise.all([
    query<{ administrator: string; neon: boolean; review: boolean; schema: boolean }>(
      `SELECT session_user AS administrator,
         EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = 'neon_superuser') AS neon,
         EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname::text = ${reviewName}) AS review,
         pg_catalog.to_regnamespace('${reviewSchema}') IS NOT NULL AS schema`,
    ),
    query<{ side: RoleSide; role: string; exists: boolean }>(
      'SELECT side, role, role IN (SELECT rolname::text FROM pg_catalog.pg_roles) AS exists FROM lockkeeper.roles',
    ),
  ]);
  const suffix = randomBytes(4).toString('hex');
  const of = (side: RoleSide): (typeof stored)[number] | undefined => stored.find((row) => row.side === side);
  const nameOf = (side: RoleSide): string => of(side)?.role ?? `lockkeeper_${side}_${suffix}`;
  return {
    names: { preview: nameOf('preview'), production: nameOf('production') },
    missing: roleSides.filter((side) => !of(side)?.exists),
    review: {
      name: nameOf('production').replace('_production_', '_review_'),
      exists: server?.review === true,
      wasSetUp: server?.review === true || (server?.schema === true && stored.length > 0),
    },
    administrator: server?.administrator ?? '',
    needsPlainPassword: server?.neon === true,
  };
}

/** Prefix of the `COMMENT ON ROLE` that dates the password. Restoring the schema changes neither of them. */
const passwordNote = 'Lockkeeper set the password at Unix time ';

/** In milliseconds, rounded down to a second. Older versions recorded none. */
export type PasswordTimes = Partial<Record<DatabaseRole, number>>;

export async function readPasswordTimes({ query }: Statements): Promise<PasswordTimes> {
  const rows = await query<{ side: DatabaseRole; seconds: string | null }>(
    `SELECT side, substring(pg_catalog.shobj_description(oid, 'pg_authid') FROM '^${passwordNote}([0-9]+)$') AS seconds
     FROM (SELECT side, role FROM lockkeeper.roles UNION ALL SELECT 'review', ${reviewName}) AS named
     JOIN pg_catalog.pg_roles ON rolname::text = role`,
  );
  return Object.fromEntries(rows.flatMap(({ side, seconds }) => (seconds ? [[side, Number(seconds) * 1000]] : [])));
}

/** Needs no escaping in a URL. Some servers ask for every class of character. */
export const newPassword = (): string => `Lk1-${randomBytes(24).toString('base64url')}`;

/** A SCRAM verifier (RFC 5802), so that the password does not reach the server's log. */
function verifierOf(password: string): string {
  const [salt, rounds] = [randomBytes(16), 4096];
  const salted = pbkdf2Sync(password, salt, rounds, 32, 'sha256');
  const keyFor = (party: string): Buffer => createHmac('sha256', salted).update(`${party} Key`).digest();
  const stored = sha256Bytes(keyFor('Client')).toString('base64');
  return `SCRAM-SHA-256$${rounds}:${salt.toString('base64')}$${stored}:${keyFor('Server').toString('base64')}`;
}

/**
 * Creates the role, or replaces its password and the settings that it gave itself.
 * With that search path, it runs no function that another role planted. A server that refuses the comment still gets the password.
 */
export function loginScript(logins: Logins, side: DatabaseRole, password: string): string {
  const [role, name] = [pg.escapeIdentifier(roleName(logins, side)), pg.escapeLiteral(roleName(logins, side))];
  const login = `LOGIN PASSWORD ${pg.escapeLiteral(logins.needsPlainPassword ? password : verifierOf(password))}`;
  return `DO $login$ BEGIN
      IF EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = ${name})
      THEN
        ALTER ROLE ${role} ${login};
        ALTER ROLE ${role} RESET ALL;
        EXECUTE format('ALTER ROLE %I IN DATABASE %I RESET ALL', ${name}, current_database());
      ELSE CREATE ROLE ${role} ${login};
      END IF;
      BEGIN
        EXECUTE format('COMMENT ON ROLE %I IS %L', ${name},
          '${passwordNote}' || floor(extract(epoch FROM clock_timestamp()))::text);
      EXCEPTION WHEN insufficient_privilege THEN NULL;
      END;
    END $login$;
    ALTER ROLE ${role} SET search_path = pg_catalog;`;
}

/** Ends the role's sessions, with the locks that they hold. Only a member of a role may do that. */
export function disconnectScript(logins: Logins, side: DatabaseRole): string {
  const name = pg.escapeLiteral(roleName(logins, side));
  return `DO $disconnect$ DECLARE is_member boolean := pg_catalog.pg_has_role(${name}, 'USAGE'); BEGIN
      IF NOT is_member THEN EXECUTE format('GRANT %I TO %I', ${name}, current_user); END IF;
      PERFORM pg_catalog.pg_terminate_backend(pid) FROM pg_catalog.pg_stat_activity WHERE usename = ${name};
      IF NOT is_member THEN EXECUTE format('REVOKE %I FROM %I', ${name}, current_user); END IF;
    END $disconnect$;`;
}

/** The administrator's URL with another login. A pooler may route by what follows the name, as in `postgres.<project>`. */
export function roleUrl(administratorUrl: string, logins: Logins, side: DatabaseRole, password: string): string {
  const { user, database } = parseAddress(administratorUrl);
  const route = user.startsWith(logins.administrator) ? user.slice(logins.administrator.length) : '';
  const login = { user: encodeURIComponent(roleName(logins, side) + route), password };
  const url = new URL(administratorUrl.trim());
  const kept = url.search.split(/^\?|&/).filter((pair) => pair && !/^(user|password)=/.test(pair));
  // A URL without a host, as for a Unix socket, has no place for the login but its parameters.
  if (url.hostname) Object.assign(url, { username: login.user, password });
  else kept.push(`user=${login.user}`, `password=${password}`);
  // The database defaults to the user's name.
  if (url.pathname.length <= 1) url.pathname = `/${encodeURIComponent(database)}`;
  url.search = kept.join('&');
  return url.href;
}
