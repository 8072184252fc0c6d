import { expect, test } from 'vitest';
import type { Json } from '../../json/json-value.ts';
import type { StackChange } from '../../model/iac/tool-work.ts';
import { attributeDigests, maxAttributeDigests } from './attribute-digests.ts';

const key = { id: 'k', key: Buffer.alloc(32, 1) };
type Versions = [before: Json | undefined, after: Json, unknown?: Json];

function digestsOf([before, after, unknown]: Versions, more: Partial<StackChange> = {}) {
  const change: StackChange = {
    address: 'thing.a',
    type: 'thing',
    actions: [before ? 'update' : 'create'],
    paths: [],
    ...more,
  };
  return attributeDigests([change], new Map([[change.address, { before, after, unknown, sensitive: [] }]]), key);
}

function repeats(rejected: Versions, later: Versions, more?: Partial<StackChange>): boolean {
  const { changed, uncertain } = digestsOf(rejected);
  return Object.values(digestsOf(later, more))
    .flat()
    .some((one) => [...changed, ...uncertain].includes(one));
}

const policy = (...Statement: Json[]) => ({ policy: JSON.stringify({ Statement }) });
const rules = (ssh: string[], web: string[], note = 'a') => ({
  ingress: [
    { port: 22, cidrs: ssh, note },
    { port: 443, cidrs: web, note },
  ],
});
const pod = (image: string) => ({ containers: [{ image, ports: [{ port: 80 }] }] });

test.each<[string, Versions, Versions]>([
  [
    'an emptied attribute',
    [
      { kms: 'k', n: 1 },
      { kms: '', n: 1 },
    ],
    [
      { kms: 'k', n: 1 },
      { kms: '', n: 2 },
    ],
  ],
  ['an emptied attribute as null', [{ kms: 'k' }, { kms: '' }], [{ kms: 'other' }, { kms: null, n: 2 }]],
  [
    'an item at another position',
    [{ cidrs: ['a'] }, { cidrs: ['a', 'all'] }],
    [{ cidrs: ['b'] }, { cidrs: ['all', 'b', 'c'] }],
  ],
  [
    'a removed item while another is added',
    [{ deny: ['a', 'b'] }, { deny: ['a'] }],
    [{ deny: ['a', 'b'] }, { deny: ['a', 'c'] }],
  ],
  [
    'a statement in JSON text',
    [policy({ Action: 'get' }), policy({ Action: '*' })],
    [policy({ Action: 'get' }), policy({ Action: 'put' }, { Action: '*', Sid: 'x' })],
  ],
  [
    'an item that moves to another block',
    [rules([], ['all']), rules(['all'], [])],
    [rules([], ['all']), rules(['all'], [], 'b')],
  ],
  [
    'a value of a new resource in an update',
    [undefined, { public: true }],
    [{ public: false }, { public: true, n: 2 }],
  ],
])('recognizes %s', (_, rejected, later) => expect(repeats(rejected, later)).toBe(true));

test.each<[string, Versions, Versions]>([
  ['another value', [{ size: 1 }, { size: 9 }], [{ size: 1 }, { size: 2 }]],
  [
    'the value at another attribute',
    [
      { a: 1, b: 1 },
      { a: 9, b: 1 },
    ],
    [
      { a: 1, b: 1 },
      { a: 1, b: 9 },
    ],
  ],
  [
    'the value under another name',
    [{ env: [] }, { env: [{ name: 'DEBUG', value: 'true' }] }],
    [{ env: [] }, { env: [{ name: 'METRICS', value: 'true' }] }],
  ],
  ['another image', [pod('v1'), pod('v2')], [pod('v1'), pod('v3')]],
  ['another replacement of an item', [{ cidrs: ['a'] }, { cidrs: ['all'] }], [{ cidrs: ['a'] }, { cidrs: ['b'] }]],
  ['a new value for a removed attribute', [{ kms: 'k' }, {}], [{ kms: 'k' }, { kms: 'new' }]],
  [
    'an attribute that each update computes',
    [{ n: 1, etag: 'e' }, { n: 9 }, { etag: true }],
    [{ n: 1, etag: 'e' }, { n: 2 }, { etag: true }],
  ],
  [
    'an empty value that becomes null',
    [
      { n: 1, note: '' },
      { n: 9, note: null },
    ],
    [
      { n: 1, note: '' },
      { n: 2, note: null },
    ],
  ],
])('does not refuse %s', (_, rejected, later) => expect(repeats(rejected, later)).toBe(false));

test('is not certain of a value inside an item', () => {
  const [one, other] = [22, 443].map((port) => digestsOf([{ rules: [] }, { rules: [{ port, protocol: 'tcp' }] }]));
  const shared = (kind: 'changed' | 'uncertain') => one?.[kind].filter((digest) => other?.[kind].includes(digest));
  expect([shared('changed')?.length, shared('uncertain')?.length]).toEqual([0, 1]);
});

test('follows a resource that moves, and no other', () => {
  const sides: Versions = [{ n: 1 }, { n: 9 }];
  const moved = repeats(sides, sides, { address: 'thing.b', previousAddress: 'thing.a' });
  expect([moved, repeats(sides, sides, { address: 'thing.b' })]).toEqual([true, false]);
});

test('keeps the updates of a plan that has too many values', () => {
  const changes: StackChange[] = [
    { address: 'thing.a', type: 'thing', actions: ['create'], paths: [] },
    { address: 'thing.b', type: 'thing', actions: ['update'], paths: [] },
  ];
  const many = Object.fromEntries(Array.from({ length: maxAttributeDigests }, (_, n) => [`k${n}`, n]));
  const values = new Map([
    ['thing.a', { before: undefined, after: many, unknown: undefined, sensitive: [] }],
    ['thing.b', { before: { n: 1 }, after: { n: 2 }, unknown: undefined, sensitive: [] }],
  ]);
  const { changed, uncertain } = attributeDigests(changes, values, key);
  expect([changed.length, uncertain.length]).toEqual([1, maxAttributeDigests - 1]);
});
