import { join } from 'node:path';
import { type Checkout, maxCheckoutBytes, packCheckout, type UncommittedFile } from '../../iac/checkout/checkout.ts';
import { commitFiles } from './commit-files.ts';
import { type Git, gitFailed, gitIn, records } from './git.ts';
import { statsOf } from './read-files.ts';
import { folderFiles, workingFiles } from './working-files.ts';

/**
 * The packed checkout of a commit. For HEAD it is the working tree, with edits and new files but without ignored ones: people expect a command
 * to use the files that they see. Policies are read as `committed`.
 *
 * @throws LockkeeperError SOURCE_TOO_LARGE; GIT_FAILED for a commit that git does not know.
 */
export async function archiveOf(git: Git, folder: string, commit: string, only?: 'committed'): Promise<Uint8Array> {
  if (commit.startsWith('-')) throw gitFailed(`${commit} is not a commit`);
  const budget = { bytes: maxCheckoutBytes };
  if (!git.inRepository()) return packCheckout(await folderFiles(folder, budget));
  if (!only && (await git.line('rev-parse', '--verify', '--quiet', 'HEAD')) === commit) {
    const working = await workingFiles(folder, budget);
    const uncommitted = await uncommittedIn(folder, working);
    return packCheckout({ ...working, commit, ...(uncommitted.length > 0 && { uncommitted }) });
  }
  if ((await git.line('rev-parse', '--verify', '--quiet', `${commit}^{commit}`)) === undefined)
    throw gitFailed('this checkout does not have the commit');
  const gitDir = (await git.line('rev-parse', '--absolute-git-dir')) ?? '';
  return packCheckout({ ...(await commitFiles({ gitDir, folder }, commit, budget)), commit });
}

/** The list is stored in a tar header, which holds 1 MiB. */
const maxListed = 200;

/** Lists the files in which a checkout of the working tree differs from HEAD. A submodule counts as one file. */
async function uncommittedIn(folder: string, { files }: Checkout): Promise<UncommittedFile[]> {
  const git = gitIn(folder, { settings: ['-c', 'diff.autoRefreshIndex=true'] });
  const [tree, index, differing] = await Promise.all([
    records(git, 'ls-tree', '-r', '-z', '--full-tree', 'HEAD'),
    records(git, 'ls-files', '-z', '-v'),
    records(git, 'diff', '--name-only', '-z', '--no-renames', '--ignore-submodules=none', 'HEAD', '--'),
  ]);
  const committed = new Map(tree.map(parseTreeEntry));
  const submodules = [...committed].flatMap(([path, { type }]) => (type === 'commit' ? `${path}/` : []));
  const exists = (path: string): boolean => typeof statsOf(join(folder, path)) === 'object';
  const changes = new Map<string, UncommittedFile['change']>();
  for (const path of differing)
    if (committed.has(path) && !path.split('/').includes('.lockkeeper'))
      changes.set(path, exists(path) ? 'edited' : 'deleted');
  for (const { path } of files)
    if (!committed.has(path) && !submodules.some((one) => path.startsWith(one))) changes.set(path, 'untracked');

  // `git diff` does not look at files that are marked assume-unchanged (a lower-case tag) or skip-worktree.
  const regular = new Set(files.flatMap(({ path, link }) => (link === undefined ? path : [])));
  for (const record of index.filter((one) => /^[a-zS]/.test(one))) {
    const path = record.slice(2);
    if (changes.has(path)) continue;
    if (!exists(path)) {
      if (record.startsWith('h') && committed.has(path)) changes.set(path, 'deleted');
    } else if (regular.has(path) && (await git.line('hash-object', '--', path)) !== committed.get(path)?.id)
      changes.set(path, 'edited');
  }
  const all = [...changes].map(([path, change]) => ({ path, change })).sort((a, b) => (a.path < b.path ? -1 : 1));
  return all.length > maxListed ? [...all.slice(0, maxListed), { path: '.', change: 'edited' }] : all;
}

/** A record is `<mode> <type> <id>\t<path>`. */
function parseTreeEntry(record: string): [path: string, entry: { readonly type: string; readonly id: string }] {
  const tab = record.indexOf('\t');
  const [, type = '', id = ''] = record.slice(0, tab).split(' ');
  return [record.slice(tab + 1), { type, id }];
}
