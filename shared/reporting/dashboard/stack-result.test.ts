import { expect, it } from 'vitest';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { withoutUndefined } from '../../store/dashboard/row-store.ts';
import { stackResultPatch } from './record-run.ts';

const source = { run: 'r2', commit: 'c2', asOf: { fence: 2, at: '2026-01-02T00:00:00Z' } };
const before = {
  drift: { ...source, digest: 'd'.repeat(64), counts: { changed: 1 }, resources: [] },
  pending: { ...source, digest: 'e'.repeat(64), counts: { update: 1 }, changes: [] },
};
const run = (more: object = {}) => decodeRun({ id: 'r2', commit: 'c2', options: {}, ...more });
const report = (more: object = {}) =>
  ({
    kind: 'apply',
    status: 'complete',
    finishedAt: '2026-01-02T00:00:00Z',
    lines: [],
    drift: [],
    ...more,
  }) as unknown as RunReport;
const end = (status: string, live = true, problem?: object) => ({
  line: { id: 'net', status, ...(problem ? { problem } : {}) } as unknown as LineReport,
  live,
});
const after = (...[one, of = run(), told = report()]: [ReturnType<typeof end> | undefined, Run?, RunReport?]) =>
  withoutUndefined({ ...before, ...stackResultPatch(before, of, told, source, one) });

it.each([true, false])(
  'an apply ends the pending changes, and leaves the drift with its checkbox (refreshed: %s)',
  (live) => {
    expect(after(end('applied', live))).toEqual({
      drift: before.drift,
      lastRead: source,
      applied: { run: 'r2', commit: 'c2', at: '2026-01-02T00:00:00Z' },
    });
  },
);

it('a resource that was pending and drifted stays drifted, and no checkbox promises it', () => {
  const changes = [{ line: 'net', change: { label: 'aws_vpc.main' }, drifted: 'changed' }];
  const row = { pending: { ...before.pending, changes } } as never;
  expect(stackResultPatch(row, run(), report(), source, end('applied')).drift).toEqual({
    ...source,
    resources: [{ line: 'net', label: 'aws_vpc.main', kind: 'changed', fields: [] }],
    counts: { changed: 1 },
    repairs: {},
  });
});

it('a stack is not in sync after an apply that left an edit which no scan has listed', () => {
  const left = { ...end('applied'), line: { ...end('applied').line, notes: { 'not reverted': 'aws_vpc.main' } } };
  expect(stackResultPatch({}, run(), report(), source, left)).toMatchObject({ unsure: true });
});

it('a failed apply marks the stack uncertain, regardless of other lines', () => {
  expect(after(end('failed', true, { code: 'TOOL_FAILED', message: 'x' }))).toMatchObject({
    ...before,
    unsure: true,
    lastFailed: { code: 'TOOL_FAILED' },
  });
});

it('a plan failure is recorded, except for blocked dependencies and dashboard requests', () => {
  const locked = { code: 'TOOL_LOCKED', message: 'held' };
  expect(after(end('error', true, locked))).toMatchObject({ failed: { code: 'TOOL_LOCKED', message: 'held' } });
  expect(after(end('blocked', true, { code: 'DEPENDENCY_BLOCKED', message: 'x' }))).toEqual(before);
  expect(after(end('error', true, locked), run({ options: { ticked: { box: 'repair' } } }))).toEqual(before);
});

it('a stack missing from the report keeps its data, except after a destroy', () => {
  expect(after(undefined)).toEqual(before);
  expect(after(undefined, run(), report({ kind: 'destroy' }))).toEqual({ lastRead: source, unsure: true });
});
