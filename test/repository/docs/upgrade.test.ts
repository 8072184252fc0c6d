/** The upgrade guide's tables are the steps of `doctor`. With `UPDATE_DOCS=1`, rewrites them. */
import { writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect, test } from 'vitest';
import { stepsByVersion } from '../../../functions/cli/doctor/upgrade/steps.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import { productVersion } from '../../../shared/runtime/version.ts';
import { root, textOf } from './fences.ts';

const guide = 'docs/guides/upgrade.md';

function tableOf(version: string): string {
  const rows = (stepsByVersion.get(version) ?? []).map(({ concerns, advice, page }) => {
    const link = page && posix.relative('docs/guides', page).replace(/^upgrade\.md#/, '#');
    return `| ${link ? `[${concerns}](${link})` : concerns} | ${say(anyReader, ...advice)} |`;
  });
  return ['| If you have | Step |', '|---|---|', ...rows, ''].join('\n');
}

test('the guide has every step that doctor can list', () => {
  const expected = textOf(guide).replaceAll(
    /(?<=<!-- steps:(\S+) -->\n)[\s\S]*?(?=<!-- \/steps -->)/g,
    (_, version: string) => tableOf(version),
  );
  if (process.env['UPDATE_DOCS']) writeFileSync(join(root, guide), expected);
  expect(textOf(guide), `To refresh ${guide}, run this test with UPDATE_DOCS=1`).toBe(expected);
  expect([...stepsByVersion.keys()].filter((version) => !expected.includes(`<!-- steps:${version} -->`))).toEqual([]);
});

test('runs, workflows and the guide name the version of the package', () => {
  expect(JSON.parse(textOf('package.json')).version.replace(/-.*/, '')).toBe(productVersion);
  expect(textOf(guide)).toContain(`The current version is ${productVersion}.`);
});
