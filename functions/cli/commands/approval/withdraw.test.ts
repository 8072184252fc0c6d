import { expect, it } from 'vitest';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import { reportOf } from '../../../../test/support/reports/report.ts';
import { withdrawalResult } from './withdraw.ts';

const screen = { paint: painter(false), colour: false, width: 80 };
const flags = { sim: true, local: false, stateDir: '.lockkeeper' };

it('shows the withdrawal before the run has processed it', () => {
  const digest = 'ab'.repeat(32);
  const report = reportOf({
    status: 'awaiting',
    environment: 'production',
    approvalRequest: { digest, expiresAt: '2026-01-05T12:00:00.000Z', approvedBy: ['kim'] },
    frozen: { environment: 'production', reason: 'year end', until: '2026-01-05T10:00:00.000Z', by: 'ada' },
  });
  const { exit, problem, text } = withdrawalResult(report, flags, 'kim');
  expect({ exit, problem }).toEqual({ exit: 0, problem: undefined });
  const output = text(screen);
  expect(output).toMatch(
    /^Withdrew your decision on plan abababababab\. The approval request stays open until 2026-01-05 12:00 UTC\./,
  );
  expect(output).toContain('lockkeeper approve abababababab --sim');
  expect(output).not.toMatch(/Approved(,| by)/);
});

it('keeps other users’ approvals', () => {
  const approvalRequest = {
    digest: 'ab'.repeat(32),
    expiresAt: '2026-01-05T12:00:00.000Z',
    required: 2,
    approvedBy: ['Kim', 'ada'],
  };
  const { text } = withdrawalResult(reportOf({ status: 'awaiting', approvalRequest }), flags, 'kim');
  expect(text(screen)).toContain('Approved  1 of 2 (ada)');
});
