/** Finds the repository's modules that JavaScript, TypeScript, Python or Ruby imports. A computed name is not found. */

import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../../iac/checkout/tree.ts';
import { captured, filesAt, sourceOf } from '../model/source-text.ts';
import { anyTool } from '../tools/registry.ts';

export const scriptExtension: RegExp = /\.[cm]?[jt]sx?$/;
const extensions = ['js', 'ts', 'cjs', 'mjs', 'cts', 'mts', 'jsx', 'tsx', 'json'];

/** A script's name may lack its extension, or be that of its compiled form. */
export function scriptFiles(tree: SourceTree, folders: readonly string[], name: string): string[] {
  const exact = filesAt(tree, folders, [name]);
  if (exact.length > 0) return exact;
  const stem = name.replace(scriptExtension, '');
  const sources = ['src/', ''].map((folder) => stem.replace(/\b(?:dist|build)\//, folder));
  const stems = [...new Set([stem, `${stem}/index`, ...sources])];
  const names = stems.flatMap((base) => extensions.map((extension) => `${base}.${extension}`));
  return filesAt(tree, folders, names);
}

const withSrc = (folders: readonly string[]): string[] =>
  folders.flatMap((folder) => [folder, posix.join(folder, 'src')]);

/** @param name such as `shop.settings`. */
export function pythonFiles(tree: SourceTree, folders: readonly string[], name: string): string[] {
  const path = name.split('.').filter(Boolean).join('/') || '.';
  return filesAt(tree, withSrc(folders), [`${path}.py`, `${path}/__init__.py`]);
}

/** @param root the folder in which the command runs. */
export function importsOf(tree: SourceTree, root: string, path: string): string[] {
  const folder = posix.dirname(path);
  if (scriptExtension.test(path)) return scriptImports(tree, root, folder, sourceOf(tree, path));
  if (path.endsWith('.py')) return pythonImports(tree, root, folder, sourceOf(tree, path));
  if (!/\.(?:rb|rake)$|(?:^|\/)\w+$/.test(path)) return [];
  const required = captured(sourceOf(tree, path), /\brequire_relative[ (]+["']([^"'\n]+)/g);
  return required.flatMap((name) => filesAt(tree, [folder], [name, `${name}.rb`]));
}

const typeImport = /^(?:import|export) type (?:\{[^{}]*\}|[\w* ]+) from.*|\/\*\* @.*?\*\//gm;
const scriptImport = /\b(?:from|import|require)[\s(]*["'`]((?:\.|[@~]\/)[^"'`\n]*)/g;

/** `@/` and `~/` are the usual aliases of a package's own sources. */
const scriptImports = (tree: SourceTree, root: string, folder: string, code: string): string[] =>
  captured(code.replace(typeImport, ''), scriptImport).flatMap((name) =>
    name.startsWith('.') ? scriptFiles(tree, [folder], name) : scriptFiles(tree, withSrc([root]), name.slice(2)),
  );

const fromImport = /^[ \t]*from +(\.*)(\w[\w.]*)? +import\b *(\([^()]*\)|.*)/gm;

function pythonImports(tree: SourceTree, root: string, folder: string, source: string): string[] {
  const code = source.replace(/#.*/g, '');
  const above = foldersUp(folder);
  const roots = [root, ...above.filter((outer) => !tree.folders.get(outer)?.has('__init__.py'))];
  const namesIn = (list: string): string[] => list.replace(/ as \w+/g, '').match(/[\w.]+/g) ?? [];
  const named = [...code.matchAll(fromImport)].flatMap(([, dots = '', module = '', list = '']) => {
    const from = dots ? above.slice(dots.length - 1, dots.length) : roots;
    return [module, ...namesIn(list).map((name) => `${module}.${name}`)].flatMap((name) =>
      pythonFiles(tree, from, name),
    );
  });
  const isGenerated = anyTool(({ inputs }) => inputs?.generatedImports?.test(code));
  const whole = isGenerated ? [] : captured(code, /^[ \t]*import (.+)/gm).flatMap(namesIn);
  return [...named, ...whole.flatMap((name) => pythonFiles(tree, roots, name))];
}

interface Language {
  readonly extension: RegExp;
  readonly computedImport: RegExp;
  readonly modules: (tree: SourceTree, folders: readonly string[], name: string) => string[];
}

const languages: readonly Language[] = [
  {
    extension: scriptExtension,
    computedImport: /\b(?:require|import)\((?!\s*(["'`])[^"'`$]*\1\s*[,)])|\brequire-(?:dir|all)/,
    modules: scriptFiles,
  },
  {
    extension: /\.py$/,
    computedImport: /\b(?:import_module|__import__|run_path|spec_from_file_location|exec)\(/,
    modules: (tree, folders, name) => pythonFiles(tree, folders, name.replace(/\.py$/, '')),
  },
  {
    extension: /\.(?:rb|rake)$/,
    computedImport: /(?<![\w.])(?:require(?:_relative)?|load)[ (]+(?:\w|"[^"\n]*#\{)/,
    modules: (tree, folders, name) => filesAt(tree, folders, [name, `${name}.rb`]),
  },
];

/** The file's language, if `code` imports a module whose name it may compute. */
export const computingLanguage = (path: string, code: string): Language | undefined =>
  languages.find(({ extension, computedImport }) => extension.test(path) && computedImport.test(code));

export const startsProgram: RegExp =
  /\b(?:child_process|execa|shelljs|subprocess|os\.system|Open3)\b|^[ \t]*system[ (]/m;

export const isShell = (path: string): boolean => /\.(?:ba|z)?sh$|(?:^|\/)[a-z][\w-]*$/.test(path);
