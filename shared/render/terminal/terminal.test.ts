import { stripVTControlCharacters } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hiddenCharactersIn, hostile } from '../../../test/support/reports/hostile.ts';
import { changeOf, example, lineOf, reportOf } from '../../../test/support/reports/report.ts';
import { anyReader } from '../../advice/reader.ts';
import type { PlanStale } from '../../model/run/report.ts';
import { renderTerminal } from './terminal.ts';

const wide = { colour: false, width: 400 };

const golden = `Lockkeeper apply of release.plan.yaml in preview, scope pr-42, commit 6dcb09b
Apply failed at database-url (DRIFT_CHANGED), 1 update not undone.

- preview-db    neon.branch  rolled back
    + branch:feat/checkout
        name: (none) → "feat/checkout"
! database-url  vercel.env  blocked
    ~ DATABASE_URL
        value: (sensitive) → (sensitive ← preview-db.connection_uri)
        comment: "old" → (pending ← deploy.url)
    DRIFT_CHANGED: DATABASE_URL was edited outside since the last run. Run again
    with --reconcile.
? auth          clerk.redirect_allow  skipped, waiting for line database-url
= flags         vercel.env  unchanged

Not undone by this run:
  - flags: FEATURE_X stays at "on"

Warnings:
  - SECRET_SHORT: PIN has fewer than four characters. Use a longer value.

Drift:
  - DATABASE_URL changed outside Lockkeeper (line database-url): edited by
    somebody

Apply failed at database-url (DRIFT_CHANGED), 1 update not undone. 1 resource managed; run 5d41402abc4b2a76b9719d911017c592.
`;

