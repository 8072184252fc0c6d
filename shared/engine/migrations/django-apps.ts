/** Finds a Django app that a line's `migrations` miss, so that its new migrations would not run the command. */

import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../iac/checkout/tree.ts';
import { contentOf } from './migration.ts';

const migration = /\/migrations\/\d[^/]*\.py$/;
const notDeployed = /(?:^|[/_])(?:tests?|testing|site-packages)[/_.]/;

/** The migrations folder of an installed app that shares its `manage.py` with one of `declared`. */
export function findUnwatchedApp(tree: SourceTree, declared: readonly string[]): string | undefined {
  const projectOf = (path: string): string | undefined =>
    foldersUp(posix.dirname(path)).find((folder) => tree.files.has(posix.join(folder, 'manage.py')));
  const watched = new Set(declared.filter((path) => migration.test(path)));
  const project = [...watched].map(projectOf).find(Boolean);
  if (project === undefined) return undefined;
  const code = [...tree.files.keys()].filter(
    (path) => path.endsWith('.py') && !notDeployed.test(path) && projectOf(path) === project,
  );
  const others = code.filter((path) => migration.test(path) && !watched.has(path)).map((path) => posix.dirname(path));
  if (others.length === 0) return undefined;
  const installed = code.flatMap((path) => appsIn(contentOf(tree, path)));
  return others.find((folder) => installed.some((app) => `/${folder}`.endsWith(`/${app}/migrations`)));
}

/** The entries of lists such as INSTALLED_APPS and LOCAL_APPS, as paths. */
function appsIn(code: string): string[] {
  const lists = code.replace(/#.*/g, '').match(/_APPS\b[^=\n]*=[^\])]*/g) ?? [];
  const names = lists.flatMap((list) => list.match(/(?<=["'])[\w.]+(?=["'])/g) ?? []);
  return names.map((name) => name.replace(/(?:\.apps)?\.\w*Config$/, '').replaceAll('.', '/'));
}
