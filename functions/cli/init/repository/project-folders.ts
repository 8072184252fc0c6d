import { posix } from 'node:path';
import { parse } from 'yaml';
import type { ProjectFiles } from '../../../../shared/adapters/definition/starter.ts';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { foldersUp } from '../../../../shared/iac/checkout/tree.ts';
import { isPlainMap, tryParseObject } from '../../../../shared/json/json-value.ts';
import type { Answers, Doubt } from '../model/doubts.ts';
import { dotenvNames, isDotenvFile } from './dotenv-names.ts';
import type { RepositoryFiles } from './repository-files.ts';
import { sampleFolderOf, withoutSamples } from './sample-folders.ts';

/** The folder that `init` runs in, or a package below it. It holds names from `.env` files, but no values. */
export interface ProjectFolder extends ProjectFiles {
  readonly manifest: Readonly<Record<string, unknown>>;
  /** Its dependencies, including those for development. */
  readonly packages: readonly string[];
  /** Variable names by `.env` file. */
  readonly dotenv: ReadonlyMap<string, readonly string[]>;
  /** A path in this folder, as seen from where `init` runs. */
  shown(path: string): string;
  top(): ProjectFolder;
  hasFile(path: string): boolean;
  /** Whether `.gitignore` names the file. */
  isIgnored(path: string): boolean;
  /** The paths of its files at any depth, without those of tests, examples and hidden folders. */
  files(): string[];
}

export interface Project {
  /** The folder that `init` runs in comes first. */
  readonly folders: readonly [ProjectFolder, ...ProjectFolder[]];
  /** Any folder of the repository. */
  open(path: string): ProjectFolder;
  /** About the packages that may be samples. */
  readonly doubts: readonly Doubt[];
  /** The JSON files that could not be parsed so far. */
  notes(): string[];
}

const maxDepth = 3;
/** A folder with one of these files is a package. */
const packageFile =
  /^(package\.json|cdk\.json|manage\.py|alembic\.ini|pyproject\.toml|requirements\.txt|Pipfile|Gemfile|go\.mod)$/;
/** Folders of tests, dependencies and build output. */
const unreleased = /^(\..*|(__)?(fixtures|tests?)(__)?|e2e|testdata|vendor|venv|site-packages|cdk\.out|dist|build)$/;

export function readProject(files: RepositoryFiles, answers: Answers = {}): Project {
  const notes = new Set<string>();
  function open(path: string): ProjectFolder {
    const shown = (file: string): string => posix.join(posix.relative(files.start, path), file);
    const read = (file: string): string | undefined => files.read(path, file);
    function json(file: string): Readonly<Record<string, unknown>> {
      const text = read(file);
      const value = text ? tryParseObject(text) : {};
      if (!value)
        notes.add(
          `${shown(file)} is not a valid JSON object, so it was not read. Check that the plan lacks nothing from it.`,
        );
      return value ?? {};
    }
    const manifest = json('package.json');
    const dotenvFiles = (files.folders.get(path) ?? []).filter(isDotenvFile);
    return {
      path,
      read,
      json,
      shown,
      manifest,
      top: () => open('.'),
      hasFile: (file) => files.exists(posix.join(path, file)),
      isIgnored: (file) => files.isIgnored(posix.join(path, file)),
      files: () => filesBelow(files, path),
      hasFolder: (folder) => files.folders.has(posix.join(path, folder, '.')),
      packages: [manifest['dependencies'], manifest['devDependencies']]
        .flatMap((names) => (isPlainMap(names) ? Object.keys(names) : []))
        .sort(),
      dotenv: new Map(dotenvFiles.map((file) => [file, dotenvNames(file, read(file) ?? '')])),
    };
  }
  const below = [...files.folders].filter(([path, names]) => {
    const parts = posix.relative(files.start, path).split('/');
    const isPackage = path !== files.start && names.some((name) => packageFile.test(name));
    return isPackage && parts.length <= maxDepth && !parts.some((part) => unreleased.test(part));
  });
  const paths = below.map(([path]) => path);
  const { kept, doubts } = withoutSamples(files, 'packages', paths, answers);
  const folders = paths.filter((path) => kept.has(path)).map(open);
  return { folders: [open(files.start), ...folders], open, doubts, notes: () => [...notes] };
}

