import * as fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import { textOf, validateBlocks } from '../../../infra/simulator/slack/block-kit.ts';
import { buttonsOf } from '../../../infra/simulator/slack/press.ts';
import { hostile } from '../../../test/support/reports/hostile.ts';
import { changeOf, lineOf, reportOf } from '../../../test/support/reports/report.ts';
import type { PlanStale, RunReport } from '../../model/run/report.ts';
import type { ChatMessage } from '../../ports/chat.ts';
import { openCard } from './card.ts';
import { approvedCard, duplicateCard, endedCard } from './closed-card.ts';
import { link } from './mrkdwn.ts';
import { decisionRecordedText, refusalText, reminder, stalePlanReply } from './replies.ts';

const digest = '3f2a9c81e4d0'.padEnd(64, '7');
const asked = { repository: '1296269', run: '5d41402abc4b2a76b9719d911017c592', q: 1, digest };
const facts = {
  id: `lockkeeper:${asked.run}:card`,
  asker: 'mona',
  checkUrl: 'https://github.com/acme/storefront/runs/77',
};
const expiresAt = '2026-03-02T09:30:00.000Z';
const approvalRequest = { digest, expiresAt, approvers: ['robin', 'alex'] };
const literal = (value: string) => ({ state: 'literal', value }) as const;

const plan = (changes: Partial<RunReport> = {}): RunReport =>
  reportOf({ status: 'awaiting', environment: 'production', approvalRequest, ...changes });

const mixed = plan({
  lines: [
    lineOf('site', {
      status: 'update',
      changes: [
        changeOf('NAME', {
          kind: 'update',
          fields: [{ path: 'value', before: literal('old'), after: literal('new') }],
        }),
      ],
    }),
    lineOf('db', { status: 'update', changes: [changeOf('branch:main', { kind: 'create', replaces: true })] }),
    lineOf('flags', { status: 'unchanged', changes: [changeOf('FLAG', { kind: 'unchanged' })] }),
    lineOf('key', {
      status: 'create',
      changes: [
        changeOf('STRIPE', {
          fields: [{ path: 'value', before: { state: 'absent' }, after: { state: 'secret', ref: 'env://STRIPE' } }],
        }),
      ],
    }),
  ],
});

const open = (report: RunReport, more: object = {}): ChatMessage => openCard(report, { ...facts, asked, ...more });
const rows = (message: ChatMessage): string => textOf(message.blocks);

