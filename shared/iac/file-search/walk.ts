/** Follows the references between a checkout's files. */
import { posix } from 'node:path';
import type { Gap } from '../checkout/checkout.ts';
import { matchAcrossFolders } from '../checkout/globs.ts';
import { foldersUp, matchPaths, namesIn, resolvePath, type SourceTree } from '../checkout/tree.ts';
import { parseHcl } from '../hcl/parse.ts';
import { attributesIn, type HclFile, nodesIn, type Span } from '../hcl/syntax.ts';
import type { Reference } from './mentions.ts';
import { isProse, referencesIn } from './references.ts';
import { referencesInText, withoutComments } from './text-references.ts';

/** The parts of a checkout that a stack uses, according to static analysis. */
export interface Usage {
  readonly gaps: Set<Gap>;
  /** The text of its configuration and scripts by path, without comments. */
  readonly texts: Map<string, string>;
  readonly modules: Set<string>;
  /** Other files and folders. Only an exhaustive search lists them. */
  readonly used: Set<string>;
  /** Why references may be missing, as clauses such as "main.tf cannot be parsed". */
  readonly whyIncomplete: Set<string>;
}

export interface Scope {
  readonly tree: SourceTree;
  /** The stack's folder. */
  readonly root: string;
  /** Whether to follow data files and folders too. */
  readonly exhaustive: boolean;
  /** Whether to follow uncertain references too. */
  readonly speculative: boolean;
}

export interface WalkState extends Usage, Scope {
  /** Paths that a plain word happens to name. */
  readonly named: Set<string>;
}

const moduleFile = /^[^.].*\.(?:tf|tofu)(?:\.json)?$|^terragrunt\.hcl$/s;
/** Other `.hcl` files may be templates, or belong to tools with another dialect. */
const loadedFile = /\.(?:tf|tofu|tfvars)(?:\.json)?$|(?:^|\/)terragrunt(?:\.stack)?\.hcl$/;
const valuesFile = /\.(?:tfvars|ya?ml|json)$/;
const scriptFile = /\.(?:sh|bash|py|rb|[cm]?[jt]s)$/;
export const runsPrograms = /"local-exec"|\bdata\s+"?external\b|"external"\s*:|\brun_cmd\(|_hook\s+"/;

export function isGap({ tree, gaps }: WalkState, path: string): boolean {
  const gap = tree.gaps.get(path);
  if (gap) gaps.add(gap);
  return gap !== undefined;
}

export function useModule(walk: WalkState, folder: string): void {
  if (walk.modules.has(folder)) return;
  walk.modules.add(folder);
  const files = namesIn(walk.tree, folder, moduleFile).map((name) => read(walk, folder, name));
  follow(walk, files, [folder, walk.root]);
}

/** Reads a file that the tool loads. */
export function read(walk: WalkState, folder: string, name: string): SourceFile {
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
    walk.whyIncomplete.add(
      `${path.slice(0, 200)} cannot be parsed${name.endsWith('.json') ? '' : ` at line ${source.hcl.errorLine}`}`,
    );
  return source;
}

/** @param files one file, or those of a module. */
export function follow(
  walk: WalkState,
  files: readonly SourceFile[],
  folders: readonly string[],
  isScript = false,
): void {
  const runs = files.some(({ text }) => runsPrograms.test(text)) || (isScript && walk.speculative);
  const { references, isComplete } = referencesIn(files.flatMap(({ hcl }) => hcl ?? []));
  if (!isComplete) walk.whyIncomplete.add(`the locals in ${folders[0]?.slice(0, 200)} are nested too deeply`);
  const unparsed = files.filter(({ hcl }) => !hcl || hcl.errorLine !== undefined);
  followReferences(walk, [...references, ...unparsed.flatMap(({ text }) => referencesInText(text))], folders, runs);
}

/** @param runs whether the referring code can execute files. */
export function followReferences(
  walk: WalkState,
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
      if (walk.speculative && /\/.*\w\/?$/.test(reference.pattern) && namesIn(walk.tree, path, moduleFile).length > 0)
        useModule(walk, path);
    }
}

/** Follows a shell command, and the scripts that it names. Its text is listed under `name`. */
export function followCommand(walk: WalkState, name: string, command: string, folder: string): void {
  walk.texts.set(`\`${name}\``, command);
  for (const reference of referencesInText(command))
    for (const path of pathsOf(walk, [folder], reference)) {
      useAs(walk, path, reference.kind === 'word' ? 'path' : reference.kind);
      followFile(walk, path, true);
    }
}

