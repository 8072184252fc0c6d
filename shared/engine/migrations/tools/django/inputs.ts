/** The apps, settings, fixtures and commands that Django finds by itself. */

import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../../../iac/checkout/tree.ts';
import type { InputRules, MigrationsIn } from '../../model/input-rules.ts';
import { contentOf, type Migration, textOf } from '../../model/migration.ts';
import { captured, filesBelow, filesMatching, quotedPaths, unrelatedFolder } from '../../model/source-text.ts';

const settingsModules = ['settings.py', '*/settings.py', 'settings/*.py', '*/settings/*.py'];
/** The names of apps, which are folders too. */
const appNames = /\bdependencies *= *\[[^\]]*|\bget_model\([^)]*/g;
/** A receiver, or a model's views or triggers that a package's receiver applies. */
const runsWithMigrate = /\b(?:pre|post)_migrate\b|^(?:from|import) (?:django_pgviews|pgtrigger)\b/m;

export const djangoInputs: InputRules = {
  settings: ['manage.py'],
  settingsFor: (tree, folder, command) =>
    filesMatching(tree, folder, /manage\.py|django/.test(command) ? settingsModules : []),
  // Other dotted names, such as ROOT_URLCONF, lead to code that does not decide what is migrated.
  moduleSettings: ['DATABASE_ROUTERS', '--settings'],
  subcommands: (command) =>
    captured(command, /(?:manage\.py|django-admin|-m django) (\w+)/g).map(
      (name) => `**/management/commands/${name}.py`,
    ),
  fixturesInCommand: ({ command, words }, paths) =>
    words.has('loaddata') ? fixturesNamedIn(command, words, paths) : [],
  fixturesInCode(code, paths) {
    if (!/["']loaddata["']/.test(code)) return [];
    return fixturesNamedIn(code, new Set(code.replace(appNames, '').match(/(?<=["'])[\w./-]+(?=["'])/g)), paths);
  },
  calledBy({ tree, code }) {
    if (!/\bcall_command\(/.test(code)) return [];
    const quoted = quotedPaths(code);
    return [...tree.files.keys()].filter(
      (path) => path.includes('management/commands/') && quoted.has(posix.basename(path, '.py')),
    );
  },
  // A migration is recorded even if a database router leaves out its operations.
  appliedOnce: (line) => modulesWith(/def allow_migrate\(/, line),
  hooks: (line) => modulesWith(runsWithMigrate, line),
  undeclaredFolder: findUndeclaredApp,
  labels: appNames,
};

export const importsDjango = (tree: SourceTree, file: Migration): boolean =>
  file.name.endsWith('.py') && /^from django\.db\b/m.test(textOf(tree, file));

function modulesWith(form: RegExp, { tree, root, migrations }: MigrationsIn): string[] {
  if (!migrations.some((file) => importsDjango(tree, file))) return [];
  return filesBelow(tree, root).filter(
    (path) => path.endsWith('.py') && !/(?:^|\/)tests?[/_.]/.test(path) && form.test(contentOf(tree, path)),
  );
}

const fixtureExtension = /(?:\.default)?\.(?:jsonl?|ya?ml|xml)(?:\.(?:gz|zip|bz2|xz))?$/;

/**
 * The files behind the labels that `loaddata` gets. A label needs no folder and no extension.
 * @param words all that the command or code mentions, because a label may be in a variable.
 */
function fixturesNamedIn(text: string, words: ReadonlySet<string>, paths: readonly string[]): string[] {
  const fixtures = paths.filter((path) => fixtureExtension.test(path));
  const inApps = fixtures.filter((path) => {
    const [, name] = /(?:^|\/)fixtures\/(.+)/.exec(path) ?? [];
    return name !== undefined && (words.has(name) || words.has(name.replace(fixtureExtension, '')));
  });
  // FIXTURE_DIRS can name any folder, even one among the tests.
  const anywhere = (labels: readonly string[]): string[] =>
    labels.flatMap((label) => {
      const all = fixtures.filter((path) =>
        [path, path.replace(fixtureExtension, '')].some((name) => `/${name}`.endsWith(`/${label}`)),
      );
      const usual = all.filter((path) => !unrelatedFolder.test(path));
      return usual.length > 0 ? usual : all;
    });
  const given = captured(text, /\bloaddata\b([^\n;&|)]*)/g).flatMap((list) =>
    captured(list, /[ "'](?:\.\/)?(\w[\w./-]*)/g),
  );
  const found = [...new Set([...inApps, ...anywhere(given)])];
  return found.length > 0 ? found : anywhere([...words]);
}

const migrationPath = /\/migrations\/\d[^/]*\.py$/;
const notDeployed = /(?:^|[/_])(?:tests?|testing|site-packages)[/_.]/;

/** The migrations folder of an installed app that `declared` leaves out, although they share a `manage.py`. */
export function findUndeclaredApp(tree: SourceTree, declared: readonly string[]): string | undefined {
  const projectOf = (path: string): string | undefined =>
    foldersUp(posix.dirname(path)).find((folder) => tree.files.has(posix.join(folder, 'manage.py')));
  const watched = new Set(declared.filter((path) => migrationPath.test(path)));
  const project = [...watched].map(projectOf).find(Boolean);
  if (project === undefined) return undefined;
  const modules = [...tree.files.keys()].filter(
    (path) => path.endsWith('.py') && !notDeployed.test(path) && projectOf(path) === project,
  );
  const others = modules.filter((path) => migrationPath.test(path) && !watched.has(path));
  if (others.length === 0) return undefined;
  const installed = modules.flatMap((path) => appsIn(contentOf(tree, path)));
  return others
    .map((path) => posix.dirname(path))
    .find((folder) => installed.some((app) => `/${folder}`.endsWith(`/${app}/migrations`)));
}

/** The entries of lists such as INSTALLED_APPS and LOCAL_APPS, as paths. */
function appsIn(code: string): string[] {
  const lists = code.replace(/#.*/g, '').match(/_APPS\b[^=\n]*=[^\])]*/g) ?? [];
  const names = lists.flatMap((list) => list.match(/(?<=["'])[\w.]+(?=["'])/g) ?? []);
  return names.map((name) => name.replace(/(?:\.apps)?\.\w*Config$/, '').replaceAll('.', '/'));
}