describe('an open approval card', () => {
  it.each(['FIELD_LEFT', 'FIELD_NOT_KEPT', 'RESOURCE_NOT_READY'] as const)('shows five %s warnings', (code) => {
    const warnings = Array.from({ length: 12 }, (_, at) => ({ code, message: `<!here> client ${at}` }));
    const text = rows(open({ ...mixed, warnings }));
    expect(text.match(/client \d/g)).toHaveLength(5);
    expect(text).toContain('…and 7 more.');
    expect(text).not.toContain('<!here>');
  });

  it('shows the setup command of a stack', () => {
    const lines = [lineOf('web', { status: 'create', notes: { setup: 'npx cdktf synth' } })];
    expect(rows(open(plan({ lines })))).toContain('Line `web`, setup: `npx cdktf synth`');
  });

  it('shows the environment, requester, destructive changes, the way to decide and other changes in order', () => {
    expect(rows(open(mixed, { mention: 'S0RELEASERS' }))).toBe(
      [
        '⏳ *Approval required in production* <!subteam^S0RELEASERS>',
        'acme/storefront, pull request #42, commit `6dcb09b`, requested by mona',
        '♻️ *delete and create* `branch:main` (-/+)',
        '*<https://github.com/acme/storefront/runs/77|Review the plan>* · Approvers: robin, alex, except the commit author and the user who started the run · Expires: <!date^1772443800^{date_short_pretty} {time}|2026-03-02 09:30 UTC>',
        'Approve',
        'Delete 1 resource?',
        'Deletes and recreates without data: branch:main. This cannot be undone.',
        'Approve',
        'Cancel',
        'Reject',
        '✏️ update `NAME` · `value`: `old` → `new`',
        '➕ create `STRIPE` · `value`: _(secret)_',
      ].join('\n'),
    );
  });

  it('shows a limited number of values that changed since the previous plan', () => {
    const moved = (n: number) => ({
      line: 'site',
      label: `NAME ${n}`,
      path: 'value',
      before: literal('old'),
      after: literal('new'),
    });
    const since = (n: number) =>
      plan({
        approvalRequest: {
          ...approvalRequest,
          earlier: { digest: 'e'.repeat(64), literals: Array.from({ length: n }, (_, at) => moved(at)) },
        },
      });
    expect(rows(open(since(1)))).toContain(
      '*Changed since plan `eeeeeeeeeeee`*\n• site, NAME 0, value: "old", now "new"',
    );
    expect(rows(open(since(1)))).not.toContain('more.');
    expect(rows(open(since(20)))).toContain('…and 15 more.');
    expect(validateBlocks(open(since(20)).blocks)).toEqual([]);
    expect(rows(open(mixed))).not.toContain('Changed since');
  });

  it('binds its buttons to the digest, run and request number', () => {
    const buttons = buttonsOf(open(mixed).blocks ?? []);
    expect(buttons.map((button) => JSON.parse(String(button['value'])))).toEqual([asked, asked]);
    expect(buttons.map((button) => button['action_id'])).toEqual(['lockkeeper-approve', 'lockkeeper-reject']);
  });

  it('requires confirmation only for destructive changes', () => {
    const confirms = (report: RunReport) =>
      buttonsOf(open(report).blocks ?? []).map((button) => button['confirm'] !== undefined);
    expect(confirms(mixed)).toEqual([true, false]);
    expect(confirms({ ...mixed, lines: mixed.lines.filter(({ id }) => id !== 'db') })).toEqual([false, false]);
  });

  it('lists every resource of a removal as deleted', () => {
    const removal = plan({
      kind: 'destroy',
      lines: [lineOf('db', { status: 'delete', changes: [{ ...changeOf('branch:main'), kind: 'delete' }] })],
    });
    expect(rows(open(removal))).toMatch(
      /^🗑️ \*Approval required to destroy in production\*\n[\s\S]*\n🗑️ \*delete\* `branch:main`\n[\s\S]*Deletes branch:main\. This cannot be undone/,
    );
  });

  it('shows the destructive changes and ten others, and counts the rest', () => {
    const many = Array.from({ length: 30 }, (_, at) =>
      lineOf(`line-${at}`, {
        status: 'create',
        changes: [changeOf(`key-${at}`, { ...(at === 29 ? { replaces: true } : {}) })],
      }),
    );
    const text = rows(open(plan({ lines: many })));
    expect(new Set(text.match(/ `key-\d+`/g)).size).toBe(11);
    expect(text.indexOf('key-29')).toBeLessThan(text.indexOf('key-0'));
    expect(text).toContain('\n*delete and create 1*, create 29\n');
    expect(text).toContain('…and 19 more. See the plan.');
  });

  it('shows a command and its files, however many other changes there are', () => {
    const [kept, absent] = [{ state: 'kept' }, { state: 'absent' }] as const;
    const fields = [
      { path: 'run', before: { state: 'unshown' } as const, after: literal('./migrate --with a-long-flag') },
      { path: 'setup', before: kept, after: literal('npm ci') },
      { path: 'env.MODE', before: kept, after: literal('fast') },
      { path: 'file 3.sql', before: absent, after: literal('4f30661') },
      { path: 'file 2.sql', before: literal('1111111'), after: literal('2222222') },
      { path: 'file 1.sql', before: literal('3333333'), after: absent },
      { path: 'all files', before: literal('4444444'), after: literal('5555555') },
    ];
    const command = changeOf('command ./migrate…', { as: 'run', fields });
    const others = Array.from({ length: 30 }, (_, at) => changeOf(`key-${at}`));
    const lines = [
      lineOf('vars', { status: 'create', changes: others }),
      lineOf('migrate', { adapter: 'command', status: 'run', changes: [command] }),
    ];
    expect(rows(open(plan({ lines })))).toContain(
      [
        '▶️ run `command ./migrate…`',
        '`run`: now `./migrate --with a-long-flag`',
        '`setup`: `npm ci`',
        'new file `3.sql`',
        'changed file `2.sql`',
        'removed file `1.sql`',
        '`env.MODE`: `fast`\n➕',
      ].join('\n      '),
    );
  });

  it('abbreviates commits only while they still differ', () => {
    const promoting = (before: string, after: string): string => {
      const fields = [{ path: 'commit', before: literal(before), after: literal(after) }];
      return rows(open(plan({ lines: [lineOf('web', { changes: [changeOf('site', { kind: 'update', fields })] })] })));
    };
    expect(promoting('a'.repeat(40), 'b'.repeat(40))).toContain('`aaaaaaa` → `bbbbbbb`');
    expect(promoting('a'.repeat(40), `${'a'.repeat(39)}b`)).toContain(`${'a'.repeat(39)}b`);
  });

  it('explains an active freeze', () => {
    const frozen = { environment: 'production', reason: 'year <end>', until: '2026-03-02T08:00:00.000Z', by: 'ada' };
    const text = rows(open(plan({ approvalRequest, frozen })));
    expect(text).toContain(
      'production is frozen until 2026-03-02 08:00 UTC by ada: year &lt;end&gt;. Approved changes wait until the freeze ends.',
    );
    expect(rows(open(plan({ approvalRequest })))).not.toContain('frozen');
    const longer = rows(open(plan({ approvalRequest, frozen: { ...frozen, until: '2026-03-09T08:00:00.000Z' } })));
    expect(longer).toContain('The approval request expires first');
    expect(longer).not.toContain('wait until the freeze ends');
  });

  it('shows the approval count, and why the approved plan was not applied', () => {
    const stop: PlanStale = {
      round: 1,
      step: 'guard',
      cause: 'state',
      approved: 'a'.repeat(64),
      replanned: digest,
      differs: false,
    };
    const text = rows(
      open(plan({ approvalRequest: { ...approvalRequest, required: 2, approvedBy: ['robin'] }, stops: [stop] })),
    );
    expect(text).toContain('Approved: 1 of 2 (robin)');
    expect(text).toContain(
      '*Stopped because the approved plan was out of date*\n• The ledger changed after plan aaaaaaaaaaaa was approved.',
    );
  });

  it('loses its buttons when the request closes', () => {
    const cards = [
      approvedCard(mixed, { ...facts, approvedBy: ['robin'] }),
      ...(['complete', 'failed', 'rejected', 'expired', 'superseded'] as const).map((status) =>
        endedCard(plan({ status }), facts),
      ),
      duplicateCard('stray'),
    ];
    for (const card of cards) expect(buttonsOf(card.blocks ?? [])).toEqual([]);
    expect(cards.slice(0, 3).map(rows).join('\n')).toContain('✅ *production: Approved by robin, applying*');
  });
});

