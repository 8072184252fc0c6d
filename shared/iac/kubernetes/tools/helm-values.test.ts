import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, test } from 'vitest';
import { registry } from '../../../adapters/registry.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import { chartFormatOf } from '../../../model/run/lines/run-line-codec.ts';
import { planJsonSchema } from '../../../plan/json-schema.ts';
import { readPlan } from '../../../plan/read/read.ts';
import { valuesJson } from '../line-values.ts';
import { chartLine, readChartPlan } from './helm-values.fixture.ts';

const sent = (values: string): unknown => JSON.parse(valuesJson(chartLine(values)));
const saying = (text: string): object => ({ message: expect.stringContaining(text) });

test('`null` reaches Helm at any depth', () => {
  const values = 'a:\nb: { c: null, d: [~], password: null }\ne: "null"';
  expect(sent(values)).toEqual({ a: null, b: { c: null, d: [null], password: null }, e: 'null' });
});

test('literal keys can have references beside and below them', () => {
  const values = `
\${literal.keep}: true
smtp: { "\${literal.from}": shop@example.com, password: { secret: env://SMTP } }
tls: [{ "\${literal.secret}": { from: db.host } }]`;
  const smtp = { from: 'shop@example.com', password: 'CANARY-secret' };
  expect(sent(values)).toEqual({ keep: true, smtp, tls: [{ secret: 'output' }] });
  expect(chartLine(values).structured?.['smtp']).toEqual({ secrets: ['CANARY-secret'] });
});

test('a chart’s key named `literal` has no special meaning', () => {
  expect(sent('a: { literal: { from: db.host } }')).toEqual({ a: { literal: 'output' } });
});

test.each([
  ['keep', 'a: { enabled: true, keep: true }'],
  ['keep', 'a: { keep: false }'],
  ['from', 'a: { host: mail, port: 25, from: shop@example.com }'],
  ['from', 'a: [{ from: example.com }]'],
  ['from', 'a: { from: db.example.com }'],
  ['from', 'a: { from: All }'],
  ['secret', 'a: { secret: CANARY }'],
  ['secret', 'a: { secret: null }'],
  ['secret', 'secret: CANARY\na: 1'],
])('the one error about `%s` in %j names a literal key that works', (name, values) => {
  const key = `"\${literal.${name}}"`;
  expect(readChartPlan(values).problems).toMatchObject([saying(key)]);
  expect(JSON.stringify(readChartPlan(values).problems)).not.toContain('CANARY');
  expect(JSON.stringify(sent(values.replace(name, key)))).toContain(`"${name}":`);
});

test('`{ keep: true }` gives a warning, and fails the line', () => {
  expect(readChartPlan('crds: { keep: true }').warnings).toMatchObject([saying('${literal.keep}')]);
  expect(() => sent('crds: { keep: true }')).toThrow('${literal.keep}');
});

test.each([
  ['${literal.form}: a', 'except as `${literal.from}`'],
  ['${literal.from}: a\nfrom: [b]', 'repeats the key `from`'],
  ['${literal.secret}: { password: CANARY }', 'looks like a secret'],
])('%j is refused', (values, message) => {
  expect(readChartPlan(values).problems).toMatchObject([saying(message)]);
});

test('only a Helm line takes `null` and literal keys, and an editor agrees about `null`', () => {
  const isValid = new Ajv2020({ strict: false }).compile(planJsonSchema());
  const planOf = (adapter: string): object => ({
    version: 1,
    changes: [{ id: 'a', adapter, op: 'env', values: { A: null, '${literal.from}': 'a' } }],
  });
  expect([isValid(planOf('helm')), isValid(planOf('vercel'))]).toEqual([true, false]);
  const { problems } = readPlan(JSON.stringify(planOf('vercel')), 'plan', registry);
  expect(problems.map(({ message }) => message).join()).toMatch(/has no value.*only in the `values` of a Helm line/);
});

test('only a line that an older version would misread is stored in a newer format', () => {
  const formatOf = (values: string): number | undefined =>
    chartFormatOf({ ...readChartPlan(values).plan?.lines[1], kind: 'stack' } as unknown as LineSpec).format;
  expect(['a: [null]', '${literal.from}: a', 'a: "null"'].map(formatOf)).toEqual([3, 3, undefined]);
});

test('a value that Helm reads otherwise keeps its meaning, and the warning names it', () => {
  const message =
    'line `app`: `values.ingress.enabled` is sent as the text `"no"`, but Helm would read the boolean `false`: write `"no"` or `false`';
  expect(sent('ingress:\n  enabled: no')).toEqual({ ingress: { enabled: 'no' } });
  expect(readChartPlan('ingress:\n  enabled: no').warnings).toEqual([
    { code: 'VALUE_AMBIGUOUS', message, at: { file: 'plan', line: 14, column: 16 } },
  ]);
});

test('warnings beyond the limit are counted', () => {
  expect(readChartPlan(`a: [${'on, '.repeat(25)}]`).warnings.slice(19)).toMatchObject([saying('5 more such values')]);
});
