import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { sizes } from '../../performance/bench/cost/cost.ts';
import { kinds } from '../../performance/bench/cost/measure.ts';
import { pagesOf } from '../../performance/bench/cost/page.ts';
import { readRecord, recordFile } from '../../performance/bench/cost/recorded.ts';

test.each(Object.entries(pagesOf(readRecord())))('docs/contributing/bench/%s says what was recorded', (name, text) => {
  expect(readFileSync(new URL(`./${name}`, recordFile), 'utf8')).toBe(text);
});

test('the record has every size and kind', () => {
  const { costs } = readRecord();
  // A kind that is newer than the record is described by the next one.
  const recorded = kinds.filter((kind) => costs.some((cost) => cost.kind === kind));
  expect(recorded).toEqual(expect.arrayContaining(['plan', 'create', 'unchanged', 'update', 'destroy']));
  expect(costs.map(({ kind, lines }) => `${kind} ${lines}`).sort()).toEqual(
    sizes.flatMap((lines) => recorded.map((kind) => `${kind} ${lines}`)).sort(),
  );
});

test('the record misses exactly these targets, each a ratio of wall time to another tool’s', () => {
  const missed = readRecord().rows.filter(({ ok }) => !ok);
  expect(missed.map(({ what }) => what)).toEqual([
    'against Terraform: 5 lines',
    'against Terraform: 200 lines',
    'against Terraform: 1,000 lines',
    'against Terragrunt: first apply',
    'against Terragrunt: unchanged apply',
    'against Terragrunt: plan',
    'against Helm: install',
    'AWS provider: plan',
    'AWS provider, no lock file: plan',
    'AWS provider, no lock file: plan, approve, apply',
  ]);
  const page = readFileSync(new URL('./README.md', recordFile), 'utf8');
  for (const { measured, budget } of missed) expect(page).toContain(`| ${measured} | ${budget} (missed) |`);
});