describe('a closed approval card', () => {
  it('keeps the approved changes and values', () => {
    const text = rows(approvedCard(mixed, { ...facts, approvedBy: ['robin'] }));
    for (const part of [
      '♻️ *delete and create* `branch:main`',
      '✏️ update `NAME` · `value`: `old` → `new`',
      '➕ create `STRIPE`',
    ])
      expect(text).toContain(part);
  });

  it('shows the error, hint, decisions and result of each resource', () => {
    const problem = {
      code: 'PROVIDER_INVALID',
      message: 'refused',
      hint: 'Mend it, then `lockkeeper run retry abc`.',
    } as const;
    const report = plan({
      kind: 'destroy',
      status: 'failed',
      lines: [
        lineOf('vars', { status: 'destroyed', notes: { destroyed: 'A, B' } }),
        lineOf('db', { status: 'destroy_failed', problem }),
        lineOf('site', { status: 'delete', changes: [changeOf('HOST', { kind: 'delete' })] }),
        lineOf('key', { status: 'unchanged', earlier: ['STRIPE'] }),
        lineOf('cors', { status: 'applied', changes: [changeOf('RULE', { kind: 'unchanged' })] }),
      ],
      decisions: [{ verdict: 'approve', person: 'robin', verification: 'verified', at: expiresAt }],
    });
    const text = rows(endedCard({ ...report, installation: 'releases' }, facts));
    for (const part of [
      '❌ *production: Removal failed at db (PROVIDER_INVALID)',
      '`db` `PROVIDER_INVALID` refused',
      '*Next:* Mend it, then `lockkeeper run retry abc --installation releases`.',
      '🗑️ removed: `A, B`',
      '▫️ not applied: *delete* `HOST`',
      '✅ already applied: `STRIPE`',
      '✅ applied: line `cors`',
      'robin approved plan 3f2a9c81e4d0 at 2026-03-02 09:30 UTC',
    ])
      expect(text).toContain(part);
  });

  it('identifies a rejected destroy', () => {
    expect(rows(endedCard(plan({ kind: 'destroy', status: 'rejected' }), facts))).toContain(
      '*production: Destroy rejected, no changes made*',
    );
  });
});

