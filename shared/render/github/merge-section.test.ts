import { describe, expect, it } from 'vitest';
import { changeOf, lineOf, reportOf } from '../../../test/support/reports/report.ts';
import { anyReader } from '../../advice/reader.ts';
import type { ShownChange, ShownField } from '../../model/op/resource.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import { decisionTexts } from '../text/approval/approval-text.ts';
import { publicReport } from '../text/public-report.ts';
import { renderComment } from './comment.ts';
import { byUrgency, mergeOverview } from './merge-overview.ts';
import { renderMergeNotice, renderMergeSection } from './merge-section.ts';

const hidden = (path: string): ShownField => ({ path, before: { state: 'unshown' }, after: { state: 'unshown' } });
const update = (label: string, ...paths: string[]): ShownChange =>
  changeOf(label, { kind: 'update', fields: paths.map(hidden) });
const root = (id: string, changes: ShownChange[], more: Partial<LineReport> = {}): LineReport =>
  lineOf(id, { adapter: 'terraform', op: 'root', status: 'update', changes, ...more });
const previewOf = (lines: LineReport[], more: Partial<RunReport> = {}): RunReport =>
  reportOf({ kind: 'plan', environment: 'production', scope: 'main', lines, ...more });
const textOf = (report: RunReport, longest = 60_000): string => renderMergeSection(report, longest).text;

const changed = root('network', [update('aws_vpc.main', 'tags.owner')]);
const deferred = lineOf('token', { status: 'pending', notes: { 'planned after merge': 'it uses a secret' } });
const broken = root('app', [], {
  status: 'error',
  problem: {
    code: 'TOOL_FAILED',
    message: 'terraform plan failed. Configuration error at app/main.tf:3 in aws_instance.web.',
    details: { cause: 'plan-failed' },
  },
});
const request = { digest: 'a'.repeat(64), expiresAt: '2026-03-02T00:00:00Z' };

it.each<[string, RunReport]>([
  ['🔎 No changes', previewOf([root('network', [], { status: 'unchanged' })])],
  ['🔎 1 to update', previewOf([changed])],
  ['🗑️ 1 to replace', previewOf([root('db', [changeOf('aws_db_instance.main', { replaces: true })])])],
  ['⚠️ Partly planned: 1 to update, 1 line pending', previewOf([changed, deferred])],
  ['⚠️ Not planned: 1 line pending', previewOf([deferred])],
  ['⚠️ Partly planned: 1 to update', previewOf([changed], { warnings: [{ code: 'SECRET_STAND_IN', message: 'x' }] })],
  ['⚠️ No merge result to plan', previewOf([], { status: 'stale' })],
  ['❌ Plan failed at app (TOOL_FAILED)', previewOf([changed, broken], { status: 'failed' })],
  ['⛔ Rejected: 1 to update', previewOf([changed], { review: { pullRequest: 1, rejectedBy: ['robin'] } })],
])('has the headline %s', (headline, report) => {
  const [glyph, ...title] = headline.split(' ');
  expect(textOf(report).split('\n')[0]).toBe(
    `### ${glyph} Lockkeeper, \`production\` after merge: ${title.join(' ')}.`,
  );
});

it('keeps the code spans of a refusal', () => {
  const refusals = ['Line a is planned only after the merge: it calls `example.test`.'];
  expect(textOf(previewOf([changed], { review: { refusals } }))).toContain(refusals[0]);
});

it('says once in CI how to read the complete diff', () => {
  const reader = { mode: 'postgres', channel: 'job', hasReviewRole: true, environment: 'production' } as const;
  const report = previewOf([changed, root('app', [update('aws_instance.web', 'ami')])]);
  expect(renderMergeSection({ ...report, reader }, 60_000).text.match(/To read the complete diff.*/g)).toEqual([
    'To read the complete diff, run `lockkeeper plan --env production` on this branch, in a clone that has the review role’s secret.',
  ]);
});

it('lists a decision once, however many stages it covered', () => {
  const from = { run: 'preview', digest: 'c'.repeat(64), pullRequest: 3 };
  const at = '2026-03-01T00:00:00Z';
  const decisions = [{ verdict: 'approve', person: 'robin', verification: 'verified', at, from }] as const;
  const stop = { step: 'db', cause: 'state', waited: true, replanned: 'b'.repeat(64), differs: true } as const;
  const stops = [1, 2].map((round) => ({ ...stop, round, approved: String(round).repeat(64), decisions }));
  expect(decisionTexts({ stops, decisions, approvalRequest: request })).toEqual([
    expect.stringContaining('robin approved plan cccccccccccc on pull request #3'),
  ]);
});

