import { posix } from 'node:path';
import type { ToolWork } from '../../model/iac/tool-work.ts';
import type { Gap } from './checkout.ts';
import { matchAnywhere, possiblePaths } from './possible-paths.ts';
import { fileExpressionsIn, type Reference, referencesIn, withoutComments } from './references.ts';
import { foldersUp, matchPaths, resolvePath, type SourceTree } from './tree.ts';

export type Stack = Pick<ToolWork, 'tool' | 'root' | 'variables' | 'backendConfig' | 'environment' | 'destroys'>;

/** The parts of a checkout that a stack uses, according to static analysis. */
export interface Usage {
  readonly gaps: Set<Gap>;
  /** The text of its configuration and scripts by path, without comments. */
  readonly texts: Map<string, string>;
}

interface Walk extends Usage {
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
const rootFile = /(?:^terraform|\.auto)\.tfvars(?:\.json)?$|^\.terraform(?:\.lock\.hcl)?$|^terraform\.d$/;
export const programFile =
  /\.(?:[cm]?[jt]s|py|go|cs|fs|java|csproj)$|(?:^|\/)(?:(?:Pulumi|Main)\.[^/]+|package\.json|go\.mod|requirements\.txt|pyproject\.toml)$/;
const valuesFile = /\.(?:tfvars|ya?ml|json)$/;
const scriptFile = /\.(?:sh|bash|py|rb|[cm]?[jt]s)$/;
export const runsPrograms = /"local-exec"|\bdata\s+"?external\b|"external"\s*:|\brun_cmd\(|_hook\s+"/;

/** Follows links, local modules and mentioned paths from a stack's folder. `extraText` is read as if the root contained it. */
export const analyzeUsage = (tree: SourceTree, stack: Stack, extraText = ''): Usage =>
  walkStack(tree, stack, extraText, { exhaustive: tree.gaps.size > 0, speculative: false });

/** Like {@link analyzeUsage}, and also lists every module, folder and data file that the stack may use. */
export function analyzeAllUsage(tree: SourceTree, stack: Stack): Usage & { readonly used: readonly string[] } {
  const walk = walkStack(tree, stack, '', { exhaustive: true, speculative: true });
  if (stack.tool !== 'pulumi') followTemplates(walk);
  const { gaps, texts, modules, used } = walk;
  return { gaps, texts, used: [...modules, ...used] };
}

function walkStack(
  tree: SourceTree,
  { tool, root: line, variables, backendConfig, environment }: Stack,
  extraText: string,
  mode: Pick<Walk, 'exhaustive' | 'speculative'>,
): Walk {
  const root = resolvePath(tree, '.', line.path) ?? line.path;
  const walk: Walk = {
    tree,
    root,
    ...mode,
    gaps: new Set(),
    texts: new Map(),
    modules: new Set(),
    used: new Set(),
    named: new Set(),
  };
  if (isGap(walk, root)) return walk;
  if (tool === 'pulumi') useProgram(walk);
  else useRoot(walk, line.varFiles);
  follow(walk, `${JSON.stringify([variables, backendConfig, environment], undefined, 1)}\n${extraText}`, [root]);
  // These calls return an empty list for a missing folder instead of failing, so treat every bare word as a possible folder name.
  const listsFolders = [...walk.texts.values()].some((text) =>
    /\bfileset\(\s*(?!path\.|"(?:[^$]|\$\{path\.))\S|readdir|listdir|\bglob|\bwalk\(/i.test(text),
  );
  if (listsFolders) for (const path of walk.named) usePath(walk, path);
  return walk;
}

function isGap({ tree, gaps }: Walk, path: string): boolean {
  const gap = tree.gaps.get(path);
  if (gap) gaps.add(gap);
  return gap !== undefined;
}

const namesIn = ({ tree }: Walk, folder: string, pattern: RegExp): string[] =>
  [...(tree.folders.get(folder) ?? [])].filter((name) => pattern.test(name));

function useRoot(walk: Walk, varFiles: readonly string[]): void {
  const { root } = walk;
  useModule(walk, root);
  for (const name of [...namesIn(walk, root, rootFile), ...varFiles]) follow(walk, read(walk, root, name), [root]);
  if (namesIn(walk, root, /^terragrunt\.hcl$/).length === 0) return;
  // Terragrunt copies the unit's folder, and looks for included files in the folders above it.
  usePath(walk, root);
  for (const folder of foldersUp(root))
    for (const name of namesIn(walk, folder, /^[^.].*\.hcl$/)) follow(walk, read(walk, folder, name), foldersUp(root));
}

function useModule(walk: Walk, folder: string): void {
  if (walk.modules.has(folder)) return;
  walk.modules.add(folder);
  const texts = namesIn(walk, folder, moduleFile).map((name) => read(walk, folder, name));
  follow(walk, texts.join('\n'), [folder, walk.root]);
}

/** A Pulumi program may open any file in its folder. For a program at the repository root, only paths mentioned in its code count. */
function useProgram(walk: Walk): void {
  if (walk.root !== '.') usePath(walk, walk.root);
  for (const path of walk.exhaustive ? matchPaths(walk.tree, walk.root, '**') : [])
    if (programFile.test(path) && !path.includes('node_modules/'))
      follow(walk, read(walk, '.', path), [posix.dirname(path), walk.root]);
  for (const name of namesIn(walk, walk.root, programFile)) read(walk, walk.root, name);
}

/** The text of a file that the tool loads. */
function read(walk: Walk, folder: string, name: string): string {
  const { tree, gaps, texts } = walk;
  const path = posix.join(folder, name);
  const target = resolvePath(tree, folder, name);
  if (target === undefined || isGap(walk, target) || tree.folders.has(target)) return '';
  const file = tree.files.get(target);
  if (file === undefined && tree.files.has(path) && moduleFile.test(name))
    gaps.add({
      path,
      reason: `a symbolic link to ${target}, which is not in the commit. Commit that file, or remove the link.`,
    });
  const text = withoutComments(new TextDecoder().decode(file?.body));
  texts.set(target, text);
  return text;
}

function follow(walk: Walk, text: string, folders: readonly string[], isScript = false): void {
  const runs = runsPrograms.test(text) || (isScript && walk.speculative);
  for (const reference of referencesIn(text))
    for (const path of pathsOf(walk, [...new Set(folders)], reference)) {
      useAs(walk, path, reference.kind);
      if (reference.kind === 'word') continue;
      followFile(walk, path, runs);
      // A module's source can come from a variable.
      if (walk.speculative && /\/.*\w\/?$/.test(reference.pattern) && namesIn(walk, path, moduleFile).length > 0)
        useModule(walk, path);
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
    follow(walk, read(walk, '.', path), [posix.dirname(path), ...bases], isScript);
}

/** Any file that the stack uses can be a template that reads further files. */
function followTemplates(walk: Walk, seen = new Set<string>()): void {
  const { tree, root, modules, used } = walk;
  const paths = new Set(
    [...modules, ...used].filter((path) => !seen.has(path)).flatMap((path) => [path, ...matchPaths(tree, path, '**')]),
  );
  for (const path of paths) {
    seen.add(path);
    const expressions = fileExpressionsIn(new TextDecoder().decode(tree.files.get(path)?.body));
    if (expressions.length > 0) follow(walk, expressions.join('\n'), [posix.dirname(path), root]);
  }
  if (paths.size > 0) followTemplates(walk, seen);
}

function useAs(walk: Walk, path: string, kind: Reference['kind']): void {
  if (kind === 'word') walk.named.add(path);
  else if (kind === 'files' && !walk.tree.files.has(path)) isGap(walk, path);
  else if (kind === 'module' && namesIn(walk, path, moduleFile).length > 0) useModule(walk, path);
  else usePath(walk, path);
}

/** Marks a file, or a folder and all its contents, as used. */
function usePath(walk: Walk, path: string): void {
  if (!walk.exhaustive || walk.used.has(path) || isGap(walk, path)) return;
  walk.used.add(path);
  for (const below of matchPaths(walk.tree, path, '**')) isGap(walk, below);
}