it('links the pull request and commit if the repository URL is known', () => {
  const text = rows(open(mixed, { repositoryUrl: 'https://github.com/acme/storefront' }));
  expect(text).toContain(
    '<https://github.com/acme/storefront/pull/42|pull request #42>, commit <https://github.com/acme/storefront/commit/6dcb09b5',
  );
});

it('the confirmation dialog lists whole names and counts the rest', () => {
  const label = (at: number) => `Vercel variable NUMBER_${at} (production)`;
  const changes = Array.from({ length: 12 }, (_, at) => changeOf(`k${at}`, { kind: 'delete', label: label(at) }));
  const [approve] = buttonsOf(
    open(plan({ kind: 'destroy', lines: [lineOf('vars', { status: 'delete', changes })] })).blocks ?? [],
  );
  const [title, text = ''] = textOf([approve?.['confirm']]).split('\n');
  expect(title).toBe('Delete 12 resources?');
  const named = text.match(/NUMBER_\d+ \(production\)/g)?.length ?? 0;
  expect(text).toMatch(new RegExp(` and ${12 - named} more \\(see the plan\\)\\. This cannot be undone\\.$`));
  expect([named > 2, text.includes('…')]).toEqual([true, false]);
});

/** Every kind of Slack message, built with untrusted text. */
const messagesOf = (report: RunReport, text: string, stop: PlanStale): ChatMessage[] => [
  open(report, { mention: text, asker: text }),
  approvedCard(report, { ...facts, approvedBy: [text, text] }),
  endedCard({ ...report, status: 'failed', problem: { code: 'PROVIDER_INVALID', message: text } }, facts),
  stalePlanReply('moved', stop, report, [text]),
  reminder('half', Date.parse(expiresAt), text),
];

