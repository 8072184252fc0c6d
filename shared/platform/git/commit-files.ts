import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Checkout,
  mergeCheckouts,
  mountedAt,
  nameGap,
  onlyGap,
  submoduleGap,
} from '../../iac/checkout/checkout.ts';
import { submodulesIn } from '../../iac/checkout/gitmodules.ts';
import { type Git, gitIn, type IndexEntry, indexEntries, isSubmodule, records } from './git.ts';
import { type Budget, readFiles } from './read-files.ts';

export interface Clone {
  readonly gitDir: string;
  /** Its working tree, which a submodule may not have. */
  readonly folder: string;
}

const settings = [
  'core.symlinks=true',
  'core.sparseCheckout=false',
  'core.splitIndex=false',
  'core.fsmonitor=false',
  'core.hooksPath=/dev/null',
].flatMap((setting) => ['-c', setting]);

/**
 * Has git check a commit out into a temporary folder with an index of its own, so that attributes and filters apply as in any checkout.
 *
 * @param only the paths to read; all if absent.
 */
export async function commitFiles(
  clone: Clone,
  commit: string,
  budget: Budget,
  only?: ReadonlySet<string>,
): Promise<Checkout> {
  const scratch = await mkdtemp(join(tmpdir(), 'lockkeeper-checkout-'));
  try {
    const tree = join(scratch, 'tree');
    await mkdir(tree);
    const environment = {
      GIT_DIR: clone.gitDir,
      GIT_WORK_TREE: tree,
      GIT_INDEX_FILE: join(scratch, 'index'),
      GIT_TERMINAL_PROMPT: '0',
    };
    const git = (paths: readonly string[] = []): Git =>
      gitIn(tree, { environment, settings, input: paths.map((path) => `${path}\0`).join('') });
    await git().run('read-tree', '--no-recurse-submodules', commit);
    const entries = (await indexEntries(git())).filter(({ path }) => only?.has(path) ?? true);
    const paths = entries.filter((entry) => !isSubmodule(entry)).map(({ path }) => path);
    const parts: Checkout[] = [];
    for (const [filter, group] of await byFilter(git(paths), paths))
      parts.push(await checkOut(git(group), tree, filter, group, budget));
    const declared = submodulesIn(mergeCheckouts(parts).files);
    for (const entry of entries.filter(isSubmodule))
      parts.push(await submoduleFiles(clone, entry, declared.get(entry.path)?.name, budget));
    return mergeCheckouts(parts);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

const noFilter = 'unspecified';

/** A filter that fails ends the whole command, so each filter gets a command of its own. */
async function byFilter(git: Git, paths: readonly string[]): Promise<Map<string, string[]>> {
  const triples = await records(git, 'check-attr', '--cached', '--stdin', '-z', 'filter');
  return new Map([[noFilter, []], ...Map.groupBy(paths, (_, index) => triples[3 * index + 2] ?? noFilter)]);
}

async function checkOut(
  git: Git,
  tree: string,
  filter: string,
  paths: readonly string[],
  budget: Budget,
): Promise<Checkout> {
  try {
    await records(git, 'checkout-index', '--stdin', '-z');
  } catch (error) {
    if (filter === noFilter) throw error;
    const reason = `a file of the git filter ${filter}, which failed. Make \`git checkout\` work for it.`;
    return { files: [], gaps: paths.map((path) => ({ path, reason })) };
  }
  const { files, gaps } = readFiles(tree, paths, budget);
  const written = new Set([...files, ...gaps].map(({ path }) => path));
  return { files, gaps: [...gaps, ...paths.filter((path) => !written.has(path)).map(nameGap)] };
}

/** A submodule at its recorded commit, from the objects on this machine. Nothing is cloned. */
export async function submoduleFiles(
  parent: Clone,
  { path, id }: IndexEntry,
  name: string | undefined,
  budget: Budget,
): Promise<Checkout> {
  const folder = join(parent.folder, path);
  for (const candidate of [join(folder, '.git'), join(parent.gitDir, 'modules', name ?? path)]) {
    const git = gitIn(parent.gitDir, { environment: { GIT_DIR: candidate, GIT_WORK_TREE: tmpdir() } });
    const found = await git
      .line('rev-parse', '--absolute-git-dir', '--verify', '--quiet', `${id}^{commit}`)
      .catch(() => undefined);
    if (!found) continue;
    const gitDir = found.slice(0, found.lastIndexOf('\n'));
    return mountedAt(path, await commitFiles({ gitDir, folder }, id, budget));
  }
  const why = `whose commit ${id.slice(0, 7)} is not on this machine. Run \`git submodule update --init --recursive\`.`;
  return onlyGap(submoduleGap(path, why));
}
