/** Generated parts of hand-written pages, between `<!-- list:<name> -->` and `<!-- /list -->`. */
import { readFileSync } from 'node:fs';
import { adapters } from '../../adapters.ts';
import type { Adapter } from '../../shared/adapters/definition/adapter.ts';
import { providerAdapters, registry } from '../../shared/adapters/registry.ts';
import { allOps, type Op } from '../../shared/model/op/op.ts';
import { codes } from './markdown.ts';

const root = new URL('../../', import.meta.url);

/** Markdown by the name in its marker. */
export type Lists = Readonly<Record<string, string>>;

export const typeOf = ({ adapter, name }: Op): string => `${adapter}.${name}`;

/** The provider's section of the guide, within `docs`. Its heading is the adapter's title. */
export const guideOf = ({ title }: Adapter): string =>
  `guides/providers.md#${title
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-')}`;

const inlineLists: Lists = {
  guides: providerAdapters.map((adapter) => `[${adapter.title}](${guideOf(adapter)})`).join(', '),
  restoring: codes(allOps(registry).flatMap((op) => (op.restore && !adapters.includes(op) ? typeOf(op) : []))),
};

/** The page at `path`, with its lists up to date. */
export function withLists(path: string, lists: Lists = inlineLists): string {
  const marked = /(?<=<!-- list:(\w+) -->).*?(?=<!-- \/list -->)/gs;
  const text = readFileSync(new URL(path, root), 'utf8');
  const names = [...text.matchAll(marked)].map(([, name = '']) => name);
  if (names.length === 0 || names.some((name) => !(name in lists))) throw new Error(`${path} marks no known list`);
  return text.replace(marked, (_, name: string) => lists[name] ?? '');
}
