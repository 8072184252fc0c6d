/** Which variables a piece of configuration connects through. Returns names, and never a value (I1). */
import type {
  ConnectionPart,
  Expected,
  ExpectedVariables,
  MigrationTool,
} from '../../../../../shared/adapters/definition/starter.ts';
import { expressionAt, valuesOf, withDefinitions } from './expressions.ts';

/** As in `process.env.A`, `os.environ["A"]`, `os.Getenv("A")`, `ENV.fetch("A")`, `config("A")` and `env:"A"`. */
const variableRead =
  /\b(?:env|ENV)\??\.([A-Z]\w*)|\b(?:\w*(?:env|Env|ENV)\w*(?:\.\w+)?\s*[([:=]|config\(|mapstructure:)\s*["'`]([A-Z][A-Z0-9_]*)["'`,]/g;

export const variablesIn = (code: string): string[] => [
  ...new Set([...code.matchAll(variableRead)].map(([, property, key]) => property ?? key ?? '')),
];

const otherService = /(^|_)(SHADOW|TEST|TESTING|REDIS|MONGO(DB)?|MYSQL|SQLITE|SENTRY|CACHE|BROKER|SMTP)(_|$)/;
const urlName = /(^|_)(URL|URI|DSN|DBSTRING|CONN(ECTION)?_?STR(ING)?)(_|$)|^(DB_?URL|DB_SOURCE)$/;
const databaseName = /(^|_)(DATABASE|DB|POSTGRES(QL)?|PG|SQL|RDS)(_|$)|^(PG|DB)[A-Z]+$/;

const part = (name: ConnectionPart): Expected => ({ is: 'part', part: name });
export const text = (value: string): Expected => ({ is: 'text', text: value });
export const url: Expected = { is: 'url' };

/** What the end of a database variable's name means. Hosted databases require TLS. */
const endings: readonly (readonly [RegExp, Expected])[] = [
  [/(_|^PG|^DB)(HOST(NAME)?|SERVER)$/, part('host')],
  [/(_|^PG|^DB)PORT$/, part('port')],
  [/(_|^PG|^DB)USER(_?NAME)?$/, part('user')],
  [/(_|^PG|^DB)(PASS(WORD|WD)?|PWD)$/, part('password')],
  [/(_|^PG)(DB|DBNAME|DATABASE)$|(DB|DATABASE|POSTGRES|PG|SQL)_NAME$|^DBNAME$/, part('database')],
  [/SSL_?MODE$/, text('require')],
  [/_SSL$/, text('true')],
];

/** The keys under which a JavaScript configuration and Python settings take each part. */
const partKeys: Readonly<Record<ConnectionPart, readonly string[]>> = {
  host: ['host', 'HOST'],
  port: ['port', 'PORT'],
  user: ['user', 'USER'],
  password: ['password', 'PASSWORD'],
  database: ['database', 'NAME'],
};

export const allAs = (names: readonly string[], expected: Expected): ExpectedVariables =>
  Object.fromEntries(names.map((name) => [name, expected]));

export const urlsAmong = (names: readonly string[]): ExpectedVariables =>
  allAs(
    names.filter((name) => urlName.test(name) && !otherService.test(name)),
    url,
  );

/** The names of each database, by their prefix: `STATS_DB_HOST` is not part of `DB_PASSWORD`. No prefix comes first. */
function byDatabase(names: readonly string[]): string[][] {
  const own = names.filter((name) => databaseName.test(name) && !otherService.test(name));
  const groups = Map.groupBy(own, (name) => name.slice(0, name.search(databaseName)));
  return [groups.get('') ?? [], ...groups.values()];
}

/** Names cannot tell which of several prefixes is the main database's. */
function mainOf([unprefixed, ...prefixed]: readonly (ExpectedVariables | undefined)[]): ExpectedVariables {
  const [only = {}, other] = prefixed.filter((variables) => variables !== undefined);
  return unprefixed ?? (other ? {} : only);
}

/** Empty unless the parts make a login: a preview's host with another database's password would only break the app. */
export function partsAmong(names: readonly string[], known: ExpectedVariables = {}): ExpectedVariables {
  const entriesOf = (name: string): [string, Expected][] =>
    endings.filter(([ending]) => ending.test(name)).map(([, expected]) => [name, expected]);
  return mainOf(
    byDatabase(names)
      .map((group) => ({ ...Object.fromEntries(group.flatMap(entriesOf)), ...known }))
      .map((variables) => (isLogin(variables) ? variables : undefined)),
  );
}

function isLogin(variables: ExpectedVariables): boolean {
  const parts = Object.values(variables).flatMap((one) => (one.is === 'part' ? one.part : []));
  return parts.includes('host') && parts.includes('password');
}

/** The variables of the main database, among names from anywhere in an application. */
export const databaseVariables = (names: readonly string[]): ExpectedVariables =>
  mainOf(
    byDatabase(names)
      .map((group) => ({ ...urlsAmong(group), ...partsAmong(group) }))
      .map((variables) => (Object.keys(variables).length > 0 ? variables : undefined)),
  );

/** The variables that these expressions of `code` build a connection from. */
export function connectionVariables(code: string, expressions: readonly string[]): ExpectedVariables {
  const source = withDefinitions(code, expressions);
  const namesAt = (key: string): string[] =>
    valuesOf(source, key).flatMap((value) =>
      variablesIn(withDefinitions(code, [value])).filter((_, __, all) => all.length === 1),
    );
  const keyed = Object.entries(partKeys).flatMap(([name, keys]) =>
    keys
      .flatMap(namesAt)
      .filter((one) => !otherService.test(one))
      .map((one) => [one, part(name as ConnectionPart)] as const),
  );
  const names = variablesIn(source);
  const whole = expressions.filter((one) => /^(process\.)?env\.\w+!?( as string)?\s*$/.test(one)).flatMap(variablesIn);
  const known = { ...Object.fromEntries(keyed), ...allAs(namesAt('sslmode'), text('require')) };
  return { ...partsAmong(names, known), ...urlsAmong(names), ...allAs(whole, url) };
}

/** node-postgres connects without TLS unless a connection string or this variable asks for it. */
export const withNodeTls = (variables: ExpectedVariables): ExpectedVariables =>
  Object.values(variables).some(({ is }) => is === 'part') ? { ...variables, PGSSLMODE: text('require') } : variables;

export const tlsNotes = (source: string): string[] =>
  /\bssl["']?\s*:\s*false\b/.test(source)
    ? ['It sets `ssl: false`, but a hosted database needs TLS. Turn it on for previews.']
    : [];

/** The start of a value that names a server. */
const fixedServer =
  /["'`]postgres(?:ql)?(?:\+\w+)?:\/\/[^\s"'`${}%]+(?:%[0-9A-F]{2}[^\s"'`${}%]*)*["'`]|\b(?:host|HOST)["']?\s*:\s*["'][\w.-]+["']/g;

/** The servers that the source names other than as a variable's default. Code may choose one, whatever the variables say. */
const namedServers = (source: string): string[] =>
  [...source.matchAll(fixedServer)].flatMap(({ 0: value, index }) =>
    /(\|\||\?\?|\bor|default\s*=|[A-Z]["'],|\w: [\w |]+=)\s*$/.test(source.slice(Math.max(0, index - 80), index))
      ? []
      : value,
  );

const namesRemoteServer = (source: string): boolean =>
  namedServers(source).some((value) => /[@/"'][\w-]+\.[\w.-]+[:/"'`]/.test(value.replace('127.0.0.1', '')));

/** Whether `a ? b : c` can pick a fixed server, even a local one, for another reason than that the variable is unset. */
const choosesServer = (source: string): boolean =>
  [...source.matchAll(/\b(\w+)["'()]*\s*\?(?![?.:]|\w+=)/g)].some(({ 0: start, 1: tested = '', index }) => {
    const branches = expressionAt(source, index + start.length);
    const names: readonly string[] = branches.replace(fixedServer, '').match(/\w+/g) ?? [];
    return branches.search(fixedServer) >= 0 && !names.includes(tested);
  });

/**
 * Why a tool might not use the connection that it is given, and so migrate another database.
 * @param source the expressions that make its connection.
 */
export function connectionRefusal(source: string, variables: ExpectedVariables): MigrationTool['refusal'] {
  if (choosesServer(source)) return 'fixed-connection';
  // mutation-point: init.migration-variable
  if (Object.values(variables).some(({ is }) => is !== 'text') && !namesRemoteServer(source)) return undefined;
  return source.search(fixedServer) >= 0 ? 'fixed-connection' : 'no-variable';
}

/** Stricter, for a tool that `connects_to` cannot check: nothing but the line's variables may decide its connection. */
export function uncheckedRefusal(source: string, variables: ExpectedVariables): MigrationTool['refusal'] {
  const isOpen = namedServers(source).length > 0 || variablesIn(source).some((name) => !(name in variables));
  return connectionRefusal(source, variables) ?? (isOpen ? 'unknown-connection' : undefined);
}

/** For a tool that nothing shows to use PostgreSQL. Only another database's name is evidence of the opposite. */
export const databaseRefusalIn = (source: string): MigrationTool['refusal'] =>
  /sqlite|mysql|mariadb|mssql|sqlserver|oracle|clickhouse/i.test(source) ? 'other-database' : 'unknown-database';

export const dialectRefusal = (dialect: string | undefined): MigrationTool['refusal'] =>
  dialect === undefined || /^(postgres(ql)?|pg(native)?|postgis)$/.test(dialect) ? undefined : 'other-database';
