import { describe, expect, it } from 'vitest';
import { textOf } from '../../../infra/simulator/slack/block-kit.ts';
import { changeOf, lineOf, reportOf } from '../../../test/support/reports/report.ts';
import type { LineReport } from '../../model/run/report.ts';
import type { SchemaChange, SchemaDifference } from '../../model/schema/difference.ts';
import type { SchemaEvidence, SchemaForecast } from '../../model/schema/forecast.ts';
import { requestNotes } from '../dashboard/request-notes.ts';
import { renderCheck } from '../github/check.ts';
import { MAX_COMMENT_LENGTH, renderComment } from '../github/comment.ts';
import { noticeLimits, runNotice } from '../notice.ts';
import { limits } from '../slack/block-kit.ts';
import { openCard } from '../slack/card.ts';
import { endedCard } from '../slack/closed-card.ts';
import { renderTerminal } from '../terminal/terminal.ts';
import type { ShownReport } from '../text/shown-report.ts';
import { validateStoredReport } from '../text/validate-report.ts';
import { plainText } from './plain-view.ts';
import { forecastSections } from './schema-sections.ts';

const digest = '3f2a9c81e4d0'.padEnd(64, '7');
const legacy: SchemaChange = { is: 'dropped', kind: 'column', name: 'users.legacy', rows: 49_873 };
const bio: SchemaChange = { is: 'added', kind: 'column', name: 'users.bio' };
const orders: SchemaChange = { is: 'rewritten', kind: 'table', name: 'orders', rows: 20_400 };
const files = (...paths: string[]) => ({ paths, total: paths.length });
const read = (...changes: SchemaChange[]): SchemaDifference => ({ is: 'read', changes, durationMs: 1740 });

const evidenceOf = (difference: SchemaDifference, more: Partial<SchemaEvidence> = {}): SchemaEvidence => ({
  source: { is: 'rehearsal' },
  run: 'r',
  at: '2026-03-01T06:30:00.000Z',
  migrations: files('sql/2_drop.sql'),
  difference,
  ...more,
});

const migrate = (more: Partial<LineReport>, id = 'migrate'): LineReport =>
  lineOf(id, { adapter: 'command', op: 'run', changes: [changeOf('command', { as: 'run' })], ...more });

const requestOf = (...forecasts: SchemaForecast[]): ShownReport =>
  reportOf({
    status: 'awaiting',
    environment: 'production',
    scope: 'main',
    next: [],
    approvalRequest: { digest, expiresAt: '2026-03-02T09:30:00.000Z' },
    lines: forecasts.map((forecast, at) => migrate({ status: 'run', forecast }, `migrate${at || ''}`)),
  });

const receiptOf = (line: Partial<LineReport>, more: Partial<ShownReport> = {}): ShownReport =>
  reportOf({ next: [], lines: [migrate(line)], ...more });

const terminal = (report: ShownReport, listsAll = false): string =>
  renderTerminal(report, { colour: false, width: 1000, listsAll });
const card = (report: ShownReport) =>
  report.status === 'awaiting'
    ? openCard(report, { id: 'card', asked: { repository: '1', run: report.run, q: 1, digest } })
    : endedCard(report, { id: 'card' });

const channels: [string, (report: ShownReport) => string][] = [
  ['terminal', terminal],
  ['comment', (report) => renderComment(report).body.replace(/<details>.*/s, '')],
  ['check', (report) => renderCheck(report).summary],
  ['Slack', (report) => textOf(card(report).blocks)],
  ['notification', (report) => runNotice(report, undefined).rows.join('\n')],
];

