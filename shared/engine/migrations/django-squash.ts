import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { contentOf, fileOf, type Migration } from './list.ts';

/** Django records a squash without running it if the database has one of the migrations that it `replaces`. */
export function recordedSquashes(
  tree: SourceTree,
  all: readonly Migration[],
  ran: ReadonlySet<Migration>,
): Migration[] {
  const paths = new Set([...ran].map(fileOf));
  return all.filter((one) => !ran.has(one) && replacedBy(tree, one).some((path) => paths.has(path)));
}

function replacedBy(tree: SourceTree, one: Migration): string[] {
  const code = one.name.endsWith('.py') ? contentOf(tree, fileOf(one)).replace(/#.*/g, '') : '';
  const [list = ''] = /^[ \t]+replaces *= *\[[^\]]*/m.exec(code) ?? [];
  return [...list.matchAll(/["']\w+["'],\s*["'](\w+)["']/g)].map(([, name]) => posix.join(one.folder, `${name}.py`));
}