function filesBelow({ folders }: RepositoryFiles, top: string): string[] {
  const prefix = top === '.' ? '' : `${top}/`;
  return [...folders].flatMap(([path, names]) => {
    if (path === top) return names;
    const below = path.slice(prefix.length);
    const isReleased = path.startsWith(prefix) && !below.split('/').some((part) => unreleased.test(part));
    return isReleased && !sampleFolderOf({ start: '.' }, below) ? names.map((name) => `${below}/${name}`) : [];
  });
}

const manifests = ['package.json', 'pyproject.toml', 'requirements.txt', 'Pipfile'];

/** Whether a path is in this folder, and not in a Node.js or Python package below it. */
export const isOwnFile = ({ hasFile }: ProjectFolder, path: string): boolean =>
  !path.startsWith('..') &&
  !foldersUp(posix.dirname(path)).some(
    (above) => above !== '.' && manifests.some((name) => hasFile(`${above}/${name}`)),
  );

/** The commands of package.json's scripts, by name. */
export function scriptsOf(folder: ProjectFiles): Record<string, string> {
  const { scripts } = folder.json('package.json');
  const entries = Object.entries(isPlainMap(scripts) ? scripts : {});
  return Object.fromEntries(entries.flatMap(([name, text]) => (typeof text === 'string' ? [[name, text]] : [])));
}

export const variablesOf = ({ dotenv }: ProjectFolder): string[] => [...dotenv.values()].flat();

/** Id suffixes that tell these folders apart: their names, or their whole paths if two names are equal. */
export function folderNames(folders: readonly Pick<ProjectFolder, 'path'>[]): string[] {
  const slug = (text: string): string =>
    text
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, '-')
      .slice(-40)
      .replace(/^-|-$/g, '') || 'root';
  const paths = folders.map(({ path }) => path);
  const choices = [paths.map((path) => slug(posix.basename(path))), paths.map(slug)];
  return (
    choices.find((names) => new Set(names).size === names.length) ??
    paths.map((path, index) => `${slug(path)}-${index + 1}`)
  );
}

const candidates = [
  'requirements.txt',
  ...['production', 'prod', 'base', 'common', 'main', 'local', 'dev'].flatMap((name) =>
    ['/', '-', '_'].map((separator) => `requirements${separator}${name}.txt`),
  ),
];
const maxFiles = 50;

/** The text of these files and of those that they include with `-r`, in lower case and without comments. */
export function requirementsText(folder: ProjectFolder, paths: readonly string[]): string {
  const reached = new Set(paths);
  for (const path of reached)
    for (const [, name = ''] of (folder.read(path) ?? '').matchAll(/^(?:-r|--requirement)[ =]*(\S+)/gm))
      if (reached.size < maxFiles) reached.add(posix.join(path, '..', name));
  return [...reached]
    .flatMap((path) => folder.read(path) ?? [])
    .join('\n')
    .replace(/#.*/g, '')
    .toLowerCase();
}

/** The files for pip in `at`: the usual one, and the first with a PostgreSQL driver if that has none. */
export function requirementFiles(folder: ProjectFolder, at = '.'): string[] {
  const files = candidates.map((file) => posix.join(at, file)).filter(folder.hasFile);
  const withDriver = files.find((file) => /psycopg|asyncpg|pg8000/.test(requirementsText(folder, [file])));
  return files.filter((file, index) => index === 0 || file === withDriver);
}

/** The root of the nearest Node.js workspace that lists the folder as a member. */
export const workspaceOf = (project: Project, folder: ProjectFolder): ProjectFolder | undefined =>
  foldersUp(folder.path)
    .map(project.open)
    .find((root) => isMember(memberPatterns(root), posix.relative(root.path, folder.path)));

function memberPatterns({ read, manifest }: ProjectFolder): string[] {
  const ofPnpm: unknown = orUndefined(() => parse(read('pnpm-workspace.yaml') ?? '', { logLevel: 'error' }));
  return [ofPnpm, manifest['workspaces']]
    .flatMap((listed) => (isPlainMap(listed) ? listed['packages'] : listed))
    .filter((pattern) => typeof pattern === 'string');
}

function isMember(patterns: readonly string[], path: string): boolean {
  const matching = patterns.filter((pattern) =>
    posix.matchesGlob(posix.join(path, 'package.json'), posix.join(pattern.replace(/^!/, ''), 'package.json')),
  );
  return matching.length > 0 && !matching.some((pattern) => pattern.startsWith('!'));
}
