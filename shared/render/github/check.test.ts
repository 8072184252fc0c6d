import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hiddenCharactersIn, hostile } from '../../../test/support/reports/hostile.ts';
import { changeOf, example, lineOf, reportOf } from '../../../test/support/reports/report.ts';
import type { RunReport, RunStatus } from '../../model/run/report.ts';
import { checkName, conclusionOf, renderCheck, renderInProgress, renderStillManaged } from './check.ts';
import { MAX_STATUS_BLOCK_BYTES, type StatusBlock } from './status-block.ts';

/** Parses the last fenced block. */
function blockOf(text: string): StatusBlock {
  const found = /\n```json\n([^\n]*)\n```\n$/.exec(text);
  expect(text.match(/^```/gm)).toHaveLength(2);
  expect(Buffer.byteLength(found?.[1] ?? '')).toBeLessThanOrEqual(MAX_STATUS_BLOCK_BYTES);
  return JSON.parse(found?.[1] ?? '');
}

const asked = { digest: 'ab'.repeat(32), expiresAt: '2026-03-02T09:30:00.000Z' };

/** The expected check for each run status. The type enforces completeness. */
const everyStatus: Readonly<
  Record<
    RunStatus,
    {
      readonly changes?: Partial<RunReport>;
      readonly conclusion: string;
      readonly title: string;
      readonly buttons?: readonly string[];
    }
  >
> = {
  awaiting: {
    changes: {
      approvalRequest: asked,
      lines: [lineOf('db', { status: 'create', changes: [changeOf('branch:live')] })],
    },
    conclusion: 'action_required',
    title: 'Waiting for approval: 1 to create',
    buttons: ['Approve', 'Reject'],
  },
  complete: { conclusion: 'success', title: 'Nothing to change: no line applies to this environment' },
  partial: { conclusion: 'neutral', title: 'Nothing new applied, not finished' },
  failed: { conclusion: 'failure', title: 'Apply failed, no changes made' },
  rejected: { conclusion: 'failure', title: 'Rejected, no changes made' },
  expired: { conclusion: 'timed_out', title: 'Expired without approval, no changes made' },
  cancelled: { conclusion: 'cancelled', title: 'Cancelled, no changes made' },
  superseded: { conclusion: 'neutral', title: 'Superseded, no changes made' },
  stale: { conclusion: 'neutral', title: 'Newer commit already applied, no changes made' },
  skipped: {
    changes: { previewState: { state: 'skipped', reason: 'draft' } },
    conclusion: 'neutral',
    title: 'No preview: draft pull request',
  },
  'fenced-out': { conclusion: 'failure', title: 'Lease lost, another run took over' },
};

describe('the check run', () => {
  it('is named after the environment and any non-default plan', () => {
    expect(checkName('main', 'preview')).toBe('lockkeeper / preview');
    expect(checkName('billing', 'preview')).toBe('lockkeeper / billing / preview');
  });

  it.each<[Partial<RunReport>, string]>([
    [{ status: 'complete' }, 'success'],
    [{ status: 'partial' }, 'neutral'],
    [{ status: 'failed' }, 'failure'],
    [{ status: 'failed', problem: { code: 'ENV_NOT_APPROVED', message: '' } }, 'action_required'],
    [{ status: 'superseded' }, 'neutral'],
    [{ status: 'stale' }, 'neutral'],
    [{ status: 'fenced-out' }, 'failure'],
  ])('for %j concludes %s', (changes, conclusion) => {
    expect(conclusionOf(reportOf(changes))).toBe(conclusion);
  });

  it.each(Object.entries(everyStatus))(
    'has the expected conclusion, title and buttons for status %s',
    (status, { changes = {}, conclusion, title, buttons = [] }) => {
      const check = renderCheck(reportOf({ status: status as RunStatus, ...changes }));
      expect([check.conclusion, check.title]).toEqual([conclusion, title]);
      expect((check.actions ?? []).map(({ label }) => label)).toEqual(buttons);
      for (const { label, description, identifier } of check.actions ?? []) {
        expect([label.length <= 20, description.length <= 40, identifier.length <= 20]).toEqual([true, true, true]);
      }
    },
  );

  it('offers Reconcile when drift blocked a line', () => {
    expect(renderCheck(example).actions).toMatchObject([{ label: 'Reconcile', identifier: 'reconcile' }]);
    expect(renderCheck({ ...example, kind: 'plan' }).actions).toEqual([]);
  });

  it('shows a refusal note first, and only when one is given', () => {
    const { summary } = renderCheck(
      reportOf({ status: 'awaiting', approvalRequest: asked }),
      '⛔ mallory’s `approve` was not accepted.',
    );
    expect(summary.startsWith('⛔ mallory’s `approve` was not accepted.\n⏳')).toBe(true);
  });

  it('lists errors in the summary and ends with JSON', () => {
    const check = renderCheck(example);
    expect(check.title).toBe('Apply failed at database-url (DRIFT_CHANGED), 1 update not undone');
    expect(check.summary).toContain('- `database-url` blocked: **DRIFT_CHANGED**');
    expect(check.text).toContain('| ↩️ | `preview-db` | `neon.branch` | rolled back |');
    expect(blockOf(check.text)).toEqual({
      format: 1,
      run: example.run,
      kind: 'apply',
      status: 'failed',
      plan: 'main',
      environment: 'preview',
      scope: 'pr-42',
      commit: example.commit,
      managed: 1,
      lines: [
        { id: 'preview-db', status: 'rolled_back' },
        { id: 'database-url', status: 'blocked', code: 'DRIFT_CHANGED', hint: 'Run again with --reconcile.' },
        { id: 'auth', status: 'skipped', waitingOn: 'database-url' },
        { id: 'flags', status: 'unchanged' },
      ],
      omitted: 0,
    });
  });

  it('drops unchanged lines from the JSON first, and says how many', () => {
    const lines = [
      lineOf('a', { status: 'waiting', waitingFor: 'deploy' }),
      ...Array.from({ length: 500 }, (_, at) => lineOf(`same-${at}`, { status: 'unchanged' })),
    ];
    const block = blockOf(renderCheck(reportOf({ status: 'partial', lines })).text);
    expect(block.lines).toEqual([{ id: 'a', status: 'waiting', waitingFor: 'deploy' }]);
    expect(block.omitted).toBe(500);
  });

  it('stays within the limits for 10,000 lines and keeps the failed line in the JSON', () => {
    const lines = Array.from({ length: 10_000 }, (_, at) =>
      at === 9_000
        ? lineOf('broken', { status: 'failed', problem: { code: 'PROVIDER_AUTH', message: 'no' } })
        : lineOf(`line-${at}`),
    );
    const check = renderCheck(reportOf({ status: 'failed', lines }));
    const block = blockOf(check.text);
    expect(check.summary.length).toBeLessThanOrEqual(65_535);
    expect(check.text.length).toBeLessThanOrEqual(65_535);
    expect(block.lines.find((line) => line.id === 'broken')).toEqual({
      id: 'broken',
      status: 'failed',
      code: 'PROVIDER_AUTH',
    });
    expect(block.lines.length + block.omitted).toBe(10_000);
  });

  it('holds valid JSON within 8 KiB whatever text goes in', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.record({ id: hostile, waitingFor: hostile, hint: hostile })),
        hostile,
        fc.nat(3),
        (some, name, times) => {
          const lines = Array.from({ length: times * 20 }, () => some)
            .flat()
            .map(({ id, waitingFor, hint }) =>
              lineOf(id, { status: 'failed', waitingFor, problem: { code: 'INTERNAL', message: id, hint } }),
            );
          const check = renderCheck(
            reportOf({
              status: 'failed',
              environment: name,
              scope: name.repeat(50),
              lines,
              plan: { name, path: name },
            }),
          );
          const block = blockOf(check.text);
          expect(block.lines.length + block.omitted).toBe(lines.length);
          expect(check.title + check.name).not.toContain('\n');
          expect(hiddenCharactersIn(check.title + check.name)).toEqual([]);
        },
      ),
    );
  });

  it('names the action and commit while in progress', () => {
    const open = renderInProgress({
      plan: 'main',
      environment: 'preview',
      kind: 'destroy',
      run: 'abc',
      commit: example.commit,
    });
    expect(open).toEqual({
      name: 'lockkeeper / preview',
      title: 'Removing…',
      summary: 'Removing `6dcb09b`; run `abc`.',
    });
  });

  it('is neutral and lists managed resources when the plan file is missing', () => {
    const lines = [{ id: 'db', keys: ['branch:feat/x'] }];
    const check = renderStillManaged({
      plan: { name: 'main', path: 'release.plan.yaml' },
      environment: 'preview',
      scope: 'pr-42',
      commit: example.commit,
      ofPullRequest: true,
      lines,
    });
    expect(check.title).toBe('No plan file; 1 resource still managed');
    expect(check.conclusion).toBe('neutral');
    expect(check.text).toContain('- `branch:feat/x` (line `db`)');
    expect(blockOf(check.text)).toMatchObject({ format: 1, status: 'no-plan', managed: 1 });
  });
});

it.each(['я', '漢', '🚀'])('a long report written in %s fits GitHub’s limit in bytes', (letter) => {
  const problem = { code: 'PROVIDER_INVALID', message: letter.repeat(400) } as const;
  const lines = Array.from({ length: 300 }, (_, at) => lineOf(`line${at}`, { status: 'failed', problem }));
  const warnings = lines.map(({ id }) => ({ ...problem, message: `${id} ${problem.message}` }));
  const { summary, text } = renderCheck(reportOf({ status: 'failed', lines, warnings }));
  expect(Buffer.byteLength(summary)).toBeLessThanOrEqual(65_535);
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(65_535);
  expect(text).toContain('Omitted for length');
  expect(blockOf(text).status).toBe('failed');
});
