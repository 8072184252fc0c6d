import { posix } from 'node:path';
import { type ProjectFolder, scriptsOf } from '../../repository/project-folders.ts';
import { definitionsOf, withDefinitions } from './expressions.ts';
import { callsOf } from './script-steps.ts';

export interface SourceFile {
  readonly path: string;
  /** Without comments. */
  readonly code: string;
}

const extensions = ['ts', 'mts', 'cts', 'js', 'mjs', 'cjs', 'json'];
const stringOrComment = /("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`[^`]*`)|\/\*[\s\S]*?\*\/|\/\/.*/g;

export const configFiles = (base: string): string[] => extensions.map((extension) => `${base}.${extension}`);

/** The first of these files that exists. */
export function firstFile(folder: ProjectFolder, paths: readonly string[]): SourceFile | undefined {
  const path = paths.find((one) => folder.read(one) !== undefined);
  return path === undefined ? undefined : { path, code: (folder.read(path) ?? '').replace(stringOrComment, '$1') };
}

/** A file's code, followed by that of the local files that it imports directly. */
export function withImports(folder: ProjectFolder, { path, code }: SourceFile): string {
  const imported = [...code.matchAll(/(?:from |require\()["']([.@~]\.?\/[^"']+)["']/g)].flatMap(([, name = '']) => {
    const bases = name.startsWith('.')
      ? [posix.join(posix.dirname(path), name)]
      : [name.slice(2), `src${name.slice(1)}`];
    const stems = bases.flatMap((base) => [base.replace(/\.([cm]?[jt]s|json)$/, ''), `${base}/index`]);
    return firstFile(folder, stems.flatMap(configFiles))?.code ?? [];
  });
  return [code, ...imported].join('\n');
}

/** What a pattern matches in each script that is not for tests or seeds. */
export const inScripts = (folder: ProjectFolder, pattern: RegExp): string[] =>
  Object.entries(scriptsOf(folder))
    .filter(([name]) => !/test|e2e|seed/.test(name))
    .flatMap(([, command]) => pattern.exec(command)?.[0] ?? []);

/** The values of a program's option in the script that migrates. Both arguments are patterns. */
export const scriptOptions = (folder: ProjectFolder, program: string, option: string): string[] =>
  optionsIn(callsOf(folder, program)[0]?.call ?? '', option);

export function optionsIn(command: string, option: string): string[] {
  const value = new RegExp(` (?:${option})[ =](?:'([^']+)'|"((?:[^"$]|\\$(?="))+)"|([^\\s"'$()]+)(?=[\\s"')]|$))`, 'g');
  return [...command.matchAll(value)].map((match) => match.slice(1).join(''));
}

export const scriptOption = (folder: ProjectFolder, program: string, option: string): string | undefined =>
  scriptOptions(folder, program, option).at(-1);

/** Replaces each constant by its definition, so that the parts of a path keep their order. */
function withConstants(code: string, expression: string, depth: number = 4): string {
  const text = expression.replace(/\bpath\.|__dirname/g, '');
  return text.replace(/"[^"\n]*"|'[^'\n]*'|(?<![\w./`-])([A-Za-z_]\w*)(?![\w.(/`-])/g, (whole, name?: string) => {
    const [definition] = name && depth > 0 ? definitionsOf(code, name) : [];
    return definition === undefined ? whole : withConstants(code, definition, depth - 1);
  });
}

/** The paths in a setting's first value: a string, a list, a constant or `path.join(…)`. */
export function pathsIn(code: string, [expression = '']: readonly string[], fallback: string): string[] {
  const value = withDefinitions(code, [withConstants(code, expression)]);
  const parts = value.match(/(?<=["'`}])[\w./-]+(?=["'`])/g) ?? [fallback];
  return value.startsWith('[') ? parts : [posix.join('.', ...parts)];
}

/** Whether a script of the folder or the repository root matches. */
export const hasScript = (folder: ProjectFolder, pattern: RegExp): boolean =>
  [folder, folder.top()].flatMap((one) => Object.values(scriptsOf(one))).some((command) => pattern.test(command));
