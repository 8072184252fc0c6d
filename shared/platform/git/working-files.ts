import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Checkout, mergeCheckouts, mountedAt, onlyGap, submoduleGap } from '../../iac/checkout/checkout.ts';
import { submodulesIn } from '../../iac/checkout/gitmodules.ts';
import type { TarFile } from '../../iac/checkout/tar-file.ts';
import { allTools } from '../../iac/stack-tools.ts';
import { type Clone, commitFiles, submoduleFiles } from './commit-files.ts';
import { type Git, gitIn, type IndexEntry, indexEntries, isSubmodule, records } from './git.ts';
import { type Budget, readFiles, statsOf } from './read-files.ts';

/** Directories whose untracked files are always excluded: git data, Lockkeeper's state and keys, and tool caches. */
const notSource = new Set(['.git', '.lockkeeper', ...allTools().flatMap(({ source }) => source.generated ?? [])]);

/** Whether a file that git neither tracks nor ignores belongs to the working tree's checkout. */
export const isSource = (path: string): boolean => !path.split('/').some((step) => notSource.has(step));

/** In a git hook these variables name the outer repository, which would then be listed in place of a submodule. */
const gitOf = (folder: string): Git =>
  gitIn(folder, { environment: { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined } });

/** A working tree with its submodules. What a sparse checkout leaves out comes from HEAD. */
export async function workingFiles(folder: string, budget: Budget): Promise<Checkout> {
  const git = gitOf(folder);
  const [index, others, gitDir = ''] = await Promise.all([
    indexEntries(git),
    records(git, 'ls-files', '-z', '--others', '--exclude-standard'),
    git.line('rev-parse', '--absolute-git-dir'),
  ]);
  const clone = { gitDir, folder };
  const added = others.filter(isSource);
  const { files, gaps } = readFiles(folder, [...index.map(({ path }) => path), ...added], budget);
  // The index still lists the files of a folder that was replaced by a link.
  const links = files.filter(({ link }) => link !== undefined).map(({ path }) => `${path}/`);
  const isOwn = ({ path }: { readonly path: string }): boolean => !links.some((link) => path.startsWith(link));
  const parts: Checkout[] = [
    { files: await withIndexModes(git, index, files.filter(isOwn)), gaps: gaps.filter(isOwn) },
  ];
  const sparse = index.filter(
    (entry) => entry.skipped && !isSubmodule(entry) && statsOf(join(folder, entry.path)) === 'ENOENT',
  );
  if (sparse.length > 0) parts.push(await commitFiles(clone, 'HEAD', budget, new Set(sparse.map(({ path }) => path))));
  const declared = submodulesIn(mergeCheckouts(parts).files);
  for (const entry of index.filter(isSubmodule))
    if (isOwn({ path: `${entry.path}/` }))
      parts.push(await workingSubmodule(clone, entry, declared.get(entry.path)?.name, budget));
  const reason = 'another git repository that is not a submodule. Add it with `git submodule add`.';
  for (const path of added.filter((one) => one.endsWith('/')))
    parts.push(onlyGap({ path: path.slice(0, -1), folder: true, reason }));
  return mergeCheckouts(parts);
}

async function workingSubmodule(
  parent: Clone,
  entry: IndexEntry,
  name: string | undefined,
  budget: Budget,
): Promise<Checkout> {
  const folder = join(parent.folder, entry.path);
  const head = existsSync(join(folder, '.git'))
    ? await gitOf(folder)
        .line('rev-parse', '--verify', '--quiet', 'HEAD')
        .catch(() => undefined)
    : undefined;
  if (head === undefined) return submoduleFiles(parent, entry, name, budget);
  if (head === entry.id) return mountedAt(entry.path, await workingFiles(folder, budget));
  // The submodule may be stale after `git pull` or changed on purpose. Guessing wrong could delete resources.
  const why = `checked out at ${head.slice(0, 7)}, while the repository records ${entry.id.slice(0, 7)}.`;
  return onlyGap(submoduleGap(entry.path, `${why} Run \`git submodule update --recursive\`, or \`git add\` it.`));
}

/** Takes links and file modes from the index if `core.symlinks` or `core.fileMode` is off. */
async function withIndexModes(git: Git, index: readonly IndexEntry[], files: readonly TarFile[]): Promise<TarFile[]> {
  const [keepsLinks, keepsModes] = await Promise.all(
    ['core.symlinks', 'core.fileMode'].map(async (key) => (await git.line('config', '--bool', key)) !== 'false'),
  );
  const modes = new Map(index.map(({ path, mode }) => [path, mode]));
  return files.map((file) => {
    if (file.link !== undefined) return file;
    const mode = modes.get(file.path);
    if (!keepsLinks && mode === '120000')
      return { path: file.path, body: new Uint8Array(), link: new TextDecoder().decode(file.body) };
    return keepsModes ? file : { ...file, executable: mode === '100755' };
  });
}

/** Reads a directory that is not in a git repository. */
export const folderFiles = async (folder: string, budget: Budget): Promise<Checkout> =>
  readFiles(folder, await filesBelow(folder), budget);

async function filesBelow(folder: string, path = ''): Promise<string[]> {
  const entries = (await readdir(join(folder, path), { withFileTypes: true })).sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );
  // A state directory with a custom name is recognized by its `.gitignore`.
  if (path !== '' && (await readFile(join(folder, path, '.gitignore'), 'utf8').catch(() => '')) === '*\n') return [];
  const found: string[] = [];
  for (const entry of entries) {
    if (notSource.has(entry.name) || entry.name === 'node_modules') continue;
    const below = path === '' ? entry.name : `${path}/${entry.name}`;
    if (entry.isDirectory()) found.push(...(await filesBelow(folder, below)));
    else found.push(below);
  }
  return found;
}
