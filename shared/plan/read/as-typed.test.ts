import { describe, expect, it } from 'vitest';
import { registry } from '../../adapters/registry.ts';
import { blockMatches } from '../../policy/authorize/authorize-lines.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import { policyFrom, readPolicy } from '../../policy/read/read.ts';
import { scopeName, slugOf } from '../scope.ts';
import type { PlanParseResult } from './parse.ts';
import { readPlan } from './read.ts';

const head = `# A plan
version: 1
providers:
  vercel: { project: 007 }
  http:
    json: { base_url: "https://a.example", headers: { X-Version: 2.10, X-Beta: true } }
    form: { base_url: "https://b.example", encoding: form }
changes:
`;
const read = (text: string | Uint8Array): PlanParseResult => readPlan(text, 'plan', registry);
const withValues = (...rows: string[]): string =>
  `${head}  - id: a\n    adapter: vercel\n    op: env\n    values:\n${rows.map((row) => `      ${row}\n`).join('')}`;
const withLine = (line: string): PlanParseResult => read(`${head}  - { id: a, ${line} }\n`);
const valuesOf = (text: string): unknown => read(text).plan?.lines[0]?.params['values'];

describe('an unquoted value', () => {
  it.each([
    '1.10',
    '0123',
    '+15550100',
    '1e3',
    '12e45678',
    '0x1F',
    '0o17',
    '.5',
    '5.',
    '-0',
    '.inf',
    'True',
    'FALSE',
    '12345678901234567890',
  ])('%s is text as typed', (typed) => {
    expect(valuesOf(withValues(`A: &a ${typed}`, 'B: *a'))).toEqual({ A: typed, B: typed });
    const policy = policyFrom(`version: 1\nenvironments: { production: { stacks: { env: { A: ${typed} } } } }`);
    expect(environmentPolicy(policy, 'production').stacks?.env).toEqual({ A: typed });
  });

  it('keeps its type where that loses nothing, or a tag asks for it', () => {
    expect(valuesOf(withValues('A: 8080', 'B: true', 'C: !!float 1.10'))).toEqual({ A: 8080, B: true, C: 1.1 });
  });

  it('is text in keys and provider blocks, where a policy rule still matches it', () => {
    expect(valuesOf(withValues('TRUE: a', 'NULL: b'))).toEqual({ TRUE: 'a', NULL: 'b' });
    expect(read(withValues('A: a')).plan?.providers).toMatchObject({
      vercel: { project: '007' },
      http: { json: { headers: { 'X-Version': '2.10', 'X-Beta': 'true' } } },
    });
    expect([blockMatches('7', 7), blockMatches('007', 7)]).toEqual([true, false]);
  });

  it.each([
    [
      'adapter: terraform, op: root, path: 2024, variables: { v: 1.30, n: 3, tags: { zip: 01067 } }',
      { path: '2024', variables: { v: '1.30', n: 3, tags: { zip: '01067' } } },
      0,
    ],
    ['adapter: terraform, op: root, path: a, variables: { on: True }', { variables: { on: true } }, 1],
    [
      'adapter: pulumi, op: stack, path: a, stack: dev, config: { v: 1.30, json: [1.50] }',
      { config: { v: '1.30', json: [1.5] } },
      1,
    ],
    [
      'adapter: http, op: action, api: json, path: "/{v}", vars: { v: 1.10 }, body: { price: 9.90, n: 2 }',
      { vars: { v: '1.10' }, body: { price: 9.9, n: 2 } },
      1,
    ],
    ['adapter: http, op: action, api: form, path: /sms, body: { to: +15550100 }', { body: { to: '+15550100' } }, 0],
    [
      'adapter: http, op: list_item, api: json, parent: { path: /a, method: PUT }, list_path: l, shape: delimited, item: 010',
      { item: '010' },
      0,
    ],
  ])('follows the op, and warns where it is not sent as typed: %s', (line, params, count) => {
    const { plan, warnings } = withLine(line);
    expect(plan?.lines[0]?.params).toMatchObject(params);
    expect(warnings.map(({ code }) => code)).toEqual(Array(count).fill('VALUE_AMBIGUOUS'));
  });

  it.each([
    ['body: { id: 12345678901234567890 }', 'too large to represent exactly'],
    ['body: { id: .nan }', 'not a finite number'],
    ['idempotency_key: false', 'idempotency_key'],
  ])('is refused in %s', (param, message) => {
    expect(withLine(`adapter: http, op: action, api: json, path: /a, ${param}`).problems[0]?.message).toContain(
      message,
    );
  });
});

