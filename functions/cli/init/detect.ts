import type { Starter } from '../../../shared/adapters/definition/starter.ts';
import { providerAdapters } from '../../../shared/adapters/registry.ts';
import type { AppHost } from './app-hosts/app-host.ts';
import { appHosts } from './app-hosts/registry.ts';
import { findApps, isWebApp, withDependencies } from './apps.ts';
import { type CdkApp, findCdkApps } from './cdk-apps.ts';
import { findMigrations, type Migration, undetectedDoubts } from './migrations/find.ts';
import { type Answers, type Doubt, listOf, yesOrNo } from './model/doubts.ts';
import { type RecipeHint, recipeHints } from './recipe-hints.ts';
import { folderNames, type ProjectFolder, readProject, variablesOf } from './repository/project-folders.ts';
import type { RepositoryFiles } from './repository/repository-files.ts';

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
  readonly folder: ProjectFolder;
  /** The hosts that its own folder indicates. */
  readonly hosts: readonly string[];
  /** Its folder indicates a product that none of those hosts' lines fit. */
  readonly isHostedElsewhere: boolean;
  /** Where it reads its connection string, according to the user. */
  readonly databaseVariable: string | undefined;
  readonly ids: Ids;
  /** From its `.env` files, the project's, and those of the packages that it uses. */
  readonly variables: readonly string[];
  /** The migrations in it and in those packages. */
  readonly migrations: readonly Migration[];
  readonly usesDatabase: boolean;
  /** Whether a JavaScript framework serves it. */
  readonly isWebApp: boolean;
}

/** An app at a host where the plan creates each preview. */
export interface Deployment {
  readonly host: AppHost;
  readonly app: App;
  readonly evidence: readonly string[];
}

/** The providers detected in a repository. Contains no variable values. */
export interface Detected {
  readonly found: readonly (Finding & { readonly id: string })[];
  /** Providers without a built-in adapter. */
  readonly unsupported: readonly (Finding & { readonly pointer: string })[];
  readonly recipes: readonly RecipeHint[];
  /** Those of the folder that `init` runs in, completed by those of its packages. */
  readonly ids: Ids;
  /** The folder that `init` runs in. */
  readonly root: ProjectFolder;
  readonly apps: readonly App[];
  /** The apps to give a database, if no host's file selects any. */
  readonly servers: readonly App[];
  readonly deployments: readonly Deployment[];
  /** A host's tools were found, but not which of its products the project uses. */
  readonly hasUnsettledHost: boolean;
  readonly procfiles: readonly string[];
  /** A package is in Go, Python or Ruby, and the project is not one JavaScript app. */
  readonly hasOtherLanguage: boolean;
  readonly migrations: readonly Migration[];
  readonly cdkApps: readonly CdkApp[];
  readonly doubts: readonly Doubt[];
  /** Files that could not be parsed. */
  readonly notes: readonly string[];
}

const pointer =
  'No built-in adapter supports this provider. Use `http.resource` or `http.list_item` for its JSON API, or write an adapter.';

/** Detects providers, apps and migration tools. Never returns a value that could be a secret. */
export function detect(files: RepositoryFiles, answers: Answers): Detected {
  const project = readProject(files, answers);
  const { folders } = project;
  const migrations = findMigrations(project, starters, answers.databaseVariable);
  const { doubts, ...providers } = findProviders(folders, answers);
  const { apps, appAt } = describeApps(folders, migrations, answers);
  const inOtherLanguage = migrations.filter(isOtherLanguage).map(({ folder }) => appAt(folder));
  const withDatabase = apps.filter((app) => app.usesDatabase || app.migrations.length > 0);
  const deployments = folders.flatMap((folder) =>
    appHosts.flatMap((host) => {
      const evidence = host.evidence(folder).map(folder.shown);
      return evidence.length > 0 ? [{ host, app: appAt(folder), evidence }] : [];
    }),
  );
  return {
    ...providers,
    recipes: recipeHints(folders),
    ids: new Map(folders.toReversed().flatMap((folder) => [...idsIn(folder)])),
    root: folders[0],
    apps,
    servers: [inOtherLanguage, withDatabase].find(({ length }) => length > 0) ?? apps,
    deployments,
    procfiles: folders.flatMap(({ hasFile, shown }) => ['Procfile'].filter(hasFile).map(shown)),
    hasOtherLanguage: !isWebApp(folders[0]) && folders.some(({ hasFile }) => otherManifests.some(hasFile)),
    migrations,
    cdkApps: findCdkApps(project),
    doubts: [...project.doubts, ...doubts, ...undetectedDoubts(project, migrations)],
    notes: project.notes(),
  };
}

const otherManifests = ['go.mod', 'Gemfile', 'manage.py', 'pyproject.toml', 'requirements.txt', 'Pipfile'];

