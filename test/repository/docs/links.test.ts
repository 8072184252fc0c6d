import { existsSync, globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { pages, proseOf, root, textOf, wordCount } from './fences.ts';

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

/** A heading and one link, kept because a released message prints the path. */
const isPointer = (page: string): boolean => /^# .+\n\nSee \[.+\]\(\S+\)\.\n$/.test(textOf(page));

const contributorsPages = pages.filter((page) => page.startsWith('docs/contributing/'));
const usersPages = pages.filter(
  (page) => page.startsWith('docs/') && !contributorsPages.includes(page) && !isPointer(page),
);

test.each([
  { index: 'docs/README.md', expected: usersPages },
  { index: 'docs/contributing/README.md', expected: contributorsPages },
])('$index links to every page of its part', ({ index, expected }) => {
  // The skill is written for agents. Their guide links to it.
  const listed = [index, ...linksOf(index), 'docs/skills/lockkeeper/SKILL.md'];
  expect(expected.filter((page) => !listed.includes(page))).toEqual([]);
});

test('every page and section that a released message names exists', () => {
  const guides = 'adapters cdk deploy drift github-action http keys move-state plugins runbook upgrade'.split(' ');
  const runbookSections = [
    'broken-glass',
    'dead-control-steps',
    'dead-lines',
    'failed-clicks',
    'failed-runs',
    'oldest-control-step',
    'oldest-line',
    'oldest-question',
    'overdue-scans',
    'runaway-control-steps',
    'runaway-lines',
    'stopped-schedule',
    'unread-control-steps',
    'unread-lines',
  ];
  const printed = [
    ...['deploy', 'drift', 'runbook', 'reference/policy', 'reference/secrets'].map((name) => `docs/${name}.md`),
    ...guides.map((name) => `docs/guides/${name}.md`),
    ...runbookSections.map((section) => `docs/guides/runbook.md#${section}`),
  ];
  expect(printed.filter(isBroken)).toEqual([]);
});

test('the guides have at most 30,000 words', () => {
  const counts = pages.filter((page) => page.startsWith('docs/guides/')).map(wordCount);
  expect(counts.reduce((sum, count) => sum + count)).toBeLessThanOrEqual(30_000);
});

test('the hand-written reference has at most 55,000 words, and no page over 5,000', () => {
  const written = pages.filter(
    (page) => page.startsWith('docs/reference/') && !textOf(page).startsWith('<!-- Generated'),
  );
  expect(written.filter((page) => wordCount(page) > 5_000)).toEqual([]);
  expect(written.map(wordCount).reduce((sum, count) => sum + count)).toBeLessThanOrEqual(55_000);
});

test("of the users' pages, only the upgrade guide names an earlier version", () => {
  const earlierVersion = /(?<![\d.])0\.[1-3]\.[0x](?!\.?\d)/;
  const naming = ['README.md', 'SECURITY.md', ...usersPages].filter((page) => earlierVersion.test(proseOf(page)));
  expect(naming).toEqual(['docs/guides/upgrade.md']);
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
