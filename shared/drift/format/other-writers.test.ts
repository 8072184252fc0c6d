import { describe, expect, it } from 'vitest';
import { readToolOutput } from '../readers/read-output.ts';
import { chantDocument, chantSchemaId } from './chant-form.ts';
import { driftRecord } from './drift-record.ts';
import { anyGraph } from './placement.ts';
import { failedRead, readDocument } from './read-document.ts';
import { type DriftFields, engines, statuses, unobservedReasons } from './record.ts';

const head = { member: 'shop', engine: 'chant', read: 'live-read' } as const;
const fields = {
  ...head,
  address: 'queue',
  resourceType: 'Queue',
  node: null,
  observedAt: '2026-10-30T14:48:10Z',
  status: 'in-sync',
} as const;
const context = {
  member: 'shop',
  observedAt: fields.observedAt,
  show: [{ type: '*', segments: ['size'] }],
  graph: anyGraph,
};
const counts = Object.fromEntries(statuses.map((status) => [status, 0]));

const read = (text: string) => readToolOutput({ bytes: Buffer.from(text) }, context, []).reading;
const stream = (...lines: object[]): string =>
  lines.map((line) => `${JSON.stringify({ drift: 'v1', ...head, ...line })}\n`).join('');
const document = (records: object[], more = {}): string =>
  JSON.stringify({ $schema: chantSchemaId, drift: 'v1', records, counts, ...more });
const [start, settle] = [
  { type: 'drift-start', expected: [] },
  { type: 'drift-settle', counts: {} },
];

describe.each<[string, (records: object[]) => string]>([
  ['document', document],
  ['stream', (records) => stream(start, ...records.map((record) => ({ type: 'drift-record', ...record })), settle)],
])('another writer’s %s', (_form, write) => {
  const drifted = (...attributes: object[]) => ({ status: 'drifted', attributes });

  it.each<[string, object, object?]>([
    ...engines.map((engine): [string, object] => [`the engine ${engine}`, { engine }]),
    ...unobservedReasons.map((reason): [string, object] => [
      `the reason ${reason}`,
      { status: 'not-observed', unobserved: { reason } },
    ]),
    ['a verdict without its source', { ownership: { verdict: 'foreign' } }],
    ['an empty node', { node: '', instanceOf: 'block' }, { node: 'shop/queue' }],
    ['its own node', { node: 'shop/root/queue[0]', instanceOf: 'shop/root/queue' }],
    ['a leap second', { observedAt: '2016-12-31t23:59:60z' }, { observedAt: '2016-12-31t23:59:59z' }],
    ['half of a surrogate pair', { address: 'cut \ud83d' }, { address: 'cut \ufffd' }],
    [
      'a repeated path',
      drifted({ path: 'size', after: 1 }, { path: 'size', after: 2 }),
      drifted({ path: 'size', after: 2 }),
    ],
    [
      'a path that is sensitive once',
      drifted({ path: 'size', sensitive: true }, { path: 'size', after: 'CANARY' }),
      drifted({ path: 'size', sensitive: true }),
    ],
    ['a field that we use otherwise', drifted({ path: 'size', fingerprints: ['CANARY'] }), drifted({ path: 'size' })],
    [
      'free text and unlisted values',
      { ...drifted({ path: 'url', after: 'CANARY' }), evidence: { tool: 'x', command: 'CANARY' } },
      drifted({ path: 'url' }),
    ],
  ])('is read with %s', (_name, given, expected = given) => {
    const { records } = read(write([{ ...fields, ...given }]));
    expect(records).toMatchObject([expected]);
    expect(JSON.stringify(records)).not.toContain('CANARY');
  });

  it('keeps every digit of a large number', () => {
    const text = write([{ ...fields, ...drifted({ path: 'size', after: 0.5 }) }]).replace('0.5', '9007199254740993');
    expect(read(text).records[0]?.attributes).toEqual([{ path: 'size', after: '9007199254740993' }]);
  });

  it('keeps members apart that share an address', () => {
    expect(read(write(['a', 'b'].map((member) => ({ ...fields, member })))).records).toMatchObject([
      { member: 'a' },
      { member: 'b' },
    ]);
  });

  it('warns of counts that do not match', () => {
    expect(read(write([fields])).notes).toEqual([expect.stringContaining('counts do not match')]);
  });
});

it('reads empty optional fields of a start line, and addresses that only the settle line lists', () => {
  const expected = [{ address: 'a', node: '', instanceOf: '', resourceType: '' }];
  const { records } = read(stream({ ...start, expected, fellBackFrom: '' }, { ...settle, notReached: ['b'] }));
  expect(records).toMatchObject(['a', 'b'].map((address) => ({ address, unobserved: { reason: 'not-reached' } })));
});

it('does not take a document that reports an error for a clean read', () => {
  expect(read(document([], { error: { code: 'declaration-missing', message: 'CANARY' } }))).toMatchObject({
    failure: 'declaration-missing',
  });
});

describe('chant’s form', () => {
  const written = (more: Partial<DriftFields>) =>
    chantDocument(readDocument({}, [driftRecord({ ...fields, ...more })]), 'chant');

  it.each<[Partial<DriftFields>, object]>([
    [{}, { evidence: { tool: 'chant' } }],
    [
      { attributesUnobserved: { reason: 'cannot-read' } },
      { attributesUnobserved: { reason: 'unsupported-kind', lockkeeperReason: 'cannot-read' } },
    ],
    [
      { status: 'not-observed', unobserved: { reason: 'in-motion' } },
      { unobserved: { reason: 'read-failed', lockkeeperReason: 'in-motion' } },
    ],
    [{ ownership: { verdict: 'adoptable', adopt: true } }, { ownership: { verdict: 'adoptable' } }],
    [{ status: 'drifted', attributes: [{ path: 'a', sensitive: false }] }, { attributes: [{ path: 'a' }] }],
  ])('rewrites %j', (given, expected) => {
    expect(written(given)).toMatchObject({ $schema: chantSchemaId, records: [expect.objectContaining(expected)] });
  });

  it('refuses Lockkeeper’s own lines, but not a failed read', () => {
    expect(() => written({ engine: 'lockkeeper' })).toThrow('no engine');
    expect(chantDocument(failedRead({}, 'env-required', 'Pass --env.'), 'lockkeeper')).toMatchObject({
      $schema: chantSchemaId,
      error: { code: 'env-required' },
    });
  });
});
