import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { findTaggedFiles, tags } from '../../tags.ts';

const page = readFileSync(new URL('../../../SECURITY.md', import.meta.url), 'utf8');
const cited = new Set(page.match(/\bSEC-\d+/g));

test('each id in SECURITY.md tags exactly one test', () => {
  expect([...cited].filter((id) => findTaggedFiles(id).length !== 1)).toEqual([]);
});

test('SECURITY.md cites every security tag', () => {
  expect(tags.filter(({ id }) => id.startsWith('SEC-') && !cited.has(id))).toEqual([]);
});

test('each item in a "Cannot" list cites a test', () => {
  const items = [...page.matchAll(/^\*\*Cannot\b.*\n\n((?:.+\n)+)/gm)].flatMap(([, list = '']) =>
    list.split(/^- /m).slice(1),
  );
  expect(items.length).toBeGreaterThan(20);
  expect(items.filter((item) => !/\bSEC-\d+/.test(item))).toEqual([]);
});
