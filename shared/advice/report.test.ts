import { expect, it } from 'vitest';
import { lineOf, reportOf } from '../../test/support/reports/report.ts';
import { reportJson, reportOfJson } from '../model/run/report-codec.ts';
import { anyReader } from './reader.ts';
import { spellReport, withSpelledHints } from './report.ts';
import { hintOf } from './sentences.ts';

const own = {
  code: 'ADOPT_REQUIRED',
  message: 'It exists.',
  hint: 'Edit the line.',
  next: [{ verb: 'adopt' }],
} as const;
const byDefault = { code: 'PROVIDER_TRANSIENT', message: 'It failed.' } as const;
const report = reportOf({ next: [], problem: byDefault, lines: [lineOf('env', { status: 'blocked', problem: own })] });
const stored = reportJson(withSpelledHints(report));

it('a stored report has each problem’s whole advice under `hint`', () => {
  const { problem, lines } = JSON.parse(stored);
  expect(problem.hint).toMatch(/recovered, run `lockkeeper run retry \w{12}`/);
  expect(lines[0].problem.hint).toMatch(/^Edit the line\. Run `lockkeeper resource adopt env --pr \d+`\.$/);
});

it('reading it gives the steps back, so that each is spelled once and for its reader', () => {
  const read = reportOfJson(stored);
  const reader = { ...anyReader, sim: true };
  expect(spellReport(read, reader)).toEqual(spellReport(report, reader));
  expect(hintOf(read.lines[0]?.problem ?? byDefault, reader).match(/lockkeeper/g)).toHaveLength(1);
});

it('storing what was read changes nothing', () => {
  expect(JSON.parse(reportJson(reportOfJson(stored)))).toEqual(JSON.parse(stored));
});