function findProviders(
  folders: readonly ProjectFolder[],
  { settled, appHost }: Answers,
): Pick<Detected, 'found' | 'unsupported' | 'doubts' | 'hasUnsettledHost'> {
  const findings = starters.flatMap((starter) =>
    [...Map.groupBy(folders, (folder) => starter.unsupported?.(folder))]
      .map(([other, group]) => ({ starter, other, group, evidence: group.flatMap((one) => evidenceIn(one, starter)) }))
      .filter(({ evidence }) => evidence.length > 0),
  );
  const own = findings.filter(({ other }) => other === undefined);
  const shown = own.filter(
    ({ starter: { id, product }, group }) => !product || settled?.get(id) === 'yes' || group.some(product.isShown),
  );
  // The provider's tools in a workspace's root are explained by the other product that a package uses.
  const isExplained = ({ starter, group }: (typeof own)[number]): boolean =>
    findings.some((one) => one.starter === starter && one.other) &&
    !group.some((one) => starter.files.some(one.hasFile));
  const open = own.filter((one) => !shown.includes(one) && !settled?.has(one.starter.id) && !isExplained(one));
  return {
    found: shown.map(({ starter: { id, title }, evidence }) => ({ id, name: title, evidence })),
    unsupported: findings.flatMap(({ evidence, other }) => (other ? { name: other, evidence, pointer } : [])),
    hasUnsettledHost: open.some(({ starter }) => starter.host),
    doubts: open
      .filter(({ starter }) => !(starter.host && appHost))
      .map(({ starter: { id, title, product }, evidence }) => ({
        saw: `No line was written for ${title} (${listOf(evidence)}): nothing shows that the project uses ${product?.name}.`,
        remedy: `If it does, ${product?.remedy}`,
        query: yesOrNo(`Does the project use ${product?.name}?`, id),
      })),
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
    .filter(({ host, unsupported, product }) => host && !unsupported?.(folder) && product?.isShown(folder) !== false)
    .filter(({ files, ids }) => files.some((path) => folder.read(path) !== undefined) || hasAny(ids?.(folder)))
    .map(({ id }) => id);

const hasAny = (ids: object = {}): boolean => Object.values(ids).some((value) => value !== undefined);

/** A JavaScript app cannot import such a package, which is therefore a server of its own. */
export const isOtherLanguage = ({ tool }: Migration): boolean => !['node', 'script'].includes(tool.run.by);

function describeApps(
  folders: readonly [ProjectFolder, ...ProjectFolder[]],
  all: readonly Migration[],
  { appHost = none, databaseVariable }: Answers,
): { readonly apps: App[]; appAt(folder: ProjectFolder): App } {
  const servers = all.filter(isOtherLanguage).map(({ folder }) => folder);
  const apps = findApps(
    folders,
    (folder) => hostsOf(folder).length > 0 || (appHost !== none && servers.includes(folder)),
  );
  const names = folderNames(apps);
  function appAt(app: ProjectFolder): App {
    const isPart = (folder: ProjectFolder): boolean =>
      folder === app || app === folders[0] || !servers.includes(folder);
    const isWhole = apps.includes(app) ? apps.length === 1 : app === folders[0];
    const own = isWhole ? folders.filter(isPart) : withDependencies(app, folders);
    const visible = [...new Set([app, folders[0], ...own])].filter(isPart);
    const migrations = all.filter(({ folder }) => visible.includes(folder));
    const databases = starters.filter(({ wirings }) => wirings);
    return {
      name: names[apps.indexOf(app)] ?? '',
      path: app.path,
      folder: app,
      hosts: hostsOf(app),
      isHostedElsewhere:
        starters.some(({ unsupported }) => unsupported?.(app)) ||
        appHosts.some((host) => host.evidence(app).length > 0),
      databaseVariable,
      ids: idsIn(app),
      variables: [...new Set(visible.flatMap(variablesOf))],
      migrations,
      isWebApp: isWebApp(app) && !migrations.some(isOtherLanguage),
      usesDatabase: own.some((folder) => databases.some((starter) => evidenceIn(folder, starter).length > 0)),
    };
  }
  return { apps: apps.map(appAt), appAt };
}

/** Accepts only well-formed ids. The user fills in the rest. */
function idsIn(folder: ProjectFolder): Ids {
  const ids = new Map<string, string>();
  for (const starter of starters.filter(({ unsupported }) => !unsupported?.(folder)))
    for (const [key, value] of Object.entries(starter.ids?.(folder) ?? {}))
      if (typeof value === 'string' && /^[\w-]{3,80}$/.test(value)) ids.set(`${starter.id}.${key}`, value);
  return ids;
}
