import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hiddenCharactersIn, hostile } from '../../../../test/support/reports/hostile.ts';
import { changeOf, lineOf, reportOf } from '../../../../test/support/reports/report.ts';
import type { PlanStale, ReportedDecision, RunReport } from '../../../model/run/report.ts';
import { renderCheck } from '../../github/check.ts';
import { renderComment } from '../../github/comment.ts';
import { MAX_STATUS_BLOCK_BYTES, statusJson } from '../../github/status-block.ts';
import { renderTerminal } from '../../terminal/terminal.ts';
import { approversText, decisionText, stopText } from './approval-text.ts';

const digest = '3f2a9c81e4d0b6a7'.repeat(4);
const next = '9e1d5b7c0a24f368'.repeat(4);
const question = { digest, expiresAt: '2026-03-02T09:30:00.000Z' };
const stop: PlanStale = { round: 1, step: 'guard', cause: 'state', approved: digest, replanned: next, differs: true };
const approval: ReportedDecision = {
  verdict: 'approve',
  person: 'kim',
  verification: 'unverified, self',
  at: '2026-03-01T10:00:00.000Z',
};
const creates = lineOf('db', { status: 'create', changes: [changeOf('branch:main', { fields: [] })] });
const asks = (changes: Partial<RunReport> = {}): RunReport =>
  reportOf({ status: 'awaiting', approvalRequest: question, lines: [creates], ...changes });

const terminal = (report: RunReport, width = 80) => renderTerminal(report, { colour: false, width });

describe('approval wording', () => {
  it.each<[Partial<PlanStale>, string]>([
    [{}, 'The ledger changed after plan 3f2a9c81e4d0 was approved. Planned again as 9e1d5b7c0a24: the actions differ.'],
    [
      { differs: false },
      'The ledger changed after plan 3f2a9c81e4d0 was approved. Planned again as 9e1d5b7c0a24: the same changes, based on the new state.',
    ],
    [
      { cause: 'state', step: 'db' },
      'The state or saved plan of line db changed after plan 3f2a9c81e4d0 was approved. Planned again as 9e1d5b7c0a24: the actions differ.',
    ],
    [
      { cause: 'drift', step: 'db' },
      'The resources of line db changed after plan 3f2a9c81e4d0 was approved. Planned again as 9e1d5b7c0a24: the actions differ.',
    ],
    [
      {
        different: [
          { line: 'vars', resource: 'PAYMENT', what: 'new' },
          { line: 'db', resource: 'y', what: 'changed' },
          { line: 'db', resource: 'x', what: 'gone' },
        ],
      },
      'The ledger changed after plan 3f2a9c81e4d0 was approved. Planned again as 9e1d5b7c0a24: the actions differ: PAYMENT of line vars is new; y of line db needs a different action; x of line db no longer needs a change.',
    ],
    [
      { differs: false, changedValues: [{ address: '["vercel",[],"env:HOST"]', paths: ['value'] }] },
      'The ledger changed after plan 3f2a9c81e4d0 was approved. Planned again as 9e1d5b7c0a24: the same actions, with different values: env:HOST, value.',
    ],
    [
      { replanned: null, differs: null },
      'The ledger changed after plan 3f2a9c81e4d0 was approved. No new plan was created.',
    ],
  ])('describes the stop %j', (changes, text) => {
    expect(stopText({ ...stop, ...changes }, stop.round)).toBe(text);
  });

  it('describes a stop whose new plan was refused', () => {
    expect(stopText({ ...stop, replanned: null, differs: null }, stop.round + 1)).toMatch(
      /The new plan cannot be applied\.$/,
    );
  });

  it('a decision names the user, verification, plan and time', () => {
    expect(decisionText(approval, question)).toBe(
      'kim (unverified, self) approved plan 3f2a9c81e4d0 at 2026-03-01 10:00 UTC',
    );
    expect(decisionText({ ...approval, verdict: 'reject', verification: 'verified' }, undefined)).toBe(
      'kim rejected the plan at 2026-03-01 10:00 UTC',
    );
  });

  it('approvers default to repository maintainers', () => {
    expect(approversText(question)).toMatch(/^repository maintainers and admins, except the commit author/);
    expect(approversText({ ...question, approvers: ['kim', 'lou'] })).toMatch(/^kim, lou, except the commit author/);
    expect(approversText({ ...question, approvers: [] })).toBe('none configured in lockkeeper.yaml');
  });
});

