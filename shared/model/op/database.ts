import { orUndefined } from '../../errors/error.ts';
import type { Params } from '../config/plan.ts';
import type { OpCall } from './call.ts';
import type { Outputs } from './resource.ts';
import type { ResolvedParams } from './value.ts';

/** Where a PostgreSQL connection string leads. It holds no password. */
export interface DatabaseAddress {
  /** In lower case, or the folder of a Unix socket. */
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly database: string;
}

/** For an op whose resources are PostgreSQL servers, one of which may hold Lockkeeper's own state. */
export interface DatabaseOp {
  /**
   * Names the server, in the same way for its pooled and direct addresses. Undefined for another provider's. Pure.
   */
  serverOf(address: DatabaseAddress): string | undefined;
  /** Finds that server in the line's account, or returns undefined. Writes nothing. */
  locate(server: string, call: OpCall): Promise<DatabaseLocation | undefined>;
  /** Why the resource must not be rebuilt, such as `is protected`. Without this, none is. Writes nothing. */
  whyKept?(id: string, call: OpCall): Promise<string | undefined>;
  /** A connection string to the database that a new resource would copy, if it has one. Writes nothing. */
  parentUrl?(params: ResolvedParams, outputs: Outputs, call: OpCall): Promise<string | undefined>;
  /** The output that connects to the resource itself, without a pooler. */
  readonly urlOutput?: string;
  /** The key of the resource whose rows a new one starts with, if the line names it. Pure. */
  copiedKey?(params: Params): string | undefined;
}

export interface DatabaseLocation {
  /** The id and label of the resource that the server belongs to. */
  readonly id: string;
  readonly label: string;
  /** `permanent`: the op never deletes or resets it. `temporary`: it was made to be deleted, like a preview's copy. */
  readonly lifetime?: 'permanent' | 'temporary' | undefined;
  /** A sentence on what the account's other resources, or its credential, can get of the server's data. */
  readonly exposure: string;
}

const decoded = (text: string): string => orUndefined(() => decodeURIComponent(text)) ?? text;

/** Undefined if the text is not a URL. Parameters win over the URL's other parts, as in PostgreSQL's clients. */
export function databaseAddress(text: string): DatabaseAddress | undefined {
  // A URL with a user needs a host, which the address of a socket may leave out.
  const url = URL.parse(text.trim().replace('@/', '@localhost/'));
  if (!url) return undefined;
  const part = (name: string, inUrl: string): string => url.searchParams.get(name) || decoded(inUrl);
  const host = part('host', url.hostname) || 'localhost';
  const user = part('user', url.username);
  return {
    host: host.startsWith('/') ? host : host.toLowerCase().replace(/\.$/, ''),
    port: Number(part('port', url.port) || 5432),
    user,
    database: part('dbname', url.pathname.slice(1)) || user,
  };
}

/** The databases that a text names by URL, also inside JSON, a command line or a JDBC URL. */
export const databasesIn = (text: string): DatabaseAddress[] =>
  (text.match(/postgres(?:ql)?(?:\+\w+)?:\/\/[^\s"'`]+/gi) ?? []).flatMap((url) => databaseAddress(url) ?? []);
