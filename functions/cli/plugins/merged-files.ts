/** Decides whether a file that a plugin loads is code that the default branch has. */
import { readFileSync, realpathSync } from 'node:fs';
import { isAbsolute, join, relative, sep } from 'node:path';
import { orUndefined, problemOf } from '../../../shared/errors/error.ts';
import { gitIn } from '../../../shared/platform/git/git.ts';
import { outputOf, runGitSync } from '../../../shared/platform/git/git-process.ts';
import { defaultTip } from '../../../shared/platform/git/tips.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { PluginFile } from './import-plugin.ts';

/** Returns why the file is not merged, as a clause. Undefined if it is merged, or the repository has no say in it. */
export type MergeCheck = (file: PluginFile) => string | undefined;

/** The newest commit of the checkout that the default branch has, or why the checkout cannot count as that commit. */
type Baseline = { readonly commit: string } | { readonly difference: string };

/** @param planFile may differ, like any plan or policy file: it is input to a run, not code. */
export async function mergeCheck(folder: string, defaultBranch: string, planFile: string): Promise<MergeCheck> {
  if (!gitIn(folder).inRepository()) return () => undefined;
  const root = realpathSync(folder);
  const inRepository = (path: string): string | undefined => {
    const inside = [root, folder].map((top) => relative(top, path));
    return inside.find((one) => !isAbsolute(one) && one.split(sep)[0] !== '..')?.replaceAll(sep, '/');
  };
  const baseline = await baselineOf(root, defaultBranch, inRepository(planFile)).catch(
    (error: unknown): Baseline => ({
      difference: `the checkout cannot be compared with ${defaultBranch}. ${problemOf(error).message.replace(/\.$/, '')}`,
    }),
  );
  return (file) => {
    const [path, from] = [inRepository(file.path), inRepository(file.from)];
    if (path === undefined && from === undefined) return undefined;
    // Any tracked file can decide what runs: a lockfile, a link, `exports`, or a script that the plugin starts.
    if ('difference' in baseline) return baseline.difference;
    const link = file.isPackage || from === path ? undefined : from;
    const unknown = [
      path !== undefined && !isInstalled(path) && !isMerged(root, baseline.commit, path) && path,
      link !== undefined &&
        !isInstalled(link) &&
        path === undefined &&
        !entriesOn(root, baseline.commit, link).has('120000') &&
        link,
    ].find((one) => one !== false);
    if (unknown !== undefined) return `${quoted(unknown)} is not on ${defaultBranch} as it is here`;
    return path !== undefined && isInstalled(path) ? installedDifference(root, path) : undefined;
  };
}

const isInput = /(^|[./])plan\.ya?ml$|^lockkeeper\.yaml$|\.md$/;

async function baselineOf(root: string, defaultBranch: string, planFile: string | undefined): Promise<Baseline> {
  const git = gitIn(root);
  const tip = await defaultTip(git, defaultBranch);
  if (tip === undefined) return { difference: 'the repository has no commit' };
  // A shallow clone may lack the common ancestor.
  const commit = (await git.line('merge-base', 'HEAD', tip)) ?? tip;
  const { bytes } = await git.run(
    'diff',
    '--name-only',
    '-z',
    '--no-renames',
    '--ignore-submodules=none',
    commit,
    '--',
  );
  const changed = String(bytes)
    .split('\0')
    .find((path) => path !== '' && !isInput.test(path) && !(path === planFile && /\.ya?ml$/.test(path)));
  return changed === undefined
    ? { commit }
    : { difference: `${quoted(changed)} has changes that ${defaultBranch} lacks` };
}

/** Module hooks cannot wait for a promise. Empty if git fails. */
const gitNow = (folder: string, ...args: string[]): string =>
  outputOf(runGitSync({ folder, args: ['--literal-pathspecs', ...args] })) ?? '';

/** Compares the content, because `git diff` skips files that are untracked, ignored or marked as unchanged. */
function isMerged(root: string, commit: string, path: string): boolean {
  const merged = gitNow(root, 'rev-parse', '--verify', '--quiet', `${commit}:${path}`);
  // The baseline has compared a submodule's commit and working tree.
  return merged === ''
    ? entriesOn(root, commit, path).has('160000')
    : merged === gitNow(root, 'hash-object', '--', path);
}

/** The modes that the commit has for the path and the folders above it. */
function entriesOn(root: string, commit: string, path: string): ReadonlySet<string> {
  const steps = path.split('/').map((_part, index, parts) => parts.slice(0, index + 1).join('/'));
  return new Set(steps.map((step) => gitNow(root, 'ls-tree', commit, '--', step).slice(0, 6)));
}

const isInstalled = (path: string): boolean => path.split('/').includes('node_modules');

type LockedPackages = Readonly<Record<string, Readonly<Record<string, unknown>> | undefined>>;
const lockfiles = new Map<string, LockedPackages | undefined>();

function packagesIn(file: string): LockedPackages | undefined {
  if (!lockfiles.has(file))
    lockfiles.set(
      file,
      orUndefined(() => JSON.parse(readFileSync(file, 'utf8')).packages),
    );
  return lockfiles.get(file);
}

/** `node_modules` outlives a change of branch. npm records what it installed there, which must match the lockfile. */
function installedDifference(root: string, path: string): string | undefined {
  const [, project = '', name = ''] =
    /^(.*?)(node_modules\/(?:.*\/node_modules\/)?(?:@[^/]+\/)?[^/]+)/.exec(path) ?? [];
  const installed = packagesIn(join(root, project, 'node_modules', '.package-lock.json'));
  const locked = installed && packagesIn(join(root, project, 'package-lock.json'));
  if (!locked) return undefined;
  const isSame = ['version', 'integrity'].every((field) => installed[name]?.[field] === locked[name]?.[field]);
  return isSame && locked[name]
    ? undefined
    : `${quoted(project + name)} does not match package-lock.json, so run \`npm ci\``;
}