describe('a plan awaiting approval', () => {
  it('shows its digest, expiry and unwrapped commands in the terminal', () => {
    expect(terminal(asks(), 40)).toContain('  Expires   2026-03-02 09:30 UTC.');
    expect(terminal(asks(), 40)).toContain(`
  Plan      3f2a9c81e4d0
  Digest    ${digest}
  Approve   lockkeeper approve 3f2a9c81e4d0
  Reject    lockkeeper reject 3f2a9c81e4d0

Waiting for approval: 1 to create. 0 resources managed;`);
  });

  it.each(['comment', 'check'] as const)(
    'shows its digest, expiry, approvers and the way to decide in the %s',
    (channel) => {
      const text = channel === 'comment' ? renderComment(asks()).body : renderCheck(asks()).summary;
      for (const part of [
        digest,
        '`3f2a9c81e4d0`',
        '2026-03-02 09:30 UTC',
        'maintainers and admins',
        ...(channel === 'comment'
          ? ['`/lockkeeper approve 3f2a9c81e4d0`', '`/lockkeeper reject 3f2a9c81e4d0`']
          : ['press Approve or Reject']),
      ])
        expect(text).toContain(part);
    },
  );

  it.each([
    ['destroy', {}, '**Approval required to destroy these resources.**', 'Destroy waiting for approval: 2 to delete'],
    ['prune', {}, '**Approval required to prune these resources.**', 'Prune waiting for approval: 2 to delete'],
    [
      'prune',
      { undoes: 'cff5f27b9268a0' },
      '**Approval required to undo what run `cff5f27b9268` created.**',
      'Undo waiting for approval: 2 to delete',
    ],
  ] as const)('for a %s names the kind and lists deletions first', (kind, more, asks_, title) => {
    const gone = (key: string, label: string) => changeOf(key, { kind: 'delete', label });
    const lines = [
      lineOf('invite', { status: 'unchanged' }),
      lineOf('vars', {
        status: 'delete',
        changes: [gone('env:production:*:A', 'Vercel variable A'), gone('env:production:*:B', 'Vercel variable B')],
      }),
    ];
    const report = asks({ kind, lines, ...more });
    for (const [text, deletions] of [
      [renderComment(report).body, '🗑️ **delete** `Vercel variable A`  \n🗑️ **delete** `Vercel variable B`  \n'],
      [renderCheck(report).summary, '🗑️ **Deletes 2 resources**\n\n- `Vercel variable A`\n- `Vercel variable B`\n'],
    ] as const) {
      expect(text).toContain(asks_);
      expect(text).toContain(deletions);
      expect(text.indexOf('Vercel variable B')).toBeLessThan(text.indexOf(digest.slice(0, 12)));
      expect(text).not.toMatch(/<summary><code>|env:production/);
    }
    expect(renderCheck(report).title).toBe(title);
    expect(renderCheck({ ...report, status: 'rejected' }).title).toBe(
      `${title.split(' ')[0]} rejected, no changes made`,
    );
  });

  it('lists orphans and adds the installation name to commands', () => {
    const drift = [
      {
        kind: 'orphan',
        adapter: 'clerk',
        op: 'redirect_allow',
        resource: { key: 'redirect:x', label: 'Clerk redirect x' },
        message: '',
      },
    ] as const;
    const { body } = renderComment({
      ...asks({ drift, approvalRequest: { ...question, channels: ['aws'] } }),
      installation: 'releases',
    });
    expect(body).toContain('**No longer in the plan, kept until pruned**\n\n- `Clerk redirect x`');
    expect(body).toContain(`\`lockkeeper approve ${digest.slice(0, 12)} --installation releases\``);
  });

  it('keeps every command and adoption in sight in the comment, and counts the changes that it folds', () => {
    const command = (at: number) =>
      lineOf(`c${at}`, { adapter: 'command', status: 'run', changes: [changeOf(`command ./c${at}`, { as: 'run' })] });
    const changes = [changeOf('a'), changeOf('b'), changeOf('zone', { kind: 'update', adopts: true })];
    const lines = [
      lineOf('vars', { status: 'create', changes }),
      ...Array.from({ length: 12 }, (_, at) => command(at)),
    ];
    const [inSight] = renderComment(asks({ lines })).body.split('<details>');
    for (const part of ['`command ./c11`', 'adopt `zone`', '…and 2 more, under Details'])
      expect(inSight).toContain(part);
  });

  it('keeps the approval section in a truncated comment', () => {
    const many = Array.from({ length: 3_000 }, (_, at) =>
      lineOf(`line-${at}`, { status: 'create', changes: [changeOf(`key-${at}`)] }),
    );
    const { body } = renderComment(asks({ lines: many }));
    expect(body.length).toBeLessThan(60_001);
    expect(body).toContain(digest);
  });

  it('appears in the status block', () => {
    expect(JSON.parse(statusJson(asks({ stops: [stop] })))).toMatchObject({
      status: 'awaiting',
      question,
      stale: { cause: 'state', replanned: next },
    });
  });

  it('lists earlier stops in every channel', () => {
    const report = asks({ stops: [stop, { ...stop, round: 2, step: 'db', cause: 'drift' }] });
    for (const text of [terminal(report, 400), renderComment(report).body, renderCheck(report).summary]) {
      expect(text).toContain('The ledger changed after plan 3f2a9c81e4d0 was approved.');
      expect(text).toContain('The resources of line db changed');
    }
  });
});

