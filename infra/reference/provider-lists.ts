/** Lists from the registry inside hand-written pages, between `<!-- list:<name> -->` and `<!-- /list -->`. */
import { existsSync, readFileSync } from 'node:fs';
import { adapters } from '../../adapters.ts';
import type { Adapter } from '../../shared/adapters/definition/adapter.ts';
import { providerAdapters, registry } from '../../shared/adapters/registry.ts';
import { allOps, type Op } from '../../shared/model/op/op.ts';
import { codes } from './markdown.ts';

const root = new URL('../../', import.meta.url);

export const typeOf = ({ adapter, name }: Op): string => `${adapter}.${name}`;

/** The path of the provider's guide within `docs`, if it has one. */
export const guideOf = ({ name }: Adapter): string | undefined =>
  existsSync(new URL(`docs/guides/${name}.md`, root)) ? `guides/${name}.md` : undefined;

const lists: Readonly<Record<string, string>> = {
  guides: providerAdapters
    .filter(guideOf)
    .map((adapter) => `[${adapter.title}](${guideOf(adapter)})`)
    .join(', '),
  restoring: codes(allOps(registry).flatMap((op) => (op.restore && !adapters.includes(op) ? typeOf(op) : []))),
};

/** The page at `path`, with its lists up to date. */
export function withLists(path: string): string {
  const marked = /(?<=<!-- list:(\w+) -->).*?(?=<!-- \/list -->)/g;
  const text = readFileSync(new URL(path, root), 'utf8');
  const names = [...text.matchAll(marked)].map(([, name = '']) => name);
  if (names.length === 0 || names.some((name) => !(name in lists))) throw new Error(`${path} marks no known list`);
  return text.replace(marked, (_, name: string) => lists[name] ?? '');
}
