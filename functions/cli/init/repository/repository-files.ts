import { type Dirent, existsSync, readdirSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import ignore, { type Ignore } from 'ignore';
import { orUndefined } from '../../../../shared/errors/error.ts';
import type { Repository } from '../../../../shared/iac/definition/detection.ts';
import { allTools } from '../../../../shared/iac/stack-tools.ts';
import { repositoryRoot } from '../../checkout/project/project-folder.ts';
import { type ProjectScan, readProjectFile, scanProject } from './project-files.ts';

export type RepositoryFiles = Repository & ProjectScan;

const generated = new Set([
  ...['.git', '.lockkeeper', '.venv', 'node_modules'],
  ...allTools().flatMap(({ source }) => source.generated ?? []),
]);

type Rules = readonly (readonly [folder: string, rule: Ignore])[];

const ignores = (rules: Rules, path: string, suffix: '' | '/'): boolean =>
  rules.some(([from, rule]) => rule.ignores(`${posix.relative(from, path)}${suffix}`));

/** Leaves out caches, folders that `.gitignore` names, and other repositories. */
export function repositoryFiles(cwd: string): RepositoryFiles {
  const top = repositoryRoot(cwd);
  const start = relative(top, cwd).replaceAll('\\', '/') || '.';
  const folders = new Map<string, string[]>();
  const rulesOf = new Map<string, Rules>();
  const { read, notes } = scanProject(top);
  function visit(folder: string, above: Rules): void {
    const entries = entriesOf(join(top, folder));
    if (folder !== start && entries.some(({ name }) => name === '.git')) return;
    const own = read(folder, '.gitignore');
    const rules =
      own === undefined
        ? above
        : [...above, [folder, ignore({ ignorecase: false, allowRelativePaths: true }).add(own)] as const];
    rulesOf.set(folder, rules);
    folders.set(folder, fileNames(entries));
    for (const { name } of entries.filter((entry) => entry.isDirectory() && !generated.has(entry.name))) {
      const path = posix.join(folder, name);
      if (!ignores(rules, path, '/')) visit(path, rules);
    }
  }
  visit(start, []);
  const exists = (path: string): boolean => existsSync(join(top, path));
  return {
    start,
    folders,
    read,
    notes,
    namesIn: (folder) =>
      folders.get(folder) ?? (`${folder}/`.startsWith('../') ? [] : fileNames(entriesOf(join(top, folder)))),
    exists,
    isIgnored: (path) => ignores(rulesOf.get(posix.dirname(path)) ?? [], path, ''),
    matchesAny: (pattern) => matchesAny(folders, pattern),
    readExactly: (path, limit) => readProjectFile(join(top, path), limit),
  };
}

const entriesOf = (folder: string): Dirent[] =>
  orUndefined(() => readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) ?? [];

const fileNames = (entries: readonly Dirent[]): string[] =>
  entries.filter((entry) => !entry.isDirectory()).map(({ name }) => name);

function matchesAny(folders: RepositoryFiles['folders'], pattern: string): boolean {
  const source = pattern.replace(/\*\*\/?|\*|\W/g, (part) => {
    if (part.startsWith('**')) return '.*';
    return part === '*' ? '[^/]*' : `\\${part}`;
  });
  const matcher = new RegExp(`^${source}$`);
  return [...folders].some(([folder, names]) =>
    names.some((name) => [folder, posix.join(folder, name)].some((path) => matcher.test(path))),
  );
}
