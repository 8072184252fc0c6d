/** Finds the seeds and tasks that a tool locates by itself, whether a command or code asks it to. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { foldersAt } from '../model/source-text.ts';
import { firstAnswer, fromTools } from '../tools/registry.ts';
import { importsOf } from './imports.ts';

const seedPath = /(?:^|\/)(?:seed(?:s|ers)?|fixtures)[/.]/;
const seedCommands = fromTools(({ inputs }) => inputs?.seeds);

export function seedFiles(tree: SourceTree, root: string, command: string): string[] {
  const words = new Set(command.match(/[\w./-]+/g));
  const search = { tree, root, command, words, modulesImportedBy: (path: string) => importsOf(tree, root, path) };
  const folders = new Set(foldersAt(tree, [root], [...words]));
  const called = seedCommands.filter(({ call }) => call.test(command));
  const configured = new Set(called.flatMap((seeds) => seeds.configured?.(search) ?? []));
  const isLoaded = (path: string): boolean => {
    const { dir } = posix.parse(path);
    if (seedPath.test(`${dir}/`) && folders.has(dir)) return true;
    if (root !== '.' && !configured.has(path) && !path.startsWith(`${root}/`)) return false;
    const selected = firstAnswer(({ inputs }) => inputs?.selectsSeed?.(path, search, configured));
    return selected ?? (configured.has(path) || called.some(({ usual }) => usual?.test(path)));
  };
  const all = [...tree.files.keys()];
  const seeds = all.filter(
    (path) => (seedPath.test(path) || configured.has(path)) && !path.endsWith('.md') && isLoaded(path),
  );
  return [...new Set([...seeds, ...fromTools(({ inputs }) => inputs?.fixturesInCommand?.(search, all))])];
}

export function tasksCalledBy(tree: SourceTree, root: string, path: string, code: string): string[] {
  const seedsOf = (command: string): string[] => seedFiles(tree, root, command);
  return fromTools(({ inputs }) => inputs?.calledBy?.({ tree, root, path, code, seedsOf }));
}
