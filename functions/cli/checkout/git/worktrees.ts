import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import { planSpellings } from '../../../../shared/plan/plan-path.ts';
import { outputOf, runGitSync } from '../../../../shared/platform/git/git-process.ts';

const git = (folder: string, ...args: string[]): string | undefined => outputOf(runGitSync({ folder, args }));

/** A path that does not exist stays as it is. */
export const realPath = (path: string): string => orUndefined(() => realpathSync(path)) ?? path;

/**
 * The real paths of a repository's working trees, the main one first. In a bare repository, its own folder counts as the main one.
 * @param root the real path of one of them.
 */
export function worktreesOf(root: string): [main: string, ...linked: string[]] {
  const isMain = statSync(join(root, '.git'), { throwIfNoEntry: false })?.isDirectory() ?? true;
  if (isMain && !existsSync(join(root, '.git', 'worktrees'))) return [root];
  const listed = git(root, 'worktree', 'list', '--porcelain')?.match(/(?<=^worktree ).+/gm) ?? [];
  const [first = root, ...linked] = listed.map(realPath);
  if (!linked.includes(root)) return [root, ...linked];
  // For a submodule, git lists its folder below `.git/modules`.
  const isGitFolder = !existsSync(join(first, '.git')) && git(first, 'config', 'core.worktree') !== undefined;
  return [(isGitFolder && git(first, 'rev-parse', '--show-toplevel')) || first, ...linked];
}

/** The folders in which git tracks a plan file with the default name, from the repository root. */
export function planFolders(root: string): string[] {
  const patterns = planSpellings(defaultPlanPath).map((name) => `:(glob)**/${name}`);
  const paths = git(root, 'ls-files', '-z', '--', ...patterns)?.split('\0') ?? [];
  return [...new Set(paths.filter(Boolean).map((path) => dirname(path)))];
}