describe('untrusted text', () => {
  const line = fc
    .tuple(hostile, hostile, hostile, fc.constantFrom('create', 'update'), fc.boolean())
    .map(([id, key, value, kind, replaces]) =>
      lineOf(id, {
        status: 'update',
        changes: [
          changeOf(key, {
            kind: kind as 'create',
            ...(replaces ? { replaces: true } : {}),
            fields: [{ path: value, before: literal(value), after: { state: 'pending', ref: value } }],
          }),
        ],
      }),
    );
  const reports = fc.tuple(fc.array(line, { maxLength: 14 }), hostile).map(([lines, name]) =>
    plan({
      lines,
      environment: name,
      plan: { name, path: name },
      approvalRequest: { ...approvalRequest, approvers: [name, name], required: 3, approvedBy: [name] },
      decisions: [{ verdict: 'approve', person: name, verification: 'verified', at: expiresAt }],
    }),
  );
  const stops = hostile.map(
    (text): PlanStale => ({
      round: 1,
      step: text,
      cause: 'drift',
      approved: digest,
      replanned: digest,
      differs: true,
      different: [{ line: text, resource: text, what: 'new' }],
    }),
  );

  test('cannot add mentions or links, or exceed Block Kit limits [SEC-65]', async () => {
    await fc.assert(
      fc.property(reports, hostile, stops, (report, text, stop) => {
        for (const message of messagesOf(report, text, stop)) {
          expect(validateBlocks(message.blocks)).toEqual([]);
          expect(message.text.length).toBeLessThan(4000);
          const own =
            /<!date\^\d+\^\{date_short_pretty\} \{time\}\|[\d: -]+UTC>|<https:\/\/github\.com\/acme\/storefront\/runs\/77\|((the )?check run|Review the plan)>/g;
          const foreign = [message.text, JSON.stringify(verbatims(message.blocks))].join('\n').replace(own, '');
          expect(foreign).not.toMatch(/<(?=[@!#a-z])/i);
        }
      }),
      { numRuns: 150 },
    );
  });
});

/** The `verbatim` flag of every mrkdwn element. */
const verbatims = (blocks: unknown): unknown[] => {
  if (Array.isArray(blocks)) return blocks.flatMap(verbatims);
  if (typeof blocks !== 'object' || blocks === null) return [];
  if ('type' in blocks && blocks.type === 'mrkdwn')
    return 'verbatim' in blocks && blocks.verbatim === true && 'text' in blocks ? [blocks.text] : ['<!not verbatim'];
  return Object.values(blocks).flatMap(verbatims);
};

test('the largest plan stays within the limits and keeps its buttons', () => {
  const worst = '&'.repeat(5_000);
  const fields = Array.from({ length: 50 }, () => ({ path: worst, before: literal(worst), after: literal(worst) }));
  const lines = Array.from({ length: 1_000 }, () =>
    lineOf(worst, { status: 'update', changes: [changeOf(worst, { label: worst, replaces: true, fields })] }),
  );
  const names = Array.from({ length: 500 }, () => worst);
  const report = plan({
    lines,
    environment: worst,
    plan: { name: worst, path: worst },
    approvalRequest: { ...approvalRequest, approvers: names, required: 500, approvedBy: names },
  });
  const message = open(report, { asker: worst, mention: worst });
  expect(validateBlocks(message.blocks)).toEqual([]);
  expect(buttonsOf(message.blocks ?? [])).toHaveLength(2);
  const decisions = names.map((person) => ({
    verdict: 'approve' as const,
    person,
    verification: 'verified' as const,
    at: expiresAt,
  }));
  expect(
    validateBlocks(
      endedCard(
        { ...report, status: 'failed', decisions, problem: { code: 'INTERNAL', message: worst } },
        { ...facts, asker: worst },
      ).blocks,
    ),
  ).toEqual([]);
  expect(validateBlocks(approvedCard(report, { ...facts, approvedBy: names }).blocks)).toEqual([]);
});

test('a stale-plan reply mentions earlier approvers and names the change', () => {
  const stop: PlanStale = {
    round: 1,
    step: 'db',
    cause: 'drift',
    approved: 'a'.repeat(64),
    replanned: digest,
    differs: true,
    different: [{ line: 'db', resource: 'branch:main', what: 'new' }],
  };
  const report = {
    lines: [lineOf('db', { changes: [changeOf('branch:main', { label: 'Neon branch main' })] })],
    drift: [],
  };
  expect(stalePlanReply('id', stop, report, ['U0000ROBIN', 'kim']).text).toBe(
    '<@U0000ROBIN> kim Approved plan `aaaaaaaaaaaa` is out of date: `Neon branch main` has changed. Nothing was applied. Please review the new plan above (plan `3f2a9c81e4d0`).',
  );
  const partly = stalePlanReply(
    'id',
    { ...stop, different: [...(stop.different ?? []), { line: 'db', resource: 'role', what: 'gone' }] },
    { ...report, done: ['role'] },
    [],
  );
  expect(partly.text).toMatch(
    /^Approved plan `a{12}` is out of date: `Neon branch main` has changed\. Already applied: `role`\. /,
  );
});

test('only HTTP(S) URLs become links', () => {
  expect(link('https://github.com/acme/storefront/runs/77?a=1&b=2', 'check <run>')).toBe(
    '<https://github.com/acme/storefront/runs/77?a=1&amp;b=2|check &lt;run&gt;>',
  );
  for (const url of ['', 'javascript:alert(1)', 'https://a.example|x', 'https://a.example> <!channel'])
    expect(link(url, 'check run')).toBe('check run');
});

test('the response to a click states its result', () => {
  expect(decisionRecordedText('approve', digest)).toBe('✅ Your approval of plan `3f2a9c81e4d0` is recorded.');
  expect(refusalText('<!channel> is nobody')).toBe('⛔ &lt;!channel&gt; is nobody');
});
