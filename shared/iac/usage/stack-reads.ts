/** Finds which stacks of a plan read each other, by the rules with which `init` writes `depends_on`. */

import { posix } from 'node:path';
import { resolvePath, type SourceTree } from '../checkout/tree.ts';
import type { CommittedFiles, LinkFinder, PlacedStack } from '../definition/detection.ts';
import { stackTool } from '../stack-tools.ts';
import type { Stack } from './usage.ts';

/** For each line, the other lines whose state its code names. @param stacks by line. `*` stands for a value that is not known yet. */
export function readsAmong(tree: SourceTree, stacks: ReadonlyMap<string, Stack>): ReadonlyMap<string, string[]> {
  const files = repositoryOf(tree);
  const finders = new Map<LinkFinder, ReturnType<LinkFinder>>();
  const placed = [...stacks].flatMap(([id, stack]): PlacedStack[] => {
    const { findLinks, op } = stackTool(stack.tool);
    if (!findLinks) return [];
    const linksOf = finders.get(findLinks) ?? findLinks(files);
    finders.set(findLinks, linksOf);
    return [{ ...linksOf(stack), id, name: id, adapter: op.adapter, environment: '', notes: [] }];
  });
  const readBy = (reader: PlacedStack): string[] =>
    reader.dependencies
      .flatMap(({ key, select }) => {
        if (key === undefined || key.includes('*')) return [];
        const candidates = placed.filter(({ keys }) => keys.includes(key));
        return select?.(candidates, reader) ?? candidates;
      })
      .flatMap(({ id }) => (id === reader.id ? [] : [id]));
  return new Map(placed.map((reader) => [reader.id, [...new Set(readBy(reader))]]));
}

function repositoryOf(tree: SourceTree): CommittedFiles {
  const resolve = (...path: string[]): string => resolvePath(tree, '.', posix.join(...path)) ?? '..';
  const read: CommittedFiles['read'] = (...path) => {
    const file = tree.files.get(resolve(...path));
    return file && new TextDecoder().decode(file.body);
  };
  const namesIn = (folder: string): string[] => {
    const at = resolve(folder);
    return [...(tree.folders.get(at) ?? [])].filter((name) => tree.files.has(posix.join(at, name))).sort();
  };
  return {
    start: '.',
    folders: new Map([...tree.folders.keys()].map((folder) => [folder, namesIn(folder)])),
    read,
    namesIn,
    exists: (path) => tree.files.has(resolve(path)) || tree.folders.has(resolve(path)),
    readExactly(path, limit) {
      const file = tree.files.get(resolve(path));
      return file && (file.body.length > limit ? { fault: 'is too large' } : { text: read(path) ?? '' });
    },
  };
}
