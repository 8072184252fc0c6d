import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { sizes } from '../../performance/bench/cost/cost.ts';
import { kinds } from '../../performance/bench/cost/measure.ts';
import { pageOf } from '../../performance/bench/record/page.ts';
import { readRecord, recordFile, rowsOf } from '../../performance/bench/record/recorded.ts';
import { withPart } from '../../performance/bench/record/write-record.ts';
import { atMost } from '../../performance/bench/row.ts';
import { textOf } from './fences.ts';

const page = readFileSync(new URL('./README.md', recordFile), 'utf8');

test('the benchmark page says what was recorded', () => {
  expect(page).toBe(pageOf(readRecord()));
});

test('recording one part changes only its rows, date and machine', () => {
  const before = readRecord();
  const row = atMost('against Terraform: 5 lines', 2.5, { value: 2, unit: ' ×' });
  const after = withPart(before, { name: 'five-lines', runs: 3, rows: [row] }, new Date('2030-01-02'));
  const part = { date: '2030-01-02', machine: expect.stringContaining(process.versions.node), runs: 3, rows: [row] };
  expect(after).toEqual({ ...before, parts: { ...before.parts, 'five-lines': part } });
  expect(pageOf(after)).toContain('`--only five-lines --runs 3` on 2030-01-02');
  expect(pageOf(after)).toContain(`\`--only terraform\` on ${before.parts['terraform']?.date}`);
});

test('a skipped part keeps its record', () => {
  expect(withPart(readRecord(), { name: 'helm', rows: [] }, new Date('2030-01-02'))).toEqual(readRecord());
});

test('the README’s table rounds the recorded figures', () => {
  const cells = (group: string): string =>
    rowsOf(readRecord())
      .filter(({ what }) => what.startsWith(`${group}: `))
      .map(({ measured }) => Number.parseFloat(measured).toFixed(1))
      .join(' | ');
  expect(textOf('README.md')).toContain(`| With a lock file | ${cells('AWS provider')} |`);
  expect(textOf('README.md')).toContain(`| Without one | ${cells('AWS provider, no lock file')} |`);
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
  const missed = rowsOf(readRecord()).filter(({ ok }) => !ok);
  expect(missed.map(({ what }) => what)).toEqual([
    'AWS provider: plan',
    'AWS provider, no lock file: plan',
    'AWS provider, no lock file: plan, approve, apply',
    'against Terragrunt: first apply',
    'against Terragrunt: unchanged apply',
    'against Terragrunt: plan',
    'against Helm: install',
    'against Terraform: 5 lines',
    'against Terraform: 200 lines',
    'against Terraform: 1,000 lines',
    'pull request: later plan',
  ]);
  for (const { measured, budget } of missed) expect(page).toContain(`| ${measured} | ${budget} (missed) |`);
});