describe('renderTerminal', () => {
  it('matches the golden text', () => {
    expect(renderTerminal(example, { colour: false, width: 80 })).toBe(golden);
  });

  it('emits escape sequences only when color is on', () => {
    const coloured = renderTerminal(example, { colour: true, width: 80 });
    expect(coloured).toContain('\u001b[31m');
    expect(stripVTControlCharacters(coloured)).toBe(golden);
  });

  it('shows the run error with its hint', () => {
    const text = renderTerminal(
      reportOf({ status: 'failed', problem: { code: 'ENV_NOT_APPROVED', message: 'production is protected.' } }),
      {
        colour: false,
        width: 200,
      },
    );
    expect(text).toMatch(
      /! ENV_NOT_APPROVED: production is protected\.\n {2}Review the plan\.\n[\s\S]+\n\nRefused without approval, no changes made\./,
    );
  });

  it('states a rejection first and marks lines as not applied', () => {
    const report = reportOf({
      status: 'rejected',
      lines: [lineOf('db', { status: 'create', changes: [changeOf('branch:live')] })],
    });
    const rows = renderTerminal(report, { colour: false, width: 80 }).split('\n');
    expect(rows.slice(1, 4)).toEqual(['Rejected, no changes made.', '', '= db  vercel.env  not applied (create)']);
  });

  it('states a stale plan first, and as history after the run ends', () => {
    const [before, now] = ['a'.repeat(64), 'b'.repeat(64)];
    const stop: PlanStale = {
      round: 1,
      step: 'guard',
      cause: 'drift',
      approved: before,
      replanned: now,
      differs: false,
      changedValues: [{ address: JSON.stringify(['neon', 'branch', 'env:production:*:MODE']), paths: ['values.MODE'] }],
    };
    const change = changeOf('env:production:*:MODE', { kind: 'update', label: 'Vercel variable MODE (production)' });
    const moved = { round: 2, stops: [stop], approvalRequest: { digest: now, expiresAt: '2026-03-02T09:30:00.000Z' } };
    const asked = renderTerminal(
      reportOf({ status: 'awaiting', ...moved, lines: [lineOf('vars', { status: 'update', changes: [change] })] }),
      wide,
    );
    expect(asked.split('\n')[1]).toBe(
      'Approved plan aaaaaaaaaaaa was not applied because it is out of date. Review the new plan, bbbbbbbbbbbb.',
    );
    expect(asked).toContain('Stopped because the approved plan was out of date:');
    const ended = renderTerminal(reportOf({ ...moved, lines: [lineOf('vars', { changes: [change] })] }), wide);
    expect(ended).toContain('Stopped earlier in this run because the approved plan was out of date:');
    expect(ended.split('\n')[1]).toBe('');
  });

  it('puts each suggested command on its own row', () => {
    const next = [
      { verb: 'reconcile', to: 'put the plan back' },
      { verb: 'accept', to: 'leave it for now' },
    ] as const;
    const problem = { code: 'DRIFT_CHANGED' as const, message: 'MODE was edited outside.', next };
    const text = renderTerminal(
      reportOf({ status: 'failed', next: [], lines: [lineOf('variables', { status: 'blocked', problem })] }),
      { colour: false, width: 60 },
    );
    expect(text).toContain(`
    DRIFT_CHANGED: MODE was edited outside.
    To put the plan back, run:
      lockkeeper drift reconcile variables --pr 42
    To leave it for now, run:
      lockkeeper drift accept variables --until 7d --reason "why" --pr 42
`);
  });

  it.each([
    ['ends first', '2026-03-02T08:00:00.000Z', /Approved changes wait until the freeze ends\./],
    [
      'outlasts the approval request',
      '2026-03-09T08:00:00.000Z',
      /The approval request expires first, at 2026-03-02 09:30 UTC[\s\S]*lockkeeper run retry 5d41402abc4b/,
    ],
  ])('a freeze that %s', (_, until, says) => {
    const frozen = { environment: 'production', reason: 'year end', until, by: 'ada' };
    const approvalRequest = { digest: 'b'.repeat(64), expiresAt: '2026-03-02T09:30:00.000Z' };
    expect(renderTerminal(reportOf({ status: 'awaiting', frozen, approvalRequest }), wide)).toMatch(says);
    const kept = renderTerminal(
      reportOf({ status: 'awaiting', frozen, approvalRequest: { ...approvalRequest, approvedBy: ['kim'] } }),
      {
        ...wide,
        reader: { ...anyReader, sim: true, digest: approvalRequest.digest },
      },
    );
    expect(kept).toContain('\n  lockkeeper env unfreeze production --sim\n');
    expect(kept).toContain('\n  lockkeeper run withdraw bbbbbbbbbbbb --sim\n');
  });

  it('lists every file error with its position', () => {
    const mistakes = [3, 7].map((line) => ({
      code: 'POLICY_INVALID' as const,
      message: `mistake in line ${line}`,
      at: { file: 'lockkeeper.yaml', line, column: 5 },
    }));
    const [first] = mistakes;
    const report = reportOf({
      status: 'failed',
      lines: [],
      problem: { code: 'POLICY_INVALID', message: 'mistake in line 3', ...first, details: { problems: mistakes } },
    });
    const text = renderTerminal(report, { colour: false, width: 200 });
    expect(text).toContain('! lockkeeper.yaml:3:5: POLICY_INVALID: mistake in line 3. ');
    expect(text).toContain('! lockkeeper.yaml:7:5: POLICY_INVALID: mistake in line 7. ');
  });

  it('strips control sequences from untrusted text [SEC-35]', async () => {
    await fc.assert(
      fc.property(hostile, hostile, (a, b) => {
        const lines = [
          lineOf(`x${a}`, {
            status: 'failed',
            problem: { code: 'INTERNAL', message: b },
            changes: [changeOf(a, { label: `y${b}` })],
          }),
        ];
        const text = renderTerminal(reportOf({ status: 'failed', lines, notUndone: [a] }), {
          colour: false,
          width: 1_000_000,
        });
        expect(hiddenCharactersIn(text)).toEqual([]);
        expect(text.split('\n')).toHaveLength(12);
      }),
    );
  });
});