it('names every changed attribute, with deletions first, then the way to approve and the commit', () => {
  const paths = Array.from({ length: 12 }, (_, at) => `tags.t${at}`);
  const lines = [
    root('network', [update('aws_vpc.main', ...paths)]),
    root('db', [changeOf('aws_db_instance.old', { kind: 'delete' })]),
    deferred,
  ];
  const text = textOf(previewOf(lines, { approvalRequest: request, review: { pullRequest: 1 } }));
  const parts = [
    '**delete** `aws_db_instance.old` (line `db`)',
    '`token`: planned after the merge, because it uses a secret.',
    '**Line `network`:** update 1',
    ...paths.map((path) => `\`${path}\``),
    '/lockkeeper approve aaaaaaaaaaaa',
    'Commit `6dcb09b`',
  ];
  const places = parts.map((part) => text.indexOf(part));
  expect(places).not.toContain(-1);
  expect(places).toEqual(places.toSorted((one, other) => one - other));
});

it('says once which outputs a dependant assumed or does not know', () => {
  const upstream = { changed: ['network'] };
  const lines = [
    changed,
    root('dns', [update('aws_route53_zone.main', 'comment')], { upstream }),
    root('app', [], { status: 'pending', waitingOn: 'network', upstream: { ...upstream, unknown: ['network.id'] } }),
  ];
  const text = textOf(previewOf(lines, { incomplete: ['app'] }));
  expect(text).toContain('⚠️ Lockkeeper, `production` after merge: Partly planned');
  expect(text).toContain('Line dns is planned with the outputs that `network` will have.');
  expect(text).toContain('It uses `network.id`, which is not known until then.');
  expect(text).not.toContain('waits for line');
});

describe('60 roots with thousands of changes', () => {
  const roots = Array.from({ length: 60 }, (_, n) =>
    root(`root-${n}`, [
      ...Array.from({ length: 60 }, (_, at) => update(`aws_instance.web${at}`, `tags.t${at}`)),
      ...Array.from({ length: 20 }, (_, at) => changeOf(`aws_route53_record.r${at}`, { kind: 'delete' })),
    ]),
  );
  const database = root('zz', [changeOf('aws_db_instance.main', { kind: 'delete' })]);
  const report = previewOf([...roots, database, broken], { status: 'failed' });

  it.each([60_000, 12_000, 1_900])('keep the failure and the rarest deletion in %i characters', (longest) => {
    const text = textOf(report, longest);
    expect(text.length).toBeLessThanOrEqual(longest);
    for (const part of ['app/main.tf:3', 'Destroys 1201 resources', 'aws_db_instance.main', 'Omitted for length'])
      expect(text).toContain(part);
  });

  it('count the changes of every root', () => {
    expect(textOf(report, 48_000).match(/^\| `root-\d+` \| \*\*delete 20\*\*, update 60 \|$/gm)).toHaveLength(60);
  });
});

it('never repeats what a provider said [SEC-7100]', () => {
  const said = { code: 'PROVIDER_INVALID', message: 'Refused: canary-value.', details: { status: 422 } } as const;
  const crash = { code: 'INTERNAL', message: 'Cannot parse canary-value' } as const;
  const report = previewOf([lineOf('flag', { status: 'error', problem: said })], {
    status: 'failed',
    problem: { ...crash, details: { problems: [crash, said] } },
    warnings: [said],
  });
  expect(textOf(report)).toContain('**PROVIDER_INVALID**: The provider rejected the request as invalid (HTTP 422).');
  const notice = renderMergeNotice(target, { is: 'failed', problems: [said], reader: anyReader });
  expect(JSON.stringify([textOf(report), notice, publicReport(report)])).not.toContain('canary');
});

const target = { plan: 'main', environment: 'staging', commit: 'b'.repeat(40) };

it('leads several environments with the most urgent one', () => {
  const planned = renderMergeSection(previewOf([changed], { environment: 'eu' }), 4000);
  const failed = renderMergeSection(previewOf([broken], { status: 'failed' }), 4000);
  const waiting = renderMergeNotice(target, { is: 'planning' });
  expect([planned, waiting, failed].sort(byUrgency)).toEqual([failed, waiting, planned]);
  expect(mergeOverview([planned, waiting, failed])).toMatch(
    /^### ❌ Lockkeeper, after merge: 3 plans, 1 failed, 1 not planned yet\.\n/,
  );
  expect(mergeOverview([planned, waiting])).toMatch(/^### ⏳/);
  expect(mergeOverview([planned])).toBe('');
});

it('does not count a root’s outputs as resources', () => {
  const created = (length: number, prefix: string) => Array.from({ length }, (_, at) => changeOf(`${prefix}${at}`));
  const report = previewOf([root('vpc', [...created(13, 'aws_subnet.s'), ...created(64, 'output.o')])]);
  const [section, comment] = [textOf(report), renderComment(report).body];
  expect(section).toContain('after merge: 13 to create.');
  expect(comment).toContain('13 resources and 64 outputs</summary>');
  for (const text of [section, comment]) {
    expect(text).toContain('`13 resources, such as aws_subnet.s0`');
    expect(text).toContain('`output.o0 and 63 more outputs`');
  }
});