describe.each(channels)('migrations in the channel %s', (_channel, render) => {
  it('shows a loss, then a rewrite, then the rest, and only then the way to decide', () => {
    const unrehearsed = { ...files('sql/3_more.sql'), why: 'the copy could not be made' };
    const text = render(requestOf({ evidence: [evidenceOf(read(legacy, orders, bio))], unrehearsed }));

    const places = [
      'drops `users.legacy`, about 50,000 rows',
      'rewrites table `orders` under an exclusive lock, about 20,000 rows',
      'Rehearsed on a copy of `production`',
      '(3 hours before this plan): `sql/2_drop.sql` took 1.7 s. It also adds `users.bio`.',
      'Not rehearsed, because the copy could not be made: `sql/3_more.sql`.',
      'Expires',
    ].map((part) => text.indexOf(part));
    expect(places).not.toContain(-1);
    expect(places).toEqual(places.toSorted((one, other) => one - other));
  });

  it('counts the rows of an earlier environment as its own, and passes on its warnings', () => {
    const source = { is: 'upstream', environment: 'staging' } as const;
    const evidence = evidenceOf(read({ ...legacy, rows: 12 }), { source, warnings: ['A file was skipped'], others: 2 });
    const text = render(requestOf({ evidence: [evidence] }));

    expect(text).toContain(
      'drops `users.legacy`, about 12 rows in `staging`. It may come from a migration that is not',
    );
    expect(text).toContain('Ran in `staging`, with its own rows');
    expect(text).toContain('Warning in `staging`: A file was skipped.');
  });

  it('shows the evidence for a line whose plan was approved on the pull request [MUT-1120]', () => {
    const request = requestOf({ evidence: [evidenceOf(read(legacy))] });
    const difference = { digest, run: 'r', pullRequest: 7, lines: [], reasons: [] };

    expect(render({ ...request, approvalRequest: { digest, expiresAt: request.startedAt, difference } })).toContain(
      'drops `users.legacy`',
    );
  });

  it('says what a run did, and which loss its approvers were not shown', () => {
    const forecast = { evidence: [evidenceOf(read(legacy))] };
    const decisions = [{ verdict: 'approve', person: 'robin', verification: 'verified', at: '2026-03-01' }] as const;
    const schema = read(legacy, { is: 'dropped', kind: 'table', name: 'audit' });
    const text = render(receiptOf({ schema, forecast }, { decisions }));

    expect(text).toMatch(
      /dropped table `audit`, row count unknown\. The approval request did not show this loss\.\n.*dropped `users.legacy`, about 50,000 rows\n/,
    );
  });

  it('keeps the losses in sight among 1,000 changes on each of five lines', () => {
    const many = Array.from({ length: 1000 }, (_, n) => ({
      ...(n < 300 ? legacy : n < 600 ? orders : bio),
      name: `${'long_'.repeat(24)}${n}`,
    }));
    const difference = { ...read(legacy, ...many), omitted: { changes: 70, losses: 7 } };
    const paths = Array.from({ length: 50 }, (_, n) => `${'folder/'.repeat(20)}${n}.sql`);
    const forecast = { evidence: [evidenceOf(difference)], unrehearsed: files(...paths) };
    const text = render({ ...requestOf(...Array(5).fill(forecast)), filesUrl: 'https://github.test/a/b/blob/c' });

    expect(text).toContain('drops `users.legacy`, about 50,000 rows (line `migrate`)');
    expect(text).toContain('Not rehearsed');
    expect(text).toContain('Expires');
  });
});

