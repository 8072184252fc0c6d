import { existsSync, globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { pages, proseOf, root, textOf } from './fences.ts';

/** The anchors that GitHub generates for a page's headings. */
const anchorsOf = (page: string): string[] =>
  [...proseOf(page).matchAll(/^#{1,6} (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );

/** A page's local link targets, relative to the repository root. */
const linksOf = (page: string): string[] =>
  [...proseOf(page).matchAll(/(?:\]\(|(?:src|srcset|href)=")([^)"\s]+)/g)]
    .map(([, target = '']) => target)
    .filter((target) => !/^[a-z]+:/.test(target))
    .map((target) => (target.startsWith('#') ? page + target : join(dirname(page), target)));

function isBroken(target: string): boolean {
  const [file = '', anchor] = target.split('#');
  return !existsSync(join(root, file)) || (anchor !== undefined && !anchorsOf(file).includes(anchor));
}

test.each([...pages, ...globSync('{test,infra}/**/*.md', { cwd: root })])(
  '%s links to existing files and headings',
  (page) => {
    expect(linksOf(page).filter(isBroken)).toEqual([]);
  },
);

test('the index links to every page', () => {
  const listed = ['docs/README.md', ...linksOf('docs/README.md')];
  expect(pages.filter((page) => page.startsWith('docs/') && !listed.includes(page))).toEqual([]);
});

test('pages named in source code exist', () => {
  const sources = globSync(['*.ts', '{functions,shared,infra,events,test}/**/*.{ts,mjs}'], { cwd: root }).filter(
    (file) => !file.endsWith('.test.ts'),
  );
  const named = sources.flatMap((file) =>
    [...textOf(file).matchAll(/(?<!\w\/)docs\/[\w/-]+\.md(?:#[\w-]+)?/g)].map(([target]) => ({ file, target })),
  );
  expect(named).not.toEqual([]);
  expect(named.filter(({ target }) => isBroken(target))).toEqual([]);
});

test('source files named in the manual exist', () => {
  const named = pages.flatMap(
    (page) => proseOf(page).match(/(?<=`)(?:functions|shared|infra|test)\/[\w/.-]+\.ts(?=`)/g) ?? [],
  );
  expect(named.filter(isBroken)).toEqual([]);
});
