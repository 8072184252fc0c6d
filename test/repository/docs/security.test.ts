import { expect, test } from 'vitest';
import { findTaggedFiles, tags } from '../../tags.ts';
import { textOf, wordCount } from './fences.ts';

const page = textOf('docs/contributing/guarantees.md');
const cited = new Set(page.match(/\bSEC-\d+/g));

test('each id in the list of guarantees tags exactly one test', () => {
  expect([...cited].filter((id) => findTaggedFiles(id).length !== 1)).toEqual([]);
});

test('the list of guarantees cites every security tag', () => {
  expect(tags.filter(({ id }) => id.startsWith('SEC-') && !cited.has(id))).toEqual([]);
});

test('each item in a "Cannot" list cites a test', () => {
  const items = [...page.matchAll(/^\*\*Cannot\b.*\n\n((?:.+\n)+)/gm)].flatMap(([, list = '']) =>
    list.split(/^- /m).slice(1),
  );
  expect(items.length).toBeGreaterThan(20);
  expect(items.filter((item) => !/\bSEC-\d+/.test(item))).toEqual([]);
});

test('the threat model has at most 2,000 words', () => {
  expect(wordCount('SECURITY.md')).toBeLessThanOrEqual(2_000);
});

test('the threat model leaves the ids to the list of guarantees', () => {
  expect(textOf('SECURITY.md')).not.toMatch(/\bSEC-\d+/);
});