describe('a long list of losses', () => {
  const losses = Array.from({ length: 1000 }, (_, n) => ({ ...legacy, name: `${'long_'.repeat(24)}${n}` }));
  const difference = { ...read(...losses), omitted: { changes: 9, losses: 7 } };
  const request = requestOf({ evidence: [evidenceOf(difference)] }, { evidence: [evidenceOf(difference)] });

  it('fits each channel, which counts the losses that it and the cap left out', () => {
    const { body } = renderComment(request);
    const { blocks = [] } = card(request);
    const { rows } = runNotice(request, undefined);

    expect(body.length).toBeLessThan(MAX_COMMENT_LENGTH);
    expect(body).toContain(`Omitted for length: ${2000 - (body.split('- drops').length - 1)} data losses`);
    expect(blocks.length).toBeLessThan(limits.blocks);
    expect(textOf(blocks)).toContain('…and 2004 more');
    expect(rows.length).toBeLessThanOrEqual(noticeLimits.rows);
    expect(rows.at(-1)).toContain('2009 data losses');
    expect(terminal(request)).toContain('14 more losses of a table’s or a column’s data, not listed by name');
    expect(terminal(request)).toContain('took 1.7 s. 2 other changes, not listed.');
  });

  it('is repeated in the dialog of Slack’s button, also beside deleted resources', () => {
    const deleting = lineOf('old', { status: 'delete', changes: [changeOf('x'.repeat(200), { kind: 'delete' })] });
    for (const lines of [request.lines, [...request.lines, deleting]]) {
      const { blocks } = card({ ...request, lines });
      const [, text = ''] = /"confirm":\{"title":.*?\},"text":\{.*?"text":"(.*?)"/.exec(JSON.stringify(blocks)) ?? [];

      expect(text).toMatch(
        lines.includes(deleting)
          ? /^Deletes x.* Migrations lose data too/
          : /^Data loss: drops `long_.* \(and 2013 more\)/,
      );
      expect(text.length).toBeLessThanOrEqual(limits.confirmText);
    }
  });
});

describe('a hostile name', () => {
  const name = 'a` @octocat <!channel> <img src=x> [b](https://evil.test) |\u001b[2J\n# c\u202e`';
  const renamed: SchemaChange = { is: 'renamed', kind: 'table', name, from: name };
  const evidence = evidenceOf(read({ ...legacy, name }, renamed), { migrations: files(name), warnings: [name] });
  const request = {
    ...requestOf({ evidence: [evidence], unrehearsed: { ...files(name), why: name } }),
    filesUrl: 'https://github.test/a/b/blob/c',
  };

  it('is no markup, mention or link in Markdown', () => {
    const target = { installation: 'main', repository: { id: '1' } };
    for (const text of [renderComment(request).body, requestNotes(request, target as never)])
      expect(text.replace(/`[^`]*`/g, '')).not.toMatch(/@octocat|<img|<!channel|\]\(https:\/\/evil|\n# c|\u202e/);
  });

  it('is no mention or link in Slack', () => {
    const texts = card(request).blocks?.filter(({ type }) => type === 'section');

    expect(JSON.stringify(texts)).not.toMatch(/<img|<!channel|\u202e/);
  });

  it('moves no cursor and starts no row in a terminal', () => {
    expect(terminal(request)).not.toContain('\u001b');
    expect(terminal(request)).not.toMatch(/\n# c|\u202e/);
  });
});

describe('a migration that was not rehearsed', () => {
  const filesUrl = 'https://github.test/a/b/blob/6dcb09b';
  const request = { ...requestOf({ evidence: [], unrehearsed: files('sql/2 (new)#.sql') }), filesUrl };

  it('is one calm row with a link, for a team that has no rehearsal', () => {
    const { body } = renderComment(request);

    expect(body).toContain(`\nNot rehearsed: [\`sql/2 (new)#.sql\`](${filesUrl}/sql/2%20%28new%29%23.sql).\n`);
    expect(body).not.toContain('⚠️');
    expect(JSON.stringify(card(request))).toContain(`<${filesUrl}/sql/2%20(new)%23.sql|sql/2 (new)#.sql>`);
  });

  it.each([
    [{ ...files('a.sql'), comesLater: true }, 'Not rehearsed yet: `a.sql`. The release finds out what it does before'],
    [{ ...files(), why: 'they cannot be listed' }, 'Not rehearsed, because they cannot be listed.'],
    [{ paths: ['a.sql'], total: 31 }, 'Not rehearsed: `a.sql` and 30 more.'],
  ] as const)('is worded for a plan: %j', (unrehearsed, text) => {
    expect(terminal({ ...requestOf({ evidence: [], unrehearsed }), kind: 'plan', status: 'complete' })).toContain(text);
  });

  it('makes no loss a surprise', () => {
    const forecast = { evidence: [], unrehearsed: files('a.sql') };

    expect(terminal(receiptOf({ schema: read(legacy), forecast }))).not.toContain('did not show');
  });
});

it('tells the age from now to a reader who has a clock', () => {
  const request = { ...requestOf({ evidence: [evidenceOf(read())] }), now: Date.parse('2026-03-03T07:00:00Z') };

  expect(JSON.stringify(forecastSections(request, plainText))).toContain(
    '2026-03-01 06:30 UTC (2 days ago): `sql/2_drop.sql` took 1.7 s. No schema change. Deleted or updated rows do not show.',
  );
});

describe('a receipt', () => {
  it.each<[Partial<LineReport>, string]>([
    [{ schema: read() }, 'Line `migrate` took 1.7 s. No schema change. Deleted or updated rows do not show.'],
    [{ status: 'failed', schema: read(bio) }, 'Line `migrate` failed after 1.7 s. It added `users.bio`.'],
    [
      { schema: { is: 'unread', why: 'the server refused' } },
      'schema changes are unknown, because the server refused.',
    ],
  ])('words %j', (line, text) => {
    expect(terminal(receiptOf(line))).toContain(text);
  });

  it('shows no change to a database that the run deleted again', () => {
    const text = terminal(receiptOf({ status: 'failed', schema: read(legacy), databaseDeleted: true }));

    expect(text).toContain('ran on a database that was deleted again');
    expect(text).not.toContain('users.legacy');
  });

  it('lists every change, and what was expected, when asked for all', () => {
    const added = Array.from({ length: 9 }, (_, n) => ({ ...bio, name: `users.c${n}` }));
    const receipt = receiptOf({ schema: read(...added), forecast: { evidence: [evidenceOf(read(legacy))] } });

    expect(terminal(receipt)).toContain('added `users.c5`; 3 other changes, not listed.');
    expect(terminal(receipt, true)).toMatch(/added `users.c8`\n\nThe plan expected:\n {2}- drops `users.legacy`/);
  });

  it('is refused if a change is damaged', () => {
    const damaged = receiptOf({ schema: read({ ...bio, is: 'retyped' } as SchemaChange) });

    expect(() => validateStoredReport(damaged, 'The receipt')).toThrow('corrupt at lines.0.schema');
  });
});

it('names a command’s files in the terminal, without their hashes', () => {
  const hash = (path: string) => ({ path, before: { state: 'absent' }, after: { state: 'literal', value: 'abc1234' } });
  const fields = [hash('file sql/2_drop.sql'), hash('all files')] as never;
  const text = terminal(receiptOf({ changes: [changeOf('command', { as: 'run', fields })] }));

  expect(text).toContain('new file sql/2_drop.sql\n');
  expect(text).not.toContain('abc1234');
});
