import { posix } from 'node:path';
import { digestFiles } from '../../iac/checkout/file-sets.ts';
import { resolvePath, type SourceTree } from '../../iac/checkout/tree.ts';
import { sha256 } from '../../json/sha256.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { calledCommands } from '../migrations/loaded-files.ts';
import { managementCommands, matching } from '../migrations/settings-files.ts';
import { scriptsIn } from './destroy-scripts.ts';

/** Covers the scripts and files that `run` names, those that they name in turn, and a tool's usual seed files. */
export function digestScripts(tree: SourceTree, { path, run }: Pick<CommandLine, 'path' | 'run'>): string {
  const text = calledCommands(tree, path, run);
  const scripts = scriptsIn(tree, { path, text });
  // A large file has no text in `scripts`.
  const files = [...scripts.keys()]
    .flatMap((word) => resolvePath(tree, path, word) ?? [])
    .filter((one) => tree.files.has(one));
  const digest = digestFiles(tree, [...files, ...seedFiles(tree, path, text), ...matchedFiles(tree, path, text)]);
  return sha256(JSON.stringify([text, [...scripts.values()], digest])).slice(0, 16);
}

/** What a wildcard for SQL or CSV files matches, and the code of a Django management command. */
function matchedFiles(tree: SourceTree, root: string, text: string): string[] {
  const wildcards = (text.match(/[\w./*-]+/g) ?? []).filter(
    (word) => word.includes('*') && /\.(?:sql|csv)$/.test(word),
  );
  return matching(tree, root, [...wildcards, ...managementCommands(text)]);
}

const seedPath = /(?:^|\/)(?:seed(?:s|ers)?|fixtures)[/.]/;

/** Commands that find their files by themselves. */
const usualFiles: readonly (readonly [RegExp, RegExp])[] = [
  [/\bseed:run\b|\bdb:seed:all\b/, /(?:^|\/)seed(?:s|ers)\//],
  [/\bprisma\S* db seed\b/, /(?:^|\/)prisma\/seed[/.]/],
  [/\b(?:rails|rake) db:seed\b/, /(?:^|\/)db\/seeds[/.]/],
];

function seedFiles(tree: SourceTree, root: string, text: string): string[] {
  const words = new Set(text.match(/[\w./-]+/g));
  const folders = new Set([...words].map((word) => resolvePath(tree, root, word)));
  const isLoaded = (path: string): boolean => {
    const { dir, name, base } = posix.parse(path);
    if (seedPath.test(`${dir}/`) && folders.has(dir)) return true;
    if (root !== '.' && !path.startsWith(`${root}/`)) return false;
    if (words.has('loaddata')) return dir.endsWith('fixtures') && (words.has(name) || words.has(base));
    return words.has('--specific')
      ? words.has(base)
      : usualFiles.some(([call, own]) => call.test(text) && own.test(path));
  };
  return [...tree.files.keys()].filter((path) => seedPath.test(path) && !path.endsWith('.md') && isLoaded(path));
}
