/** The files that `supabase db push` applies besides its migrations. */

import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { captured, sourceOf } from './imports.ts';
import type { Migration } from './migration.ts';
import { matching } from './settings-files.ts';

type Finder = (tree: SourceTree, root: string) => string[];

const seedsIn: Finder = (tree, root) => {
  const folder = posix.join(root, 'supabase');
  const [list] = captured(sourceOf(tree, posix.join(folder, 'config.toml')), /^ *sql_paths *= *\[([^\]]*)/gm);
  return matching(tree, folder, list === undefined ? ['seed.sql'] : captured(list, /["']([^"'\n]+)["']/g));
};

/** Each option or command, and the files that it adds. */
export const pushedFiles: readonly (readonly [RegExp, Finder])[] = [
  [/--include-seed\b|\bsupabase\S* db reset\b/, seedsIn],
  [/--include-roles\b/, (tree, root) => matching(tree, root, ['supabase/roles.sql'])],
];

/** `--include-seed` runs each seed once. After an edit, it only updates the file's hash. */
export function recordedSeedsOf(tree: SourceTree, migrations: readonly Migration[], commands: () => string): string[] {
  const folder = migrations.find((one) => one.folder.endsWith('supabase/migrations'))?.folder;
  return folder && commands().includes('--include-seed') ? seedsIn(tree, posix.join(folder, '../..')) : [];
}
