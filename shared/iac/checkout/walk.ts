/** Follows the references between a checkout's files. Each stack tool says where its walk starts. */
import { posix } from 'node:path';
import type { Gap } from './checkout.ts';
import type { Reference } from './mentions.ts';
import { matchAnywhere, possiblePaths } from './possible-paths.ts';
import { referencesIn } from './references.ts';
import { type SourceFile, sourceFile } from './source-file.ts';
import { referencesInText } from './text-references.ts';
import { foldersUp, matchPaths, resolvePath, type SourceTree } from './tree.ts';

/** The parts of a checkout that a stack uses, according to static analysis. */
export interface Usage {
  readonly gaps: Set<Gap>;
  /** The text of its configuration and scripts by path, without comments. */
  readonly texts: Map<string, string>;
  /** Why references may be missing, as clauses. */
  readonly doubts: Set<string>;
}

export interface Walk extends Usage {
  readonly tree: SourceTree;
  readonly root: string;
  /** Whether to follow data files and folders too. */
  readonly exhaustive: boolean;
  /** Whether to follow uncertain references too. */
  readonly speculative: boolean;
  readonly modules: Set<string>;
  readonly used: Set<string>;
  /** Paths that a plain word happens to name. */
  readonly named: Set<string>;
}

const moduleFile = /^[^.].*\.(?:tf|tofu)(?:\.json)?$|^terragrunt\.hcl$/s;
/** Other `.hcl` files may be templates, or belong to tools with another dialect. */
const loadedFile = /\.(?:tf|tofu|tfvars)(?:\.json)?$|(?:^|\/)terragrunt(?:\.stack)?\.hcl$/;
const valuesFile = /\.(?:tfvars|ya?ml|json)$/;
const scriptFile = /\.(?:sh|bash|py|rb|[cm]?[jt]s)$/;
export const runsPrograms = /"local-exec"|\bdata\s+"?external\b|"external"\s*:|\brun_cmd\(|_hook\s+"/;

export function isGap({ tree, gaps }: Walk, path: string): boolean {
  const gap = tree.gaps.get(path);
  if (gap) gaps.add(gap);
  return gap !== undefined;
}

export const namesIn = ({ tree }: Walk, folder: string, pattern: RegExp): string[] =>
  [...(tree.folders.get(folder) ?? [])].filter((name) => pattern.test(name));

export function useModule(walk: Walk, folder: string): void {
  if (walk.modules.has(folder)) return;
  walk.modules.add(folder);
  const files = namesIn(walk, folder, moduleFile).map((name) => read(walk, folder, name));
  follow(walk, files, [folder, walk.root]);
}

/** Reads a file that the tool loads. */
export function read(walk: Walk, folder: string, name: string): SourceFile {
  const { tree, gaps, texts } = walk;
  const path = posix.join(folder, name);
  const target = resolvePath(tree, folder, name);
  if (target === undefined || isGap(walk, target) || tree.folders.has(target)) return { text: '' };
  const file = tree.files.get(target);
  if (file === undefined && tree.files.has(path) && moduleFile.test(name))
    gaps.add({
      path,
      reason: `a symbolic link to ${target}, which is not in the commit. Commit that file, or remove the link.`,
    });
  const source = file ? sourceFile(name, new TextDecoder().decode(file.body)) : { text: '' };
  texts.set(target, source.text);
  if (source.hcl?.errorLine !== undefined && loadedFile.test(name))
    walk.doubts.add(
      `${path.slice(0, 200)} cannot be parsed${name.endsWith('.json') ? '' : ` at line ${source.hcl.errorLine}`}`,
    );
  return source;
}

/** @param files one file, or those of a module. */
export function follow(walk: Walk, files: readonly SourceFile[], folders: readonly string[], isScript = false): void {
  const runs = files.some(({ text }) => runsPrograms.test(text)) || (isScript && walk.speculative);
  const { references, isComplete } = referencesIn(files.flatMap(({ hcl }) => hcl ?? []));
  if (!isComplete) walk.doubts.add(`the locals in ${folders[0]?.slice(0, 200)} are nested too deeply`);
  const unparsed = files.filter(({ hcl }) => !hcl || hcl.errorLine !== undefined);
  followReferences(walk, [...references, ...unparsed.flatMap(({ text }) => referencesInText(text))], folders, runs);
}

/** @param runs whether the referring code can execute files. */
export function followReferences(
  walk: Walk,
  references: readonly Reference[],
  folders: readonly string[],
  runs = false,
): void {
  for (const reference of references)
    for (const path of pathsOf(walk, [...new Set(folders)], reference)) {
      useAs(walk, path, reference.kind);
      if (reference.kind === 'word') continue;
      followFile(walk, path, runs);
      // A module's source can come from a variable.
      if (walk.speculative && /\/.*\w\/?$/.test(reference.pattern) && namesIn(walk, path, moduleFile).length > 0)
        useModule(walk, path);
    }
}

/** Follows a shell command, and the scripts that it names. Its text is listed under `name`. */
export function followCommand(walk: Walk, name: string, command: string, folder: string): void {
  walk.texts.set(`\`${name}\``, command);
  for (const reference of referencesInText(command))
    for (const path of pathsOf(walk, [folder], reference)) {
      useAs(walk, path, reference.kind === 'word' ? 'path' : reference.kind);
      followFile(walk, path, true);
    }
}

function pathsOf({ tree, speculative }: Walk, folders: readonly string[], { pattern, kind }: Reference): string[] {
  if (kind === 'guess') return speculative ? matchAnywhere(tree, pattern) : [];
  return speculative
    ? possiblePaths(tree, folders, pattern)
    : folders.flatMap((folder) => matchPaths(tree, folder, pattern));
}

/** @param runs whether the referring code can execute this file, for example through `local-exec`. */
function followFile(walk: Walk, path: string, runs: boolean): void {
  const file = walk.tree.files.get(path);
  if (file === undefined || walk.texts.has(path)) return;
  const isInclude = path.endsWith('.hcl');
  const isScript = runs && (file.executable || scriptFile.test(path));
  const holdsValues = valuesFile.test(path) && walk.exhaustive && file.body.length < 256 * 1024;
  // Terragrunt's functions return the unit's folder or one above it, wherever the included file is.
  const bases = isInclude && walk.speculative ? foldersUp(walk.root) : [walk.root];
  if (isInclude || isScript || holdsValues)
    follow(walk, [read(walk, '.', path)], [posix.dirname(path), ...bases], isScript);
}

function useAs(walk: Walk, path: string, kind: Reference['kind']): void {
  if (kind === 'word') walk.named.add(path);
  else if (kind === 'files' && !walk.tree.files.has(path)) isGap(walk, path);
  else if (kind === 'module' && namesIn(walk, path, moduleFile).length > 0) useModule(walk, path);
  else usePath(walk, path);
}

/** Marks a file, or a folder and all its contents, as used. */
export function usePath(walk: Walk, path: string): void {
  if (!walk.exhaustive || walk.used.has(path) || isGap(walk, path)) return;
  walk.used.add(path);
  for (const below of matchPaths(walk.tree, path, '**')) isGap(walk, below);
}
