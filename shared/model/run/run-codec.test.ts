import { describe, expect, expectTypeOf, it } from 'vitest';
import type { Item } from '../../ports/table.ts';
import type { RunStatus } from './report.ts';
import type { Run } from './run.ts';
import type { RequestedApproval } from './run-approval.ts';
import { changedRun, encodeChange } from './run-change.ts';
import { encodeRun, parseRun, runAttribute } from './run-codec.ts';

const created = {
  pk: 'RUN#r',
  sk: 'META',
  item: 'run',
  format: 1,
  status: 'open',
  ttl: 5,
  id: 'r',
  version: 'v',
  phase: 'preparing',
  round: 1,
  repository: { id: '1', owner: 'acme', name: 'shop', defaultBranch: 'main' },
  plan: { name: 'main', path: 'release.plan.yaml' },
  environment: 'production',
  scope: 'main',
  commit: 'c',
  branch: 'main',
  intent: 'follow',
  options: { busy: 'wait' },
  startedAt: '2026-01-01T00:00:00.000Z',
};
const problem = { code: 'STALE', message: 'm' };
const question = { q: 1, digest: 'd', expiresAt: 9 };
const decisions = [{ verdict: 'approve', person: { name: 'kim', through: 'aws' }, at: created.startedAt }];

/** Every optional attribute, as released versions spell it. */
const optional = {
  kind: 'apply',
  pullRequest: 7,
  triggeredBy: 'kim',
  retryOf: 'q',
  leaseFirst: true,
  gated: true,
  protects: ['production'],
  protectedEnvironments: ['staging'],
  leaseTtlMs: 1,
  rollback: 'restore',
  sources: { c: { problem } },
  predecessor: 'p',
  expiresMs: 1,
  slack: { channel: 'C' },
  approvers: ['kim'],
  required: 2,
  allowSelf: false,
  channels: ['aws'],
  step: { attempt: 1, until: 0 },
  cursor: { at: 1, phase: 'applying', fence: 1 },
  stopping: { cause: 'died', round: 1 },
  ending: 'rejected',
  problem,
  warnings: [problem],
  tookOver: 't',
  appliedUnder: 1,
  transferring: 'other',
  report: 'key',
  untold: true,
  unreleased: { commits: [], authors: [], changeAuthors: [] },
  question,
  approvals: { q: 1, by: ['kim'], required: 2 },
  frozen: { q: 1, environment: 'production', until: 'u', reason: 'r', by: 'kim' },
  honoured: { ...question, decisions, fence: 1, round: 1 },
  recheck: { q: 1, round: 2, fence: 1 },
  answers: decisions,
  seen: { object: 'o', hash: 'h' },
  away: { since: 1, last: 2 },
  execution: 'e',
  guard: { token: 'g', entered: 'e' },
  replan: { token: 'r', entered: 'e' },
  asOf: { fence: 1, at: 'a' },
  silent: true,
  watched: true,
  board: true,
  leaseWait: { round: 1, phase: 'guarding', since: 1, holder: 'other' },
  waitsUntil: 3,
  pollAt: 3,
  resumeAt: 4,
  deployWaits: { '1:env': 5 },
  watchUntil: 6,
  outcome: 'rejected',
};
const dashboardRequest = { box: 'apply', digest: 'd', by: 'kim', at: 'a', tick: 'TICK#1', expiresAt: 9 };
const full: Item = { ...created, ...optional, phase: 'done', options: { busy: 'wait', ticked: dashboardRequest } };
const damaged = expect.objectContaining({ problem: expect.objectContaining({ code: 'RECEIPT_CORRUPT' }) });

describe('the run codec', () => {
  it('sorts every attribute into its part', () => {
    const run = parseRun(full);
    expect(run.attributes).toEqual({ pk: 'RUN#r', sk: 'META', item: 'run', format: 1, status: 'open', ttl: 5 });
    expect(run).toMatchObject({
      request: { intent: 'follow', purpose: { name: 'dashboard-apply', request: { requestKey: 'TICK#1' } } },
      progress: { unpublished: true },
      approval: {
        request: question,
        consumed: { fence: 1 },
        snapshot: optional.seen,
        outage: optional.away,
        checkTask: optional.guard,
      },
      scan: { onDashboard: true },
      timers: { leaseRetryAt: 3 },
    });
    expect(encodeRun(run)).toStrictEqual(full);
  });

  it('keeps what a newer version added, also inside known fields and under the name of a part', () => {
    const newer = {
      ...full,
      promotion: { from: 'staging' },
      settings: 1,
      question: { ...question, tier: 2 },
      options: { busy: 'wait', canary: true },
    };
    expect(encodeRun(parseRun(newer))).toStrictEqual(newer);
    expect(encodeRun(changedRun(parseRun(newer), { round: 2 }))).toStrictEqual({ ...newer, round: 2 });
  });

  it.each([...Object.keys(optional), ...Object.keys(created).slice(6)])(
    'refuses a run whose %s has the wrong type',
    (name) => {
      expect(() => parseRun({ ...full, [name]: typeof full[name] === 'number' ? 'text' : 1 })).toThrow(damaged);
    },
  );

  it.each(Object.keys(created).slice(6))('refuses a run without %s', (name) => {
    const { [name]: _missing, ...rest } = full;
    expect(() => parseRun(rest as Item)).toThrow(damaged);
  });

  it.each(['awaiting', 'guarding', 'waiting', 'done', 'unknown'])(
    'refuses phase %s without what it guarantees',
    (phase) => {
      expect(() => parseRun({ ...created, phase })).toThrow(damaged);
    },
  );

  it('reports a newer format before it looks at the fields', () => {
    expect(() => parseRun({ ...created, format: 99, phase: 'promoting' })).toThrow(/has format 99/);
  });

  it('writes only the changed attributes, and leaves the rest of each part', () => {
    const change = { status: 'open', approval: { outage: { since: 3, last: 4 } } };
    expect(encodeChange(change)).toStrictEqual({ status: 'open', away: { since: 3, last: 4 } });
    expect(runAttribute('approval.consumed')).toBe('honoured');
    const { honoured: _removed, ...rest } = full;
    expect(encodeRun(changedRun(parseRun(full), change, ['approval.consumed']))).toStrictEqual({
      ...rest,
      away: { since: 3, last: 4 },
    });
  });

  it('lets the phase decide which fields exist', () => {
    const run: Run = parseRun(created);
    if (run.phase === 'awaiting') expectTypeOf(run.approval.request).toExtend<RequestedApproval>();
    if (run.phase === 'done') expectTypeOf(run.outcome).toEqualTypeOf<RunStatus>();
    // @ts-expect-error A run cannot wait for an approval that it has not requested.
    expect(() => parseRun(encodeRun(changedRun(run, { phase: 'awaiting' })) as Item)).toThrow(damaged);
    // @ts-expect-error A run cannot end without an outcome.
    expect(() => parseRun(encodeRun(changedRun(run, { phase: 'done' })) as Item)).toThrow(damaged);
  });
});
