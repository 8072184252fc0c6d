/** Finds the database connections among a command's variables: URLs, libpq's `host=… user=…` strings, and separate parts. */

import { orUndefined } from '../../../errors/error.ts';
import { type DatabaseAddress, databaseAddress } from '../../../model/op/database.ts';

type Variables = Readonly<Record<string, string>>;

/** What differs between a database and its copy. */
export interface Login {
  readonly host: string;
  readonly port: number;
  readonly password: string;
}

export interface Connection {
  /** The variable that holds the host. */
  readonly variable: string;
  /** Undefined if the value cannot be taken apart. The user is empty if no variable gives it. */
  readonly address: DatabaseAddress | undefined;
  readonly password: string | undefined;
  /** If not, it may be another kind of server. */
  readonly isPostgres: boolean;
  /** The variable's value for another server. @param isSecret finds the parameters to leave out. */
  redirect(to: Login, isSecret: (text: string) => boolean): string;
}

export const findConnections = (env: Variables): Connection[] =>
  Object.keys(env).flatMap(
    (variable) =>
      fromUrl(env, variable) ??
      fromKeywords(env, variable) ??
      fromParts(env, variable) ??
      embedded(env, variable) ??
      [],
  );

const partNames = {
  port: /^PORT$/i,
  user: /^USER(?:_?NAME)?$/i,
  password: /^(?:PASS(?:WORD|WD)?|PWD)$/i,
  database: /^(?:(?:DB|DATABASE)(?:_?NAME)?|NAME)$/i,
};

/** The one value of a variable such as DB_USER beside DB_HOST or DB_URL, or else of libpq's, such as PGUSER. */
function partBeside(env: Variables, variable: string, part: keyof typeof partNames): string | undefined {
  const own = variable.replace(/(?:HOST(?:_?NAME)?|SERVER|UR[LI]|DSN)$/i, '');
  for (const prefix of [own, 'PG']) {
    const names = Object.keys(env).filter(
      (name) => name.startsWith(prefix) && partNames[part].test(name.slice(prefix.length)),
    );
    const [value, ...others] = new Set(names.map((name) => env[name]).filter(Boolean));
    if (value !== undefined) return others.length === 0 ? value : undefined;
  }
  return undefined;
}

/** Fills in what a connection string leaves to other variables. */
function withParts(
  env: Variables,
  variable: string,
  given: { readonly host: string } & { readonly [Part in keyof typeof partNames]?: string | undefined },
): Pick<Connection, 'variable' | 'address' | 'password'> {
  const part = (name: keyof typeof partNames): string | undefined => given[name] || partBeside(env, variable, name);
  const user = part('user') ?? '';
  const address = {
    host: given.host.toLowerCase(),
    port: Number(part('port') ?? 5432),
    user,
    database: part('database') ?? user,
  };
  return { variable, address, password: part('password') };
}

const decoded = (text: string): string => orUndefined(() => decodeURIComponent(text)) ?? text;

/** These would lead back to the source or hold a secret of its own. The source's host names its endpoint in `options`. */
const isLeftOut = (name: string, value: string, isSecret: (text: string) => boolean): boolean =>
  /^(?:hostaddr|sslpassword|passfile|service)$/.test(name) ||
  (name === 'options' && /\b(?:endpoint|project)=/.test(value)) ||
  (!/^(?:user|dbname|sslmode)$/.test(name) && isSecret(value));

function settingsFor(
  given: Iterable<readonly [string, string]>,
  to: Login,
  isSecret: (text: string) => boolean,
): (readonly [string, string])[] {
  const replaced = new Map(Object.entries({ host: to.host, port: String(to.port), password: to.password }));
  return [...given]
    .filter(([name, value]) => replaced.has(name) || !isLeftOut(name, value, isSecret))
    .map(([name, value]) => [name, replaced.get(name) ?? value]);
}

function fromUrl(env: Variables, variable: string): Connection | undefined {
  const [, scheme, rest] = /^([a-z][\w+.:-]*):\/\/(\S*)$/i.exec(env[variable]?.trim() ?? '') ?? [];
  if (scheme === undefined) return undefined;
  const text = `postgresql://${rest}`;
  const [url, address] = [URL.parse(text), databaseAddress(text)];
  if (!url || !address || address.host.includes(',')) return undefined;
  const { searchParams, username, pathname } = url;
  const given = {
    ...address,
    port: searchParams.get('port') ?? url.port,
    database: searchParams.get('dbname') ?? decoded(pathname.slice(1)),
    password: searchParams.get('password') ?? decoded(url.password),
  };
  return {
    ...withParts(env, variable, given),
    isPostgres: /postg|^pg|^psql/i.test(scheme),
    redirect(to, isSecret) {
      const login = `${username}${url.password && `:${encodeURIComponent(to.password)}`}`;
      const port = url.port !== '' || to.port !== 5432 ? `:${to.port}` : '';
      const query = settingsFor(searchParams, to, isSecret)
        .map((setting) => setting.map(encodeURIComponent).join('='))
        .join('&');
      return `${scheme}://${login && `${login}@`}${to.host}${port}${pathname}${query && `?${query}`}`;
    },
  };
}

const keyword = /(\w+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|([^\s';]+))\s*/gy;

function fromKeywords(env: Variables, variable: string): Connection | undefined {
  const text = env[variable]?.trim() ?? '';
  const found = [...text.matchAll(keyword)];
  const settings = new Map(
    found.map(([, name = '', inQuotes, bare]) => [name, (inQuotes ?? bare ?? '').replace(/\\(.)/g, '$1')]),
  );
  const { host, port, user, password, dbname: database } = Object.fromEntries(settings);
  if (host === undefined || found.map(([all]) => all).join('') !== text) return undefined;
  const written = (value: string): string =>
    /^[^\s';\\]+$/.test(value) ? value : `'${value.replace(/['\\]/g, '\\$&')}'`;
  return {
    ...withParts(env, variable, { host, port, user, password, database }),
    isPostgres: true,
    redirect: (to, isSecret) =>
      settingsFor(settings, to, isSecret)
        .map(([name, value]) => `${name}=${written(value)}`)
        .join(' '),
  };
}

function fromParts(env: Variables, variable: string): Connection | undefined {
  const host = env[variable] ?? '';
  if (!/(?:HOST(?:_?NAME)?|SERVER)$/i.test(variable) || !/^[\w.-]+$/.test(host)) return undefined;
  return {
    ...withParts(env, variable, { host }),
    isPostgres: /^PG|POSTGRES/i.test(variable),
    redirect: (to) => to.host,
  };
}

/** A URL inside a document, or one with several hosts. The rest of the value may hold anything. */
function embedded(env: Variables, variable: string): Connection | undefined {
  const value = env[variable] ?? '';
  if (!/postgres(?:ql)?(?:\+\w+)?:\/\//i.test(value)) return undefined;
  return { variable, address: undefined, password: undefined, isPostgres: true, redirect: () => '' };
}
