import { expect, it } from 'vitest';
import { spellProblem } from '../../../shared/advice/sentences.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { lineOf, reportOf } from '../../../test/support/reports/report.ts';
import { type HintFlags, readerOf } from '../../queries/reader.ts';
import { exitOfReport, problemOfReport } from './exit-code.ts';

const param = { code: 'PARAM_INVALID', message: 'm' } as const;

it.each([
  ['complete', 0],
  ['partial', 0],
  ['superseded', 0],
  ['stale', 0],
  ['failed', 1],
  ['fenced-out', 3],
  ['awaiting', 2],
  ['rejected', 1],
  ['expired', 1],
] as const)('a run that is %s exits with %i', (status, exit) => {
  expect(exitOfReport(reportOf({ status, lines: [lineOf('a', { status: 'applied' })] }))).toBe(exit);
});

it.each([
  ['LOCK_HELD', 3],
  ['ENV_NOT_APPROVED', 2],
  ['PLAN_INVALID', 2],
  ['INTERNAL', 1],
] as const)('a run that stopped on %s before any line exits with %i', (code, exit) => {
  expect(exitOfReport(reportOf({ status: 'failed', lines: [], problem: { code, message: 'm' } }))).toBe(exit);
});

it('a stale or superseded run exits with 0 despite its problem', () => {
  expect(exitOfReport(reportOf({ status: 'stale', lines: [], problem: { code: 'STALE', message: 'm' } }))).toBe(0);
});

it('a failed line exits with 1 regardless of its code', () => {
  const report = reportOf({
    status: 'failed',
    problem: param,
    lines: [lineOf('a', { status: 'failed', problem: param })],
  });
  expect(exitOfReport(report)).toBe(1);
  expect(problemOfReport(report)).toEqual(param);
});

it('reports the run’s problem, or else that of the failed line rather than a blocked one', () => {
  const blocked = lineOf('a', { status: 'blocked', problem: { code: 'DEPENDENCY_BLOCKED', message: 'b' } });
  const broken = lineOf('b', { status: 'error', problem: param });
  expect(problemOfReport(reportOf({ status: 'failed', lines: [blocked, broken] }))).toEqual(param);
  expect(problemOfReport(reportOf({ status: 'failed', lines: [] }))).toMatchObject({ code: 'INTERNAL' });
});

const told = (report: RunReport, flags: HintFlags = here) =>
  spellProblem(problemOfReport(report, flags), readerOf(flags, report));

const here = { sim: true, local: false, stateDir: '.lockkeeper' };

const approvalRequest = { digest: '3f2a9c81e4d0b6a7'.repeat(4), expiresAt: '2026-03-02T09:30:00.000Z' };

it('an awaiting run suggests approve and reject', () => {
  expect(told(reportOf({ status: 'awaiting', approvalRequest }), here)).toEqual({
    code: 'ENV_NOT_APPROVED',
    message: 'Plan 3f2a9c81e4d0 is waiting for approval.',
    hint: 'To go on, run `lockkeeper approve 3f2a9c81e4d0 --sim`. To end the run, run `lockkeeper reject 3f2a9c81e4d0 --sim`.',
  });
});

it('an approved but frozen run explains how it resumes', () => {
  const frozen = { environment: 'production', reason: 'year end', until: '2026-03-02T08:00:00.000Z', by: 'ada' };
  const kept = reportOf({
    status: 'awaiting',
    frozen,
    approvalRequest: { ...approvalRequest, approvedBy: ['kim'], required: 1 },
  });
  const message =
    'Plan 3f2a9c81e4d0 is approved, but production is frozen until 2026-03-02 08:00 UTC by ada: year end.';
  const ends = (flags: string) => `To end the freeze early, run \`lockkeeper env unfreeze production ${flags}\`.`;
  const next = 'After the freeze, the next apply in this folder resumes the run.';
  expect(told(kept, here)).toEqual({ code: 'FROZEN', message, hint: `${next} ${ends('--sim')}` });
  expect(told(kept, { ...here, sim: false, installation: 'lockkeeper' })).toEqual({
    code: 'FROZEN',
    message,
    hint: `The run resumes automatically after the freeze. ${ends('--installation lockkeeper')}`,
  });
  expect(told(reportOf({ status: 'awaiting', frozen, approvalRequest }), here)).toMatchObject({
    code: 'ENV_NOT_APPROVED',
  });
});

it('rejected and expired runs give the reason and suggest retry', () => {
  const decisions = [
    { verdict: 'reject', person: 'kim', verification: 'verified', at: '2026-03-01T10:00:00.000Z' },
  ] as const;
  const hint = expect.stringContaining('lockkeeper run retry 5d41402abc4b');
  expect(told(reportOf({ status: 'rejected', approvalRequest, decisions }))).toEqual({
    code: 'REJECTED',
    message: 'kim rejected plan 3f2a9c81e4d0.',
    hint,
  });
  expect(told(reportOf({ status: 'expired', approvalRequest }))).toEqual({
    code: 'EXPIRED',
    message: 'Plan 3f2a9c81e4d0 expired without approval.',
    hint,
  });
});
