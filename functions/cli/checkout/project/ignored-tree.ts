/** The working tree as a tool would see it outside Lockkeeper, with the files that git ignores. */

import { existsSync, lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { maxCheckoutBytes } from '../../../../shared/iac/checkout/checkout.ts';
import type { TarFile } from '../../../../shared/iac/checkout/tar-file.ts';
import { type SourceTree, sourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { Missing } from '../../../../shared/iac/definition/stack-tool.ts';
import { allTools } from '../../../../shared/iac/stack-tools.ts';
import { runGitSync } from '../../../../shared/platform/git/git-process.ts';
import { type Budget, readFiles } from '../../../../shared/platform/git/read-files.ts';

/** What tools, package managers and editors leave in a working tree. None of it is an input. */
const product = [
  /^\.(?:git|lockkeeper|DS_Store|idea|vscode|venv|tox|yarn|bundle|gradle|next|turbo|.*cache)$/,
  /^(?:__pycache__|venv|coverage|Thumbs\.db|package-lock\.json|go\.sum)$/,
  /\.(?:lock|log|pyc|sw[op]|bak|orig|egg-info|tsbuildinfo|sqlite3?|db)$|~$/,
  ...allTools().flatMap(({ source }) => source.leftovers ?? []),
];
const isProduct = (name: string): boolean => product.some((pattern) => pattern.test(name));

/** Installed packages are an input only where a stack packs their folder. One empty file stands for each such folder. */
const asOneFile = (path: string): string => path.replace(/(?<=^|\/)(node_modules|vendor)\/.*/s, '$1');

/** The most entries to list below an ignored folder. Those nearest to its top come first. */
const maxEntries = 2000;

/** Empty if git fails, as outside a repository. Unsets the variables of a git hook, which would make a submodule list its parent’s files. */
export function gitRecords(folder: string, args: readonly string[], input?: string): string[] {
  const environment = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
  const { status, stdout } = runGitSync({ folder, args, input, environment, maxBytes: 64 * 1024 * 1024 });
  return status === 0 ? stdout.toString('utf8').split('\0').slice(0, -1) : [];
}

/** Undefined if git ignores only what tools leave behind. A file is read only when its content is needed. */
export function openWithIgnored(root: string): { tree: SourceTree; missing: Missing } | undefined {
  const ignored = listFiles(root, '--others', '--ignored', '--directory').filter(
    (path) => !path.split('/').some(isProduct),
  );
  const inFolders = new Set(ignored.filter((path) => path.endsWith('/')).flatMap((path) => filesBelow(root, path)));
  const files = new Set([...ignored.filter((path) => !path.endsWith('/')).map(asOneFile), ...inFolders]);
  if (files.size === 0) return undefined;
  const paths = [...new Set([...listFiles(root, '--cached', '--others'), ...files])];
  const empty = paths.filter((path) => !path.endsWith('/')).map((path) => ({ path, body: new Uint8Array() }));
  const tree = sourceTree({ files: empty, gaps: [] });
  const budget = { bytes: maxCheckoutBytes };
  for (const path of tree.files.keys()) tree.files.set(path, lazyFile(root, path, budget));
  return { tree, missing: { files, inFolders } };
}

/** Includes the files of submodules, in place of their folders. */
function listFiles(folder: string, ...flags: string[]): string[] {
  const own = gitRecords(folder, ['ls-files', '-z', '--exclude-standard', ...flags]);
  if (!existsSync(join(folder, '.gitmodules'))) return own;
  const submodules = gitRecords(folder, ['ls-files', '-z', '--stage'])
    .flatMap((record) => /^160000 .*?\t(.*)/s.exec(record)?.[1] ?? [])
    .filter((path) => existsSync(join(folder, path, '.git')));
  return [
    ...own.filter((path) => !submodules.includes(path)),
    ...submodules.flatMap((path) => listFiles(join(folder, path), ...flags).map((file) => `${path}/${file}`)),
  ];
}

/** Leaves out other repositories and worktrees. @param folder ends with a slash. */
function filesBelow(root: string, folder: string): string[] {
  const paths = [asOneFile(folder)];
  for (const path of paths) {
    if (!path.endsWith('/') || paths.length > maxEntries || existsSync(join(root, path, '.git'))) continue;
    for (const entry of orUndefined(() => readdirSync(join(root, path), { withFileTypes: true })) ?? [])
      if (!isProduct(entry.name)) paths.push(asOneFile(`${path}${entry.name}${entry.isDirectory() ? '/' : ''}`));
  }
  return paths.filter((path) => !path.endsWith('/'));
}

function lazyFile(root: string, path: string, budget: Budget): TarFile {
  let body: Uint8Array | undefined;
  let isLink: boolean | undefined;
  return {
    path,
    get body(): Uint8Array {
      body ??= readFiles(root, [path], budget).files[0]?.body ?? new Uint8Array();
      return body;
    },
    get link(): string | undefined {
      isLink ??= orUndefined(() => lstatSync(join(root, path)).isSymbolicLink()) ?? false;
      return isLink ? readlinkSync(join(root, path)) : undefined;
    },
  };
}
