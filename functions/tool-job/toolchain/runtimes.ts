/** Selects Python and Ruby among the versions that the machine already has. */
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined } from '../../../shared/errors/error.ts';
import { foldersUp, type SourceTree } from '../../../shared/iac/checkout/tree.ts';
import { type WantedVersion, wantedVersion } from '../../../shared/iac/usage/runtime-version.ts';
import { filesIn } from './pins.ts';

/** CodeBuild's image has pyenv and rbenv, which refuse a patch release that they lack. GitHub's runners have a tool cache. */
const runtimes = [
  { name: 'python', shims: '/.pyenv/shims', cached: 'Python' },
  { name: 'ruby', shims: '/.rbenv/shims', cached: 'Ruby' },
] as const;

/** Adds each named runtime just before the machine's default, so that one which the user activated still comes first. */
export function withRuntimes(path: readonly string[], tree: SourceTree, folder: string, toolCache?: string): string[] {
  const folders = foldersUp(folder).map((one) => filesIn(tree, one));
  const selected = runtimes.flatMap(({ name, shims, cached }) => {
    const wanted = wantedVersion(name, folders);
    const managed = path.find((entry) => entry.endsWith(shims));
    const versions = managed ? join(managed, '../versions') : toolCache && join(toolCache, cached);
    const found = wanted && versions && closestVersion(installedIn(versions), wanted, managed);
    if (!found) return [];
    return [{ before: managed ?? '/usr/bin', bin: join(versions, found, managed ? '' : process.arch, 'bin') }];
  });
  return path.flatMap((entry) => [...selected.filter(({ before }) => before === entry).map(({ bin }) => bin), entry]);
}

const partOf = (version: string, index: number): number => Number(version.split('.')[index]);

export const namesIn = (folder: string): string[] => orUndefined(() => readdirSync(folder)) ?? [];

/** The oldest minor version comes first, and the newest patch of each. */
const installedIn = (versions: string): string[] =>
  namesIn(versions)
    .filter((name) => /^\d+\.\d+\.\d+$/.test(name))
    .sort((one, other) => partOf(one, 1) - partOf(other, 1) || partOf(other, 2) - partOf(one, 2));

/** Undefined if the machine's default stays. */
function closestVersion(installed: readonly string[], wanted: WantedVersion, shims?: string): string | undefined {
  if (wanted.is === 'named') {
    const minor = wanted.version.split('.', 2).join('.');
    return installed.includes(wanted.version) ? wanted.version : installed.find((one) => one.startsWith(`${minor}.`));
  }
  const fits = (version: string): boolean =>
    partOf(version, 0) === 3 && partOf(version, 1) >= wanted.lowest && partOf(version, 1) <= wanted.highest;
  const usual = defaultPython(shims);
  return usual === undefined || fits(usual) ? undefined : installed.find(fits);
}

/** pyenv's global version, or else the system's. */
function defaultPython(shims: string | undefined): string | undefined {
  const global = shims && orUndefined(() => readFileSync(join(shims, '../version'), 'utf8'));
  return /3\.\d+/.exec(`${global} ${orUndefined(() => realpathSync('/usr/bin/python3'))}`)?.[0];
}