describe('a file as saved or pasted', () => {
  const good = withValues('A: a', 'B: b');

  it.each([
    ['CR line ends', good.replaceAll('\n', '\r')],
    ['CRLF and a byte order mark', `\uFEFF${good.replaceAll('\n', '\r\n')}`],
    ['document markers around it', `---\n${good}---\n`],
  ])('is read with %s', (_, text) => {
    expect(valuesOf(text)).toEqual({ A: 'a', B: 'b' });
  });

  it.each([
    ['Markdown code fence', `\`\`\`yaml\n${good}\`\`\`\n`],
    ['merge conflict', `${good}<<<<<<< HEAD\n      C: c\n=======\n      C: d\n>>>>>>> topic\n`],
    ['U+00A0', good.replaceAll(': ', ':\u00A0')],
    ['U+00A0', good.replaceAll('  ', '\u00A0\u00A0')],
    ['U+200B', withValues('\u200BA: a')],
    ['tab', good.replaceAll('  ', '\t')],
    ['full-width colon', good.replace('op: ', 'op：')],
    ['typographic dash', good.replace('- id', '– id')],
    ['`.env` syntax', withValues('A: a', 'B=b')],
    ['`.env` syntax', withValues('A=1', 'B=2')],
    ['`.env` syntax', withValues('- A=1')],
    ['single quotes', withValues('A: {"a":1}')],
    ['single quotes', withValues('A: [1, 2]')],
    ['in quotes', withValues('A: !important')],
    ['needs quotes', withValues('A: *.example.com')],
    ['`${{ secrets.X }}` is GitHub Actions syntax', withValues('A: ${{ secrets.X }}')],
    ['{ secret: env://X }', withValues('A: ${{ secrets.X }}')],
    ['space is missing', good.replace('op: ', 'op:')],
    ['starts with `#`', withValues('COLOR: #fff')],
    ['needs quotes', `${head}  - { id: a, adapter: neon, op: branch, name: x-\${ctx.scope} }\n`],
    ['UTF-16', Buffer.from(good, 'utf16le')],
  ])('is refused with the real cause: %s', (cause, text) => {
    expect(read(text).problems[0]?.message).toContain(cause);
  });

  it('names UTF-16 in a policy that git has already decoded', () => {
    expect(
      readPolicy(Buffer.from('\uFEFFversion: 1\n', 'utf16le').toString('utf8'), 'policy').problems[0]?.message,
    ).toContain('UTF-16');
  });

  it.each(['“a”', 'a\u00A0', '\u200Ba'])('warns about the value %j unless it is quoted', (value) => {
    expect(read(withValues(`A: ${value}`, `B: "${value}"`)).warnings).toMatchObject([
      { code: 'VALUE_AMBIGUOUS', at: { line: 13 } },
    ]);
  });
});

describe('a literal key', () => {
  it.each([
    'NEXT_PUBLIC_POSTHOG_KEY: a',
    'VITE_MAPBOX_TOKEN: a',
    'SUPABASE_ANON_KEY: a',
    'CLERK_PUBLISHABLE_KEY: a',
    'STRIPE_KEY: pk_live_a',
  ])('is allowed in %s', (row) => {
    expect(read(withValues(row)).problems).toEqual([]);
  });

  it.each([
    'NEXT_PUBLIC_SECRET_KEY: a',
    'VITE_PASSWORD: a',
    'WEBSITE_KEY: a',
    'INVITE_TOKEN: a',
    'CLERK_PUBLISHABLE_KEY: sk_live_a',
  ])('is refused in %s', (row) => {
    expect(read(withValues(row)).problems).toMatchObject([{ code: 'SECRET_LITERAL' }]);
  });
});

it('gives every scope its own DNS label', () => {
  const branches = [
    'main',
    'Main',
    'pr-1',
    'fix/a',
    'fix-a',
    'Fix/A',
    'fix.a',
    'fix_a-',
    '修正',
    '機能',
    `${'x'.repeat(99)}1`,
    `${'x'.repeat(99)}2`,
  ];
  const slugs = [
    'pr-1',
    ...branches.map((branch) => scopeName({ branch, defaultBranch: 'main', pullRequest: undefined })),
  ].map(slugOf);
  expect(slugs.slice(0, 2)).toEqual(['pr-1', 'main']);
  expect(new Set(slugs).size).toBe(slugs.length);
  for (const slug of slugs) expect(slug).toMatch(/^[a-z][a-z0-9-]{0,38}[a-z0-9]$/);
});

it('warns about a secret address that is written as a literal', () => {
  expect(read(withValues('A: env://X', 'B: { secret: env://X }', 'C: https://x')).warnings).toMatchObject([
    { code: 'VALUE_AMBIGUOUS', at: { line: 13 } },
  ]);
});
