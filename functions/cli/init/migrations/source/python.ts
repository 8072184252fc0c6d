import { posix } from 'node:path';
import { type ProjectFolder, requirementFiles, requirementsText } from '../../repository/project-folders.ts';
import { expressionAt, textOf } from './expressions.ts';

const maxModules = 60;
const stringOrComment = /"""[\s\S]*?"""|'''[\s\S]*?'''|("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*')|#.*/g;

/** A file's code without comments and docstrings. Empty if there is no such file. */
export const pythonCode = (folder: ProjectFolder, path: string): string =>
  (folder.read(path) ?? '').replace(stringOrComment, '$1');

/** The file of a module such as `shop.settings`, or of `.base` as imported in the file `from`. */
export function moduleFile(folder: ProjectFolder, name: string, from = '.'): string | undefined {
  const dots = name.search(/[^.]|$/);
  const roots =
    dots > 0 ? [posix.join(from, '../'.repeat(dots))] : ['.', 'src', ...(folder.path === '.' ? [] : ['..'])];
  return roots
    .map((root) => posix.join(root, ...name.split('.')))
    .flatMap((stem) => [`${stem}/__init__.py`, `${stem}.py`])
    .find(folder.hasFile);
}

const importsIn = (code: string): string[] =>
  [...code.matchAll(/^[ \t]*(?:from ([\w.]+) import (\([^)]*|.*)|import ([\w.]+))/gm)].flatMap(
    ([, from = '', names = '', whole]) =>
      whole ?? [from, ...(names.match(/\w+/g) ?? []).map((name) => `${from.replace(/\.$/, '')}.${name}`)],
  );

/** The code of these files and of the local modules that they import, nearest first. */
export function withModules(folder: ProjectFolder, paths: readonly string[]): string {
  const reached = new Set(paths);
  for (const path of reached)
    for (const name of importsIn(pythonCode(folder, path))) {
      const file = reached.size < maxModules && moduleFile(folder, name, path);
      if (file) reached.add(file);
    }
  const modules = [...reached].map((path) => pythonCode(folder, path));
  return [...modules, ...modules.flatMap(settingsFields)].join('\n');
}

/** Pydantic reads each field of a settings class from a variable. Spells that out as `field = env("FIELD")`. */
function settingsFields(code: string): string[] {
  const classes: readonly string[] = code.match(/^class \w+\(.*\n(?:[ \t].*\n?|\n)*/gm) ?? [];
  function fieldsOf(body: string, prefix: string, delimiter?: string): string[] {
    const [, indent = ''] = /\n([ \t]+)\S/.exec(body) ?? [];
    return [...body.matchAll(new RegExp(`^${indent}(\\w+): *(\\w*)`, 'gm'))].flatMap(({ 1: field, 2: type, index }) => {
      const declaration = expressionAt(body, index);
      const name = textOf(declaration, '(?:validation_alias|alias|env)') ?? `${prefix}${field}`;
      const nested = delimiter && classes.find((one) => one.startsWith(`class ${type}(`));
      if (nested) return fieldsOf(nested, `${name}${delimiter}`);
      return `${field} = env("${name.toUpperCase()}"${declaration.includes('=') ? ', None' : ''})`;
    });
  }
  return classes
    .filter((body) => /^class \w+\(.*Settings/.test(body))
    .flatMap((body) => fieldsOf(body, textOf(body, 'env_prefix') ?? '', textOf(body, 'env_nested_delimiter')));
}

const manifests = ['pyproject.toml', 'Pipfile', 'setup.py', 'setup.cfg'];

/** The text of the nearest files that list dependencies, in lower case and without comments. */
export function pythonDependencies(folder: ProjectFolder): string {
  const depth = folder.path === '.' ? 0 : folder.path.split('/').length;
  const texts = Array.from({ length: depth + 1 }, (_, up) => '../'.repeat(up)).map((at) =>
    requirementsText(folder, [...manifests.map((file) => at + file), ...requirementFiles(folder, at)]),
  );
  return texts.find((text) => text !== '') ?? '';
}
