import { describe, expect, it } from 'vitest';
import { changeOf, lineOf, reportOf } from '../../../test/support/reports/report.ts';
import type { ShownChange } from '../../model/op/resource.ts';
import type { RunReport } from '../../model/run/report.ts';
import { renderCheck } from '../github/check.ts';
import { renderComment } from '../github/comment.ts';
import { openCard } from '../slack/card.ts';
import { endedCard } from '../slack/closed-card.ts';
import { renderTerminal } from '../terminal/terminal.ts';

const field = (path: string) => ({ path, before: { state: 'unshown' }, after: { state: 'unshown' } }) as const;
const many = (length: number, change: (at: number) => Partial<ShownChange>): ShownChange[] =>
  Array.from({ length }, (_, at) => changeOf(`aws_route53_record.a["host${at}.example"]`, change(at)));
const tagged = (length: number) => many(length, () => ({ kind: 'update', fields: [field('tags.owner')] }));
const database = changeOf('module.z["a.b"].aws_db_instance.main', { kind: 'delete' });
const cache = changeOf('aws_elasticache_cluster.main', { replaces: true });

const awaiting = (...stacks: ShownChange[][]): RunReport =>
  reportOf({
    status: 'awaiting',
    approvalRequest: { digest: 'a'.repeat(64), expiresAt: '2026-01-01T00:00:00Z' },
    lines: stacks.map((changes, at) =>
      lineOf(`s${at}`, { adapter: 'terraform', op: 'root', status: 'update', changes }),
    ),
  });

const asked = { repository: '1', run: 'r', q: 1, digest: 'a'.repeat(64) };

describe.each<[string, (report: RunReport) => string, number]>([
  ['the terminal', (report) => renderTerminal(report, { colour: false, width: 200 }), 60_000],
  ['a comment', (report) => renderComment(report).body, 60_000],
  ['a check', (report) => Object.values(renderCheck(report)).join('\n'), 60_000],
  ['an open card', (report) => JSON.stringify(openCard(report, { id: 'a', asked })), 12_000],
  ['an ended card', (report) => JSON.stringify(endedCard(report, { id: 'a' })), 12_000],
])('%s', (name, render, limit) => {
  function expectSummary(report: RunReport, ...parts: string[]): void {
    const text = render(report);
    expect(text.length).toBeLessThan(limit);
    expect(text).not.toContain('Omitted for length');
    const hint = name.endsWith('card') ? [] : ['lockkeeper run receipt'];
    for (const part of [...parts, ...hint, 'aws_db_instance.main', 'aws_elasticache_cluster.main'])
      expect(text).toContain(part);
  }

  it('shows 20,000 equal updates as one entry, and names a deletion and a replacement among them', () => {
    expectSummary(awaiting([...tagged(20_000), database, cache]), '20000 resources, such as');
  });

  it('names a deletion in the last of several stacks whose updates all differ', () => {
    const distinct = many(1000, (at) => ({ kind: 'update', fields: [field(`rule${at}`)] }));
    expectSummary(awaiting(distinct, distinct, [...distinct, database, cache]));
  });

  it('names the one database among many deleted records', () => {
    expectSummary(awaiting([...many(1000, () => ({ kind: 'delete' })), database, cache]), '1000 resources, such as');
  });
});

it('counts resources, not entries', () => {
  const report = awaiting([...many(1000, () => ({ kind: 'delete' })), database]);
  expect(renderCheck(report).summary).toContain('Deletes 1001 resources');
  expect(JSON.stringify(openCard(report, { id: 'a', asked }))).toContain('Delete 1001 resources?');
});

it('groups nothing in a short list, or when everything is asked for', () => {
  const screen = { colour: false, width: 200 };
  expect(renderTerminal(awaiting(tagged(25)), screen)).not.toMatch(/such as|summarized/);
  expect(renderTerminal(awaiting(tagged(500)), { ...screen, listsAll: true }).match(/tags\.owner/g)).toHaveLength(500);
});

it('deleted Pulumi resources are grouped by type', () => {
  const urn = (type: string, name: string) => changeOf(`urn:pulumi:prod::shop::${type}::${name}`, { kind: 'delete' });
  const records = Array.from({ length: 100 }, (_, at) => urn('aws:route53/record:Record', `host.${at}`));
  const text = renderTerminal(awaiting([...records, urn('aws:rds/instance:Instance', 'db')]), {
    colour: false,
    width: 200,
  });
  expect(text).toMatch(/Instance::db\n {4}- 100 resources, such as/);
});
