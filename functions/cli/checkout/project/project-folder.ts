import { existsSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { usageError } from '../../../../shared/errors/error.ts';
import { planSpellings } from '../../../../shared/plan/plan-path.ts';
import type { Invocation } from '../../model/input.ts';

export const defaultStateDir = '.lockkeeper';
const defaults = { plan: 'release.plan.yaml', stateDir: defaultStateDir } as const;

type FileField = 'output' | 'ingest' | 'beside' | 'driftFile';

/** The project folder, and the invocation with its paths adjusted to that folder. */
export interface ProjectInvocation<I> {
  readonly cwd: string;
  readonly invocation: I;
}

/**
 * Searches upward for the project folder: the nearest with a plan file, else the nearest with state, else the repository root. Explicit paths
 * stay relative to `startFolder`. Outside a repository, and for `init` without a plan file, `startFolder` is the project folder.
 */
export function resolveProjectFolder<I extends Pick<Invocation, 'plan' | 'to' | 'stateDir' | 'command' | FileField>>(
  startFolder: string,
  invocation: I,
): ProjectInvocation<I> {
  const folders = foldersUpToRoot(startFolder);
  const nearestWith = (...names: string[]): string | undefined =>
    folders.find((folder) => names.some((name) => existsSync(join(folder, name))));
  const top = invocation.command === 'init' ? undefined : folders.at(-1);
  const cwd =
    nearestWith(...planSpellings(defaults.plan)) ??
    (invocation.command === 'init' ? undefined : nearestWith(defaults.stateDir)) ??
    top ??
    startFolder;
  const spelled = (path: string): string => planSpellings(path).find((name) => existsSync(resolve(cwd, name))) ?? path;
  // Suggested commands name a plan file from the repository root.
  const baseOf = (path: string): string =>
    top && !existsSync(resolve(startFolder, path)) && existsSync(resolve(top, path)) ? top : startFolder;
  if (cwd === startFolder && baseOf(invocation.plan) === startFolder)
    return { cwd, invocation: { ...invocation, plan: spelled(invocation.plan) } };
  const isName = (word: string): boolean =>
    !/[./\\]/.test(word) && !statSync(resolve(startFolder, word), { throwIfNoEntry: false })?.isFile();
  const rebased = (path: string): string =>
    planSpellings(defaults.plan).includes(path) || isName(path) ? path : relative(cwd, resolve(baseOf(path), path));
  const [plan, to] = [rebased(invocation.plan), invocation.to === undefined ? {} : { to: rebased(invocation.to) }];
  const stateDir =
    invocation.stateDir === defaults.stateDir ? invocation.stateDir : resolve(startFolder, invocation.stateDir);
  // A typed path may lead to the project folder's own plan, and must not then count as left out.
  const isTyped = invocation.plan !== defaults.plan && planSpellings(defaults.plan).includes(plan);
  const adjusted = {
    ...invocation,
    plan: spelled(plan),
    ...(isTyped && { planGiven: true }),
    ...to,
    stateDir,
    ...resolveFiles(invocation, startFolder),
  };
  return { cwd, invocation: adjusted };
}

/** Returns the folder that the search for the project starts in. @throws LockkeeperError USAGE */
export function resolveStartFolder(cwd: string, { folder }: Pick<Invocation, 'folder'>): string {
  if (folder === undefined) return cwd;
  const path = resolve(cwd, folder);
  if (existsSync(path) && statSync(path).isDirectory()) return path;
  throw usageError(`${path} is not a folder.`, 'Name the folder that contains the plan file.');
}

/** Makes file arguments absolute, except `-` for stdin. */
export function resolveFiles(named: Pick<Invocation, FileField>, startFolder: string): Pick<Invocation, FileField> {
  const { output, ingest, beside, driftFile } = named;
  const from = (path: string): string => (path === '-' ? path : resolve(startFolder, path));
  return {
    ...(output === undefined ? {} : { output: resolve(startFolder, output) }),
    ...(ingest === undefined ? {} : { ingest: from(ingest) }),
    ...(beside === undefined ? {} : { beside: from(beside) }),
    ...(driftFile === undefined ? {} : { driftFile: from(driftFile) }),
  };
}

/** Outside a repository, returns only `folder`. */
export function foldersUpToRoot(folder: string): string[] {
  const folders = [folder];
  for (let at = folder; !existsSync(join(at, '.git'));) {
    const above = dirname(at);
    if (above === at) return [folder];
    folders.push(above);
    at = above;
  }
  return folders;
}

/** Outside a repository, returns the folder itself. */
export const repositoryRoot = (folder: string): string => foldersUpToRoot(folder).at(-1) ?? folder;