describe('a run with decisions', () => {
  it.each(['complete', 'rejected', 'failed'] as const)('lists them in every channel when %s', (status) => {
    const report = reportOf({ status, approvalRequest: question, decisions: [approval], lines: [lineOf('db')] });
    for (const text of [terminal(report, 400), renderComment(report).body, renderCheck(report).summary]) {
      expect(text).toContain('kim (unverified, self) approved plan 3f2a9c81e4d0');
      expect(text).not.toContain('lockkeeper approve');
    }
    expect(JSON.parse(statusJson(report))).toMatchObject({
      decisions: [{ verdict: 'approve', person: 'kim', standing: 'unverified, self' }],
    });
  });
});

describe('an error shared by a run and a line', () => {
  const problem = { code: 'SECRET_UNRESOLVED', message: 'the variable DSN is not set' } as const;
  const report = reportOf({ status: 'failed', problem, lines: [lineOf('db', { status: 'failed', problem })] });

  it.each([
    ['terminal', (one: RunReport) => terminal(one, 400)],
    ['comment', (one: RunReport) => renderComment(one).body],
    ['check', (one: RunReport) => renderCheck(one).summary],
  ])('appears once in the %s', (_, render) => {
    expect(render(report).split(problem.message)).toHaveLength(2);
    expect(render({ ...report, lines: [] }).split(problem.message)).toHaveLength(2);
  });
});

it('escapes untrusted names in approval requests, stops and decisions', async () => {
  await fc.assert(
    fc.property(hostile, (text) => {
      const report = asks({
        approvalRequest: { ...question, approvers: [text] },
        stops: [{ ...stop, step: text, cause: 'drift' }],
        decisions: [{ ...approval, person: text }],
      });
      const shown = terminal(report, 1_000_000);
      expect(hiddenCharactersIn(shown)).toEqual([]);
      expect(shown.split('\n')).toHaveLength(
        terminal(asks({ stops: [stop], decisions: [approval] }), 1_000_000).split('\n').length,
      );
      for (const markdown of [renderComment(report).body, renderCheck(report).summary])
        expect(markdown).not.toMatch(/<img|<\/details>(?!\n)|@acme|!\[/);
      expect(statusJson(report).length).toBeLessThanOrEqual(MAX_STATUS_BLOCK_BYTES);
    }),
  );
});
