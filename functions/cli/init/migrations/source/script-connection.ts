/** Looks for evidence that a script connects through variables. */
import type { MigrationTool } from '../../../../../shared/adapters/definition/starter.ts';
import type { ProjectFolder } from '../../repository/project-folders.ts';
import { connectionRefusal, connectionVariables, uncheckedRefusal, url, urlsAmong, withNodeTls } from './connection.ts';
import { dotenvRefusal } from './dotenv-override.ts';
import { expressionsAfter, textOf, valuesOf, withDefinitions } from './expressions.ts';
import { configFiles, firstFile, optionsIn, pathsIn, withImports } from './javascript.ts';

type Connection = Pick<MigrationTool, 'variables' | 'refusal'>;
type Reader = (folder: ProjectFolder, step: string) => Connection;

const unknown: Connection = { variables: {}, refusal: 'unknown-connection' };
/** What can precede a program. `env-cmd` and `dotenv -o` are missing, because they replace the line's variables. */
const launcher = /^(?:(?:\w+=\S*|cross-env|npx|bunx|pnpm exec|pnpm|yarn|dotenv(?: -[ec] \S+)*(?: --)?) +)*/;
const urlArgument = /(?:^psql| -database| --[\w-]*(?:url|uri|database|dbname|connection)[\w-]*)[ =]"?\$\{?([A-Z]\w*)/;
const opensConnection =
  /\b(?:Pool|Client|DataSource|Sequelize|createPool|createConnection|postgres|neon|drizzle|pgp)\)?\(/g;

/** By command. The first match counts. */
const readers: readonly (readonly [RegExp, Reader])[] = [
  [/^(tsc|echo|nest build)( |$)/, () => ({ variables: {} })],
  [
    urlArgument,
    (_, step) => throughUrl(Object.keys(urlsAmong(urlArgument.exec(step.replace(launcher, ''))?.slice(1) ?? []))[0]),
  ],
  [
    /^dbmate (?!(.* )?(-u|--url|--env-file))/,
    (_, step) => throughUrl(optionsIn(step, '--env|-e')[0] ?? 'DATABASE_URL'),
  ],
  [
    /^graphile-migrate migrate$/,
    ({ read, hasFile }) =>
      /^\s*"connectionString"/m.test(read('.gmrc') ?? '') || ['.gmrc.js', '.gmrc.cjs'].some(hasFile)
        ? unknown
        : throughUrl('DATABASE_URL'),
  ],
  [/^sequelize(-cli)? (?!.*--(url|options-path))/, ofSequelize],
  [/^(node|tsx|ts-node|bun|typeorm)\b/, ofSourceFiles],
];

export function scriptConnection(folder: ProjectFolder, steps: readonly string[]): Connection {
  const connection = together(
    steps.map((step) => {
      const read = readers.find(([command]) => command.test(step.replace(launcher, '')))?.[1];
      return read?.(folder, step) ?? unknown;
    }),
  );
  const assigned = steps.join(' ').match(/\b\w+(?==)/g) ?? [];
  return assigned.some((name) => name in connection.variables)
    ? { ...connection, refusal: 'unsafe-script' }
    : connection;
}

/** Every part needs evidence. A known fault comes before a lack of evidence, which the user can make up for. */
function together(parts: readonly Connection[]): Connection {
  const variables = Object.fromEntries(parts.flatMap((one) => Object.entries(one.variables)));
  const refusals = parts.flatMap(({ refusal }) => refusal ?? []);
  if (refusals.length === 0 && Object.keys(variables).length > 0) return { variables };
  return {
    variables,
    refusal: refusals.find((one) => one !== 'no-variable' && one !== unknown.refusal) ?? unknown.refusal,
  };
}

const throughUrl = (name: string | undefined): Connection =>
  name !== undefined && /^\w+$/.test(name) ? { variables: { [name]: url } } : unknown;

function ofSettings(folder: ProjectFolder, code: string, settings: string, refusalOf = connectionRefusal): Connection {
  const variables = withNodeTls(connectionVariables(code, [settings]));
  const refusal = refusalOf(withDefinitions(code, [settings]), variables);
  return { variables, refusal: refusal ?? dotenvRefusal(folder, code, variables) };
}

function ofSourceFiles(folder: ProjectFolder, step: string): Connection {
  const paths = (step.match(/[\w./-]+\.[cm]?[jt]s\b/g) ?? []).filter((path) => !path.includes('node_modules/'));
  const code = paths
    .flatMap((path) => firstFile(folder, [path]) ?? [])
    .map((file) => withImports(folder, file))
    .join('\n');
  const settings = [opensConnection, /: \w*(?:Connection|DataSource)Options =/g].flatMap((start) =>
    expressionsAfter(code, start),
  );
  if (settings.length === 0)
    return { ...unknown, refusal: dotenvRefusal(folder, code, { DATABASE_URL: url }) ?? unknown.refusal };
  const refusalOf = /\bbun /.test(step) ? uncheckedRefusal : connectionRefusal;
  return together(settings.map((one) => ofSettings(folder, code, one, refusalOf)));
}

/** Sequelize ignores DATABASE_URL unless the selected environment names it. */
function ofSequelize(folder: ProjectFolder, step: string): Connection {
  const rc = firstFile(folder, ['.sequelizerc'])?.code ?? '';
  const named = [...optionsIn(step, '--config'), ...pathsIn(rc, valuesOf(rc, 'config'), 'config/config')].slice(0, 1);
  const file = firstFile(
    folder,
    named.flatMap((path) => [path, `${path}.json`, ...configFiles(path)]),
  );
  if (!file || /\b(url|env)\b/.test(rc) || step.includes('$')) return unknown;
  const code = withImports(folder, file);
  const environment = /.*(?:--env[ =]|NODE_ENV=)["']?([\w-]+)/.exec(step)?.[1] ?? 'development';
  const [settings = ''] = [...valuesOf(code, environment), ...expressionsAfter(file.code, /module\.exports\s*=/g)];
  const name = textOf(settings, 'use_env_variable');
  if (name === undefined) return ofSettings(folder, code, settings);
  const { variables, refusal } = throughUrl(name);
  return { variables, refusal: refusal ?? dotenvRefusal(folder, code, variables) };
}
