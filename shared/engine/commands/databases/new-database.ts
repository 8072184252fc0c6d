/** Tells whether a command has another database than in an earlier attempt. A new password alone does not count. */

import { sha256 } from '../../../json/sha256.ts';
import type { Entry } from '../../../model/ledger/entry.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import type { DatabaseMarks } from '../../../model/ledger/migration-record.ts';
import type { ResourceMark } from '../../../model/ledger/resource-marks.ts';
import { databasesIn } from '../../../model/op/database.ts';
import type { LineResult } from '../../../model/run/lines/line-result.ts';

/** A line whose resource holds the command's data. */
export interface CommandDatabase {
  readonly line: string;
  readonly entries: readonly Entry[];
  readonly marks: readonly ResourceMark[];
  readonly result: LineResult | undefined;
  /** The command connects to this database through `env`. If false, it only runs after the database's line. */
  readonly isUsed: boolean;
  /** Whether a command's or stack's output in `env` leads to it. */
  readonly relay?: 'proven' | 'possible';
  /** The plan would create or replace it. */
  readonly isPlanned: boolean;
  /** The database whose rows it starts with. */
  readonly parent?: Identity;
}

/** PostgreSQL's own port, PgBouncer's and Supavisor's. */
const usualPorts: readonly number[] = [5432, 6432, 6543];

/** `<server>/<database>` for each URL, as digests. A shared pooler has the server after a dot in the user name. */
export const addressesIn = (values: readonly string[]): string[] =>
  values
    .flatMap((value) => databasesIn(value.replace(/^mysql2?/, 'postgres')))
    .map(({ host, port, user, database }) => {
      const server = [host.replace('-pooler.', '.'), usualPorts.includes(port) ? '' : port, user.split('.')[1]];
      return [server.join(' '), database].map((part) => sha256(part).slice(0, 8)).join('/');
    });

interface Current {
  readonly databases: readonly CommandDatabase[];
  readonly inputs: DatabaseMarks;
}

export function isNewDatabase({ databases, inputs }: Current, earlier: DatabaseMarks): boolean {
  const [now = [], before = []] = [inputs.addresses, earlier.addresses];
  const used = databases.filter(({ isUsed }) => isUsed);
  const isRenewed = (database: CommandDatabase): boolean => isRenewedSince(earlier, database);
  if (databases.some((database) => database.relay === 'proven' && isRenewed(database))) return true;
  if (used.length === 0) return now.length > 0 ? areDisjoint(now, before) : databases.some(isRenewed);
  const known = used.filter((database) => isKnownTo(earlier, database));
  if (known.length > 0)
    return known.some(isRenewed) || areDisjoint(now.map(databaseNameIn), before.map(databaseNameIn));
  if (used.some(isRenewed)) return true;
  const marks = used.flatMap((database) => database.marks);
  // An adopted database may be the one that a secret named before.
  return areDisjoint(now, before) || (earlier.addresses !== undefined && marks.some(({ fact }) => fact === 'created'));
}

/** Whether `env` names a further database beside one of the earlier attempt. */
export function hasGainedDatabase({ databases, inputs }: Current, earlier: DatabaseMarks): boolean {
  const byAddress = (inputs.addresses ?? []).map((address) => earlier.addresses?.includes(address));
  const byLine = databases.filter(({ isUsed }) => isUsed).map((database) => isKnownTo(earlier, database));
  return [byAddress, byLine].some((known) => known.includes(true) && known.includes(false));
}

/** Names the marks of databases that a seed only waits for. Recording them would make those count as seeded. */
export function unreachedMarks(databases: readonly CommandDatabase[], addresses: readonly string[]): string[] {
  const used = databases.filter(({ isUsed }) => isUsed);
  // A secret or a literal URL may lead to any of the databases.
  if (used.length === 0 || new Set(addresses).size > used.length) return [];
  const namesOf = ({ marks }: CommandDatabase): string[] => marks.map(({ name }) => name);
  const reached = databases.filter(({ isUsed, relay }) => isUsed || relay).flatMap(namesOf);
  return databases.flatMap(namesOf).filter((name) => !reached.includes(name));
}

export const isKnownTo = ({ resources }: DatabaseMarks, { marks }: CommandDatabase): boolean =>
  marks.some(({ name }) => name in resources);

export const databaseNameIn = (address: string): string => address.slice(address.indexOf('/'));

export const isRenewedSince = (earlier: DatabaseMarks, { marks, isPlanned }: CommandDatabase): boolean =>
  isPlanned || marks.some(({ name, digest }) => (earlier.resources[name] ?? digest) !== digest);

export const areDisjoint = (a: readonly string[], b: readonly string[]): boolean =>
  a.length > 0 && b.length > 0 && !a.some((item) => b.includes(item));
