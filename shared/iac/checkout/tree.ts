import { posix } from 'node:path';
import { sha256OfParts } from '../../json/sha256.ts';
import { type Checkout, type Gap, nameGap } from './checkout.ts';
import { TarError, type TarFile } from './tar-file.ts';

/** A checkout indexed by path, with `.` as the root. A gap is a path whose content is unavailable, such as a Git LFS pointer. */
export interface SourceTree {
  readonly files: Map<string, TarFile>;
  readonly gaps: Map<string, Gap>;
  /** The names in each folder, gaps included. */
  readonly folders: Map<string, Set<string>>;
  readonly commit: string | undefined;
  /** Collects the links that lookups pass through. Their results are resolved, and do not show them. */
  readonly followed?: Set<string>;
}

export const outsideGap = (path: string): Gap => ({
  path,
  folder: true,
  reason: 'a symbolic link that leads out of the repository. Commit its target instead.',
});

const lfsGap = (path: string): Gap => ({
  path,
  reason:
    'a Git LFS pointer without its content. Locally, run `git lfs pull`; on GitHub, turn on "Include Git LFS objects in archives" in the repository settings.',
});

const isLfsPointer = ({ body }: TarFile): boolean =>
  body.length < 1024 &&
  /^version https:\/\/(?:git-lfs|hawser)\.github\.com\/spec\/v1\r?\n/.test(new TextDecoder().decode(body));

/** Indexes a checkout. LFS pointers, undecodable names and links out of the repository become gaps. @throws TarError */
export function sourceTree({ files, gaps, commit }: Checkout): SourceTree {
  const tree: SourceTree = {
    files: new Map(),
    gaps: new Map(gaps.map((gap) => [gap.path, gap])),
    folders: new Map([['.', new Set()]]),
    commit,
  };
  for (const file of files) {
    if (tree.files.has(file.path)) throw duplicate();
    if (`${file.path}${file.link}`.includes('\uFFFD')) tree.gaps.set(file.path, nameGap(file.path));
    else if (isLfsPointer(file)) tree.gaps.set(file.path, lfsGap(file.path));
    else tree.files.set(file.path, file);
  }
  for (const { path } of [...files, ...gaps]) addName(tree, path);
  for (const { path, link } of tree.files.values()) {
    if (link === undefined || resolvePath(tree, '.', path) !== undefined) continue;
    tree.files.delete(path);
    tree.gaps.set(path, outsideGap(path));
  }
  return tree;
}

const duplicate = (): TarError => new TarError('the archive contains a duplicate path and cannot be unpacked');

function addName({ files, folders }: SourceTree, path: string): void {
  let folder = '.';
  for (const name of path.split('/')) {
    if (name === '..' || name.toLowerCase() === '.git')
      throw new TarError('a file would be written outside the working tree');
    if (files.has(folder)) throw duplicate();
    folders.set(folder, (folders.get(folder) ?? new Set<string>()).add(name));
    folder = posix.join(folder, name);
  }
}

/** Linux gives up after this many links. */
const maxLinks = 40;

/** Resolves symbolic links in a path, stopping at the first gap. The result need not exist. Returns undefined if the path leaves the repository. */
export function resolvePath({ files, gaps, followed }: SourceTree, from: string, path: string): string | undefined {
  const steps = path.split('/');
  let [at, links] = [from, 0];
  for (let step = steps.shift(); step !== undefined && !gaps.has(at) && links <= maxLinks; step = steps.shift()) {
    const next = posix.join(at, step);
    const link = files.get(next)?.link;
    if (next === '..' || link?.startsWith('/')) return undefined;
    if (link !== undefined) followed?.add(next);
    if (link === undefined || ++links > maxLinks) at = next;
    else steps.unshift(...link.split('/'));
  }
  return at;
}

export const namesIn = ({ folders }: SourceTree, folder: string, pattern: RegExp): string[] =>
  [...(folders.get(folder) ?? [])].filter((name) => pattern.test(name));

/** A folder and those above it, nearest first. */
export const foldersUp = (folder: string): string[] =>
  folder === '.' ? ['.'] : [folder, ...foldersUp(posix.dirname(folder))];

/** Returns the paths that match a glob with `*` and `**`, plus any gaps that might hide a match. */
export function matchPaths(tree: SourceTree, from: string, pattern: string): string[] {
  const steps = pattern.split('/').filter((step) => step !== '');
  const inside = (folder: string, name: RegExp): string[] =>
    namesIn(tree, folder, name).flatMap((entry) => resolvePath(tree, folder, entry) ?? []);
  let found = new Set([from]);
  for (const step of steps) {
    found = new Set([...found].filter((path) => tree.folders.has(path) || tree.gaps.get(path)?.folder));
    if (step === '**') {
      for (const folder of found) for (const path of inside(folder, /^/)) found.add(path);
      continue;
    }
    const name = step.includes('*')
      ? new RegExp(`^${step.replace(/[^\w*]/g, '\\$&').replace(/\*+/g, '.*')}$`, 's')
      : undefined;
    found = new Set(
      [...found].flatMap((at) => (name && !tree.gaps.has(at) ? inside(at, name) : (resolvePath(tree, at, step) ?? []))),
    );
  }
  return [...found];
}

const packageFile =
  /^(?:package(?:-lock)?\.json|pnpm-(?:lock|workspace)\.yaml|(?:yarn|bun|poetry|uv)\.lock|requirements.*\.txt|pyproject\.toml|go\.(?:mod|sum|work)|pom\.xml|.*\.(?:[cf]sproj|sln|gradle(?:\.kts)?))$/;

export const findUp = (tree: SourceTree, from: string, isWanted: (name: string) => boolean): string[] =>
  foldersUp(from).flatMap((folder) =>
    [...(tree.folders.get(folder) ?? [])].filter(isWanted).map((name) => posix.join(folder, name)),
  );

/** Package manifests and lock files in a folder and above it, nearest first. */
export const packageFiles = (tree: SourceTree, folder: string): string[] =>
  findUp(tree, folder, (name) => packageFile.test(name));

/** SHA-256 over the names, modes, link targets and contents of files. */
export function digestFiles({ files }: SourceTree, paths: Iterable<string>): string {
  const sorted = [...paths].sort().flatMap((path) => files.get(path) ?? []);
  return sha256OfParts(
    sorted.flatMap(({ path, executable, link, body }) => [
      JSON.stringify([path, executable === true, link, body.length]),
      body,
    ]),
  );
}

/** A file, or a folder with everything in it. */
export function expand(tree: SourceTree, path: string): string[] {
  const target = resolvePath(tree, '.', path) ?? path;
  return tree.files.has(target) || tree.gaps.has(target) ? [target] : matchPaths(tree, target, '**');
}
