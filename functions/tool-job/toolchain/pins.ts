/** Which package managers a commit names, and at which versions. */
import { posix } from 'node:path';
import { foldersUp, resolvePath, type SourceTree } from '../../../shared/iac/checkout/tree.ts';
import { decodeText } from '../../../shared/input/decode.ts';
import { tryParseObject } from '../../../shared/json/json-value.ts';

export type ManagerName = 'pnpm' | 'yarn' | 'bun' | 'uv' | 'poetry' | 'pipenv' | 'go';

interface Release {
  /** What a job installs. For uv it may be a range. */
  readonly version: string;
  /** A shell pattern. The machine's own program is used if its version matches. */
  readonly accepts: string;
  /** Where `version` needs a newer Python than the job has, pip may go back as far as this one. */
  readonly oldest?: string;
  /** From `packageManager`, as in `sha512.<hex>`. */
  readonly checksum?: string | undefined;
}

export interface Pin extends Release {
  readonly name: ManagerName;
  /** The path of the file that names the manager. */
  readonly file: string;
  /** An older major version would ignore the lock file, so it never stands in for one that cannot be installed. */
  readonly oldestMajor?: number | undefined;
}

type ReadFile = (name: string) => string;

interface Manager {
  readonly lockFiles: readonly string[];
  /** Matches a pyproject.toml that it can install without a lock file. */
  readonly project?: RegExp;
  release(read: ReadFile): Release;
  /** Only for a manager that goes on without a lock file that is too new for it. The others refuse such a file themselves. */
  oldestReader?(read: ReadFile): number;
}

const ofMajor = (version: string): Release => ({ version, accepts: `${version.split('.')[0]}.*` });
const exactly = (version: string): Release => ({ version, accepts: version });

