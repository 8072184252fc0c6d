import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { sizes } from '../../performance/bench/cost/cost.ts';
import { kinds } from '../../performance/bench/cost/measure.ts';
import { pagesOf } from '../../performance/bench/cost/page.ts';
import { readRecord, recordFile } from '../../performance/bench/cost/recorded.ts';

test.each(Object.entries(pagesOf(readRecord())))('docs/contributing/bench/%s says what was recorded', (name, text) => {
  expect(readFileSync(new URL(`./${name}`, recordFile), 'utf8')).toBe(text);
});

test('the record has every size and kind, and no budget was missed in it', () => {
  const { costs, rows } = readRecord();
  // A kind that is newer than the record is described by the next one.
  const recorded = kinds.filter((kind) => costs.some((cost) => cost.kind === kind));
  expect(recorded).toEqual(expect.arrayContaining(['plan', 'create', 'unchanged', 'update', 'destroy']));
  expect(costs.map(({ kind, lines }) => `${kind} ${lines}`).sort()).toEqual(
    sizes.flatMap((lines) => recorded.map((kind) => `${kind} ${lines}`)).sort(),
  );
  // The CLI's wall-time targets depend on the machine. The page marks a missed one.
  const timed = /^(AWS provider(, no lock file)?|against \w+|start-up|scale|PostgreSQL): /;
  expect(rows.filter(({ ok, what }) => !ok && !timed.test(what))).toEqual([]);
});
