/** Two apps on one database have a table each. A row may be only a number, which both may use. */

import { posix } from 'node:path';
import { calledCommands } from '../../../../shared/engine/migrations/guesses/index.ts';
import { sourceOf } from '../../../../shared/engine/migrations/model/source-text.ts';
import { historyTables } from '../../../../shared/engine/migrations/tools/registry.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';

/** Those of a tool's tables that the command uses, or all if that is unclear. */
export function ownTables(
  { root, command }: CommandWork,
  tree: SourceTree,
  tool: string,
  tables: readonly string[],
): readonly string[] {
  const setting = historyTables.find(({ shape, naming }) => shape.tool === tool && naming)?.naming;
  if (!setting || tables.length === 0) return tables;
  const { program, variable, usual } = setting;
  const text = calledCommands(tree, root.path, command.text).replaceAll('\\\n', ' ');
  const assignedIn = (source: string): string | undefined => new RegExp(`\\b${variable}=(\\S+)`).exec(source)?.[1];
  // A script may set the variable for only some calls, or load it from a file that this does not read.
  if (assignedIn(text) || /\bcd |\.env\b|-env\b/.test(text)) return tables;
  const otherwise = command.environment[variable] ?? assignedIn(sourceOf(tree, posix.join(root.path, '.env'))) ?? usual;
  const calls = text.split(/[\n;&|]/).filter((call) => program.test(call));
  const names = calls.map((call) => plainName(/ --?(?:migrations-)?table[ =]+(\S+)/.exec(call)?.[1] ?? otherwise));
  if (names.length === 0 || names.some((name) => /[^\w.]/.test(name))) return tables;
  // If the command sets PostgreSQL's `search_path`, a table name without a schema can be in any schema.
  const paths = [text, ...Object.values(command.environment)].flatMap(searchPathsIn);
  const schema = new Set(paths).size === 1 && calls.length === 1 ? paths[0] : '';
  const found = names.flatMap((name) => {
    const exact = tables.find((table) => plainName(table) === (paths.length === 0 ? name : `${schema}.${name}`));
    return exact ?? tables.filter((table) => isSameTable(plainName(table), name));
  });
  return [...new Set(found)];
}

/** The first schema of each `search_path`, or an empty string if a script computes it. */
const searchPathsIn = (text: string): string[] =>
  [...text.matchAll(/search_path(?:(?:=|%3D)(\w+)(?![\w$-]))?/gi)].map(([, schema = '']) => schema.toLowerCase());

const plainName = (name: string): string => name.replace(/["']/g, '').toLowerCase();

/** Either may leave out its schema. */
const isSameTable = (a: string, b: string): boolean => a === b || a.endsWith(`.${b}`) || b.endsWith(`.${a}`);