export const managers: Readonly<Record<ManagerName, Manager>> = {
  pnpm: { lockFiles: ['pnpm-lock.yaml', 'pnpm-workspace.yaml'], release: pnpmRelease, oldestReader: oldestPnpm },
  yarn: { lockFiles: ['yarn.lock', '.yarnrc.yml'], release: yarnRelease, oldestReader: oldestYarn },
  bun: { lockFiles: ['bun.lock', 'bun.lockb'], release: bunRelease },
  uv: { lockFiles: ['uv.lock'], project: /^\[project\]/m, release: uvRelease },
  poetry: { lockFiles: ['poetry.lock'], project: /^\[tool\.poetry\b/m, release: poetryRelease },
  pipenv: {
    lockFiles: ['Pipfile.lock', 'Pipfile'],
    release: () => ({ version: '2025.0.4', oldest: '2023', accepts: '20*' }),
  },
  // From 1.21, Go itself fetches the version that go.mod asks for.
  go: { lockFiles: ['go.mod', 'go.work'], release: () => ({ version: '1.26.8', accepts: '1.2[1-9]*|1.[3-9][0-9]*' }) },
};

const managerNames = Object.keys(managers) as ManagerName[];

/** Every pnpm since 9 writes the format 9.0. Those after 10 fail on a dependency's build script that was not approved. */
function pnpmRelease(read: ReadFile): Release {
  const lock = read('pnpm-lock.yaml');
  const format = pnpmFormat(lock) ?? 9;
  if (format < 6) return ofMajor('7.33.7');
  if (format < 7) return ofMajor('8.15.9');
  const settings = read('pnpm-workspace.yaml');
  if (format > 9 || /^---/m.test(lock)) return { version: '12.31.0', accepts: '1[0-9].*' };
  if (/^allowBuilds:/m.test(settings)) return { version: '12.31.0', accepts: '10.2[6-9].*|10.[3-9]?.*|1[1-9].*' };
  // Before 10.5, pnpm ignores the settings in this file.
  const hasSettings = /^(?!packages:|catalogs?:)\w+:/m.test(settings);
  return { version: '10.34.11', accepts: hasSettings ? '10.[5-9].*|10.[1-9][0-9].*' : '9.*|10.*' };
}

function pnpmFormat(lock: string): number | undefined {
  const format = /^lockfileVersion: *['"]?(\d+(?:\.\d+)?)/m.exec(lock)?.[1];
  return format === undefined ? undefined : Number(format);
}

function oldestPnpm(read: ReadFile): number {
  const lock = read('pnpm-lock.yaml');
  const format = pnpmFormat(lock) ?? 0;
  if (format > 9 || /^---/m.test(lock)) return 10;
  if (format >= 7) return 9;
  return format >= 6 ? 8 : 0;
}

function oldestYarn(read: ReadFile): number {
  return /^__metadata:/m.test(read('yarn.lock')) ? 2 : 0;
}

/** Bun reads a text lock file from 1.1.39. */
function bunRelease(read: ReadFile): Release {
  return { version: '1.5.0', accepts: read('bun.lock') ? '1.1.39|1.1.4?|1.[2-9].*|1.[1-9][0-9].*' : '1.*' };
}

/** By the newest lock file format that each writes. `--immutable` refuses any other format. */
const modernYarns = [
  [4, '2.4.2'],
  [5, '3.1.1'],
  [6, '3.8.7'],
  [8, '4.12.0'],
  [9, '4.14.1'],
] as const;

function yarnRelease(read: ReadFile): Release {
  const [lock, settings] = [read('yarn.lock'), read('.yarnrc.yml')];
  const format = /^__metadata:\s+version: *(\d+)/m.exec(lock)?.[1];
  const isClassic = format === undefined && (lock !== '' || settings === '');
  // Any Yarn hands over to a committed one.
  if (/^yarnPath:/m.test(settings)) return { version: '1.22.22', accepts: '[1-9]*' };
  if (isClassic) return ofMajor('1.22.22');
  return exactly(modernYarns.find(([newest]) => Number(format) <= newest)?.[1] ?? '4.19.0');
}

function uvRelease(read: ReadFile): Release {
  const section = /^\[tool\.uv\]([\s\S]*?)(?=^\[|(?![\s\S]))/m.exec(read('pyproject.toml'))?.[1] ?? '';
  const required = /^required-version *= *["']([\d<>=!~.*, ]{1,60})["']/m.exec(`${read('uv.toml')}\n${section}`)?.[1];
  if (required === undefined) return { version: '0.14.0', accepts: '[0-9]*' };
  const exact = /^(?:== *)?([\d.]+)$/.exec(required)?.[1];
  return exact ? exactly(exact) : { version: required.replaceAll(' ', ''), accepts: 'none' };
}

/** A stack tool may need Poetry 1.8 or newer, which reads all older lock files. */
function poetryRelease(read: ReadFile): Release {
  const lock = read('poetry.lock');
  const writer = /@generated by Poetry ([2-9]\.\d+\.\d+) /.exec(lock)?.[1];
  const isOld = /^lock-version = "(?:1\.|2\.0)/m.test(lock);
  return isOld ? { version: '1.8.5', accepts: '[12].*' } : { ...ofMajor(writer ?? '2.2.1'), oldest: '2' };
}

const declaration = /^(pnpm|yarn|bun)@(\d+\.\d+\.\d+(?:-[\w.]+)?)(?:\+(sha\d+\.[0-9a-f]+))?$/;

function declaredIn(tree: SourceTree, folder: string, name: ManagerName): Pin | undefined {
  const field = tryParseObject(filesIn(tree, folder)('package.json'))?.['packageManager'];
  const [, declared, version, checksum] = (typeof field === 'string' && declaration.exec(field)) || [];
  if (declared !== name || version === undefined) return undefined;
  return { name, ...exactly(version), checksum, file: posix.join(folder, 'package.json') };
}

function lockedIn(tree: SourceTree, folder: string, name: ManagerName): Pin | undefined {
  const { lockFiles, release, oldestReader } = managers[name];
  const file = lockFiles.find((one) => tree.folders.get(folder)?.has(one));
  const read = filesIn(tree, folder);
  return file
    ? { name, ...release(read), file: posix.join(folder, file), oldestMajor: oldestReader?.(read) }
    : undefined;
}

function projectIn(tree: SourceTree, folder: string, name: ManagerName): Pin | undefined {
  const [{ project, release }, read] = [managers[name], filesIn(tree, folder)];
  if (!project?.test(read('pyproject.toml'))) return undefined;
  return { name, ...release(read), accepts: '[0-9]*', file: posix.join(folder, 'pyproject.toml') };
}

/** A missing file reads as empty. */
export const filesIn =
  (tree: SourceTree, folder: string): ReadFile =>
  (name) => {
    const body = tree.files.get(resolvePath(tree, folder, name) ?? '')?.body;
    return body ? (decodeText(body) ?? new TextDecoder().decode(body)) : '';
  };

/** The nearest `packageManager` from `folder` upwards wins, then the nearest lock file. A command may also enter a folder below. */
export function pinsOf(tree: SourceTree, folder: string): Pin[] {
  const below = [...tree.folders.keys()]
    .filter((path) => (folder === '.' || path.startsWith(`${folder}/`)) && !path.includes('node_modules'))
    .sort((one, other) => one.split('/').length - other.split('/').length);
  function pinFrom(start: string, name: ManagerName): Pin | undefined {
    const folders = foldersUp(start);
    const declared = folders.map((path) => declaredIn(tree, path, name)).find(Boolean);
    const locked = folders.map((path) => lockedIn(tree, path, name)).find(Boolean);
    return declared ? { ...declared, oldestMajor: locked?.oldestMajor } : locked;
  }
  return managerNames.flatMap(
    (name) =>
      pinFrom(folder, name) ??
      pinFrom(below.find((path) => lockedIn(tree, path, name)) ?? folder, name) ??
      foldersUp(folder)
        .map((path) => projectIn(tree, path, name))
        .find(Boolean) ??
      [],
  );
}
