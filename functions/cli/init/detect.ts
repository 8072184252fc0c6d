import type { Starter } from '../../../shared/adapters/definition/starter.ts';
import { providerAdapters } from '../../../shared/adapters/registry.ts';
import type { Input } from '../model/input.ts';
import { findApps, isWebApp, withDependencies } from './apps.ts';
import { type CdkApp, findCdkApps } from './cdk-apps.ts';
import { findMigrations, type Migration, undetectedNotes } from './migrations/find.ts';
import { type RecipeHint, recipeHints } from './recipe-hints.ts';
import { folderNames, type ProjectFolder, readProject, variablesOf } from './repository/project-folders.ts';
import type { RepositoryFiles } from './repository/repository-files.ts';

export type AnswerName = 'database' | 'databaseVariable' | 'appHost' | 'visibility' | 'addMigrations' | 'production';

/** What the repository's files cannot tell `init`. Each is a flag, and a question in a terminal. */
export type Answers = Pick<Input<never, AnswerName>, AnswerName>;

/** The answer that asks for no provider. */
export const none = 'none';

/** The providers that `init` can detect. `id` is the adapter's name. */
export const starters = providerAdapters.flatMap(({ name, title, starter }) =>
  starter ? [{ id: name, title, ...starter }] : [],
);

interface Finding {
  readonly name: string;
  readonly evidence: readonly string[];
}

/** Ids from the providers' own CLI configuration files, by `<adapter>.<key>`. */
export type Ids = ReadonlyMap<string, string>;

/** A folder that a host deploys. */
export interface App {
  readonly name: string;
  /** From the repository root. */
  readonly path: string;
  /** The hosts that its own folder indicates. */
  readonly hosts: readonly string[];
  readonly ids: Ids;
  /** From its `.env` files, the project's, and those of the packages that it uses. */
  readonly variables: readonly string[];
  /** The migrations in it and in those packages. */
  readonly migrations: readonly Migration[];
  readonly usesDatabase: boolean;
  /** Whether a JavaScript framework serves it. */
  readonly isWebApp: boolean;
}

/** The providers detected in a repository. Contains no variable values. */
export interface Detected {
  readonly found: readonly (Finding & { readonly id: string })[];
  /** Providers without a built-in adapter. */
  readonly unsupported: readonly (Finding & { readonly pointer: string })[];
  readonly recipes: readonly RecipeHint[];
  /** Those of the folder that `init` runs in, completed by those of its packages. */
  readonly ids: Ids;
  readonly apps: readonly App[];
  readonly migrations: readonly Migration[];
  readonly cdkApps: readonly CdkApp[];
  /** Files that could not be parsed, and migrations without a known tool. */
  readonly notes: readonly string[];
}

const pointer =
  'No built-in adapter supports this provider. Use `http.resource` or `http.list_item` for its JSON API, or write an adapter.';

/** Detects providers, apps and migration tools. Never returns a value that could be a secret. */
export function detect(files: RepositoryFiles, answers: Answers): Detected {
  const project = readProject(files);
  const { folders } = project;
  const migrations = findMigrations(project, starters, answers.databaseVariable);
  const findings = starters.flatMap((starter) =>
    [...Map.groupBy(folders, (folder) => starter.unsupported?.(folder))]
      .map(([product, group]) => ({ starter, product, evidence: group.flatMap((one) => evidenceIn(one, starter)) }))
      .filter(({ evidence }) => evidence.length > 0),
  );
  return {
    found: findings.flatMap(({ starter: { id, title }, evidence, product }) =>
      product ? [] : { id, name: title, evidence },
    ),
    unsupported: findings.flatMap(({ evidence, product }) => (product ? { name: product, evidence, pointer } : [])),
    recipes: recipeHints(folders),
    ids: new Map(folders.toReversed().flatMap((folder) => [...idsIn(folder)])),
    apps: describeApps(folders, migrations, answers),
    migrations,
    cdkApps: findCdkApps(project),
    notes: [...project.notes(), ...undetectedNotes(project, migrations)],
  };
}

const evidenceIn = ({ packages, dotenv, read, shown }: ProjectFolder, starter: Starter): string[] => [
  ...packages.filter((name) => starter.packages.test(name)).map((name) => `${shown('package.json')}: ${name}`),
  ...starter.files.filter((path) => read(path) !== undefined).map(shown),
  ...[...dotenv].flatMap(([path, names]) =>
    starter.variables.filter((name) => names.includes(name)).map((name) => `${shown(path)}: ${name}`),
  ),
];

/** The hosts that have files or a link for this folder. Their packages prove nothing, since libraries use them too. */
const hostsOf = (folder: ProjectFolder): string[] =>
  starters
    .filter(({ host, unsupported }) => host && !unsupported?.(folder))
    .filter(({ files, ids }) => files.some((path) => folder.read(path) !== undefined) || hasAny(ids?.(folder)))
    .map(({ id }) => id);

const hasAny = (ids: object = {}): boolean => Object.values(ids).some((value) => value !== undefined);

/** A JavaScript app cannot import such a package, which is therefore a server of its own. */
export const isOtherLanguage = ({ tool }: Migration): boolean => !['node', 'script'].includes(tool.run.by);

function describeApps(
  folders: readonly [ProjectFolder, ...ProjectFolder[]],
  all: readonly Migration[],
  { appHost = none }: Answers,
): App[] {
  const servers = all.filter(isOtherLanguage).map(({ folder }) => folder);
  const apps = findApps(
    folders,
    (folder) => hostsOf(folder).length > 0 || (appHost !== none && servers.includes(folder)),
  );
  const names = folderNames(apps);
  return apps.map((app, index) => {
    const isPart = (folder: ProjectFolder): boolean =>
      folder === app || app === folders[0] || !servers.includes(folder);
    const own = apps.length === 1 ? folders.filter(isPart) : withDependencies(app, folders);
    const visible = [...new Set([app, folders[0], ...own])].filter(isPart);
    const migrations = all.filter(({ folder }) => visible.includes(folder));
    const databases = starters.filter(({ wirings }) => wirings);
    return {
      name: names[index] ?? '',
      path: app.path,
      hosts: hostsOf(app),
      ids: idsIn(app),
      variables: [...new Set(visible.flatMap(variablesOf))],
      migrations,
      isWebApp: isWebApp(app) && !migrations.some(isOtherLanguage),
      usesDatabase: own.some((folder) => databases.some((starter) => evidenceIn(folder, starter).length > 0)),
    };
  });
}

/** Accepts only well-formed ids. The user fills in the rest. */
function idsIn(folder: ProjectFolder): Ids {
  const ids = new Map<string, string>();
  for (const starter of starters.filter(({ unsupported }) => !unsupported?.(folder)))
    for (const [key, value] of Object.entries(starter.ids?.(folder) ?? {}))
      if (typeof value === 'string' && /^[\w-]{3,80}$/.test(value)) ids.set(`${starter.id}.${key}`, value);
  return ids;
}
