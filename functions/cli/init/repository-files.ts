import { type Dirent, existsSync, readdirSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import ignore, { type Ignore } from 'ignore';
import { orUndefined } from '../../../shared/errors/or-undefined.ts';
import { repositoryRoot } from '../checkout/project-folder.ts';
import { type ProjectFile, type ProjectScan, readProjectFile, scanProject } from './project-files.ts';

/** The files that `init` scans. Paths are relative to the repository root, like a line's `path`. */
export interface RepositoryFiles extends ProjectScan {
  /** The folder that the command runs in. */
  readonly start: string;
  /** The file names of that folder and each one below it. */
  readonly folders: ReadonlyMap<string, readonly string[]>;
  exists(path: string): boolean;
  /** For a file whose values are copied, and which must therefore be read exactly. */
  readExactly(path: string, limit: number): ProjectFile;
}

const generated = new Set(['.git', '.lockkeeper', '.terraform', '.terragrunt-cache', '.venv', 'node_modules']);

/** Leaves out caches, folders that `.gitignore` names, and other repositories. */
export function repositoryFiles(cwd: string): RepositoryFiles {
  const top = repositoryRoot(cwd);
  const start = relative(top, cwd).replaceAll('\\', '/') || '.';
  const folders = new Map<string, string[]>();
  const { read, notes } = scanProject(top);
  function visit(folder: string, above: readonly (readonly [string, Ignore])[]): void {
    const entries = entriesOf(join(top, folder));
    if (folder !== start && entries.some(({ name }) => name === '.git')) return;
    const own = read(folder, '.gitignore');
    const rules =
      own === undefined
        ? above
        : [...above, [folder, ignore({ ignorecase: false, allowRelativePaths: true }).add(own)] as const];
    const plainFiles = entries.filter((entry) => !entry.isDirectory());
    folders.set(
      folder,
      plainFiles.map(({ name }) => name),
    );
    for (const { name } of entries.filter((entry) => entry.isDirectory() && !generated.has(entry.name))) {
      const path = posix.join(folder, name);
      if (!rules.some(([from, rule]) => rule.ignores(`${posix.relative(from, path)}/`))) visit(path, rules);
    }
  }
  visit(start, []);
  const exists = (path: string): boolean => existsSync(join(top, path));
  return { start, folders, read, notes, exists, readExactly: (path, limit) => readProjectFile(join(top, path), limit) };
}

const entriesOf = (folder: string): Dirent[] =>
  orUndefined(() => readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) ?? [];