function pathsOf({ tree, speculative }: WalkState, folders: readonly string[], { pattern, kind }: Reference): string[] {
  if (kind === 'guess') return speculative ? matchAnywhere(tree, pattern) : [];
  return speculative
    ? possiblePaths(tree, folders, pattern)
    : folders.flatMap((folder) => matchPaths(tree, folder, pattern));
}

/** @param runs whether the referring code can execute this file, for example through `local-exec`. */
function followFile(walk: WalkState, path: string, runs: boolean): void {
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

function useAs(walk: WalkState, path: string, kind: Reference['kind']): void {
  if (kind === 'word') walk.named.add(path);
  else if (kind === 'files' && !walk.tree.files.has(path)) isGap(walk, path);
  else if (kind === 'module' && namesIn(walk.tree, path, moduleFile).length > 0) useModule(walk, path);
  else usePath(walk, path);
}

export function usePath(walk: WalkState, path: string): void {
  if (!walk.exhaustive || walk.used.has(path) || isGap(walk, path)) return;
  walk.used.add(path);
  for (const below of matchPaths(walk.tree, path, '**')) isGap(walk, below);
}

const listsFolders = /\bfileset\(\s*(?!path\.|"(?:[^$]|\$\{path\.))\S|readdir|listdir|\bglob|\bwalk\(/i;

/** A call that lists a missing folder returns nothing instead of failing. If the stack has one, any plain word may name its folder. */
export function useListedFolders(walk: WalkState): void {
  if ([...walk.texts.values()].some((text) => listsFolders.test(text)))
    for (const path of walk.named) usePath(walk, path);
}

/**
 * What a pattern can name, seen from any of `folders`. If its start is computed, or it climbs to nothing, it may start anywhere.
 * These wider readings are for a stack's digest. They are too uncertain to block a stack because of a gap.
 */
function possiblePaths(tree: SourceTree, folders: readonly string[], pattern: string): string[] {
  const isComputed = pattern.startsWith('**');
  const match = isComputed || !pattern.includes('/') ? matchPaths : matchAcrossFolders;
  const found = folders.flatMap((folder) => match(tree, folder, pattern));
  const climbsToNothing =
    pattern.includes('../') && !found.some((path) => tree.files.has(path) || tree.folders.has(path));
  return isComputed || climbsToNothing ? [...found, ...matchAnywhere(tree, pattern)] : found;
}

/** Matches the pattern from its first literal name, in every folder that has that name. */
function matchAnywhere(tree: SourceTree, pattern: string): string[] {
  const steps = pattern.split('/');
  const start = steps.findIndex((step) => !/^\.{0,2}$|\*/.test(step));
  const name = steps[start];
  if (name === undefined) return [];
  return [...tree.folders].flatMap(([folder, names]) =>
    names.has(name) ? matchAcrossFolders(tree, folder, steps.slice(start).join('/')) : [],
  );
}

interface SourceFile {
  /** Without comments. */
  readonly text: string;
  readonly hcl?: HclFile;
}

const hclFile = /\.(?:tf|tofu|tfvars|hcl)(?:\.json)?$/;

function sourceFile(name: string, text: string): SourceFile {
  if (!hclFile.test(name)) return { text: withoutComments(text) };
  const hcl = parseHcl(name, text);
  if (name.endsWith('.json')) return { text, hcl };
  return { text: hcl.errorLine === undefined ? codeOf(text, hcl) : withoutComments(text), hcl };
}

/** Leaves out comments, descriptions, and the comments of scripts in heredocs. */
function codeOf(text: string, file: HclFile): string {
  const attributes = attributesIn(file);
  const prose = attributes.flatMap(([name, value]) => (isProse(name, value) ? [value] : []));
  const scripts = nodesIn(attributes.map(([, value]) => value))
    .flatMap((node) => (node.kind === 'template' && node.isHeredoc ? node.parts : []))
    .filter(({ kind }) => kind === 'text');
  const edits = [
    ...[...file.comments, ...prose].map((span): [Span, string] => [span, '']),
    // `#` starts a comment only after a space, so the character before the span is read too.
    ...scripts.map((span): [Span, string] => [span, withoutComments(text.slice(span.start - 1, span.end)).slice(1)]),
  ].sort(([a], [b]) => a.start - b.start);
  let [code, at] = ['', 0];
  for (const [{ start, end }, replacement] of edits) {
    if (start < at) continue;
    code += text.slice(at, start) + replacement;
    at = end;
  }
  return code + text.slice(at);
}
