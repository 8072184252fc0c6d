/** The files outside its folders that decide which migrations a tool runs. A line with `migrations` watches them too. */

import { expand } from '../../iac/checkout/file-sets.ts';
import { matchAcrossFolders } from '../../iac/checkout/possible-paths.ts';
import { resolvePath, type SourceTree } from '../../iac/checkout/tree.ts';
import type { CommandLine } from '../../model/op/kinds.ts';

const ownSettings = [
  ...['knexfile.*', 'drizzle.config.*', 'prisma.config.*', '.sequelizerc'],
  ...['alembic.ini', 'alembic/env.py', 'migrations/env.py'],
];

/** Django also migrates installed packages. */
const ofDjango = [
  ...['settings.py', '*/settings.py', 'settings/*.py', '*/settings/*.py'],
  ...['requirements*.txt', 'requirements/*.txt', 'pyproject.toml', 'uv.lock', 'poetry.lock', 'Pipfile.lock'],
];

/** @param root the line's folder. */
export function settingsFiles(tree: SourceTree, root: string, run: CommandLine['run']): string[] {
  const find = (pattern: string): string[] =>
    matchAcrossFolders(tree, root, pattern)
      .flatMap((one) => expand(tree, one))
      .filter((path) => tree.files.has(path));
  const usual = [...ownSettings, ...(find('manage.py').length > 0 ? ofDjango : [])].flatMap(find);
  const words = [run].flat().flatMap((text) => text.match(/[\w./-]+/g) ?? []);
  const named = words.flatMap((word) => resolvePath(tree, root, word) ?? []).filter((path) => tree.files.has(path));
  return [...usual, ...named];
}
