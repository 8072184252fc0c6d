import { describe, expect, it } from 'vitest';
import type { ReadOutput } from './read-output.ts';
import { bytesOf, lines, read } from './reader.fixture.ts';

const urn = 'urn:pulumi:dev::shop::aws:sqs/queue:Queue::cart';
const state = { urn, custom: true, outputs: { delay: 0 } };
const head = { drift: 'v1', member: 'shop', engine: 'plunge', read: 'refresh' };
const record = { ...head, address: urn, node: null, observedAt: '2026-11-30T10:00:00Z', status: 'in-sync' };
const lexicon = () => ({
  resources: { unchanged: ['cart'], queried: { cart: 'get cart' }, definitions: { cart: 'abc' } },
  observed: { cart: { type: 'Queue' } },
  artifacts: { unchanged: ['release/cart'] },
  deep: { drifted: [{ name: 'cart', changes: [] }], unclaimed: [{ name: 'cart', fields: [{ path: 'Arn' }] }] },
  reconcile: [{ entity: 'cart' }],
});
const component = () => ({ component: 'cart', env: 'prod', reconciliation: 'reconciled', resources: { total: 1 } });
const livePlan = () => ({
  estate: 'shop',
  bound: [{ addr: 'aws_vpc.a', type: 'aws_vpc', source: 'marker', identity_values: { id: 'a' } }],
  omissions: [],
  unowned: [],
  swept: ['aws_vpc'],
});
const listing = () => ({
  estate: 'shop',
  config_dir: '.',
  items: [{ type: 'aws_vpc', declared: true, tags: { a: 'b' } }],
});
const ndjson = (all: object) =>
  Object.values(all)
    .map((one) => `${JSON.stringify(one)}\n`)
    .join('');
const plungeStream = (): object[] => [
  { type: 'drift-start', ...head, expected: [urn] },
  { type: 'drift-record', ...record },
  { type: 'drift-settle', ...head, counts: { 'in-sync': 1 }, reads: { providerReads: 1 } },
];
const pulumiStream = (): object[] => [
  { sequence: 0, resourcePreEvent: { metadata: { op: 'refresh', urn } } },
  { sequence: 1, resOutputsEvent: { metadata: { op: 'same', urn, old: state, new: state } } },
  { sequence: 2, summaryEvent: { resourceChanges: { same: 1 } } },
];
const asStream = (all: object) => read(ndjson(all));
const besideLivePlan = (one: object) => read(livePlan(), { beside: bytesOf(one) });

/** A clean input, the places where a later version could add a section, and how it is read. */
const inputs: [string, () => object, string[], ((input: object) => ReadOutput)?][] = [
  [
    'a chant diff',
    () => ({ environment: 'prod', lexicons: { aws: lexicon() } }),
    ['', ...['', '/resources', '/artifacts', '/deep', '/deep/drifted/0'].map((at) => `lexicons/aws${at}`)],
  ],
  [
    'a chant diff of stacks',
    () => ({ stacks: { web: { aws: lexicon() } } }),
    ['', 'stacks/web/aws', 'stacks/web/aws/deep'],
  ],
  ['a list of components', () => [component()], ['0']],
  ['compared components', () => ({ rows: [component()], comparisons: [{ same: true }] }), ['', 'rows/0']],
  ['a live plan', livePlan, ['', 'bound/0']],
  ['a listing', listing, ['', 'items/0']],
  ['a listing beside a live plan', listing, ['', 'items/0'], besideLivePlan],
  ['a live plan beside a listing', livePlan, [''], (one) => read(listing(), { beside: bytesOf(one) })],
  ['a plan beside a live plan', () => ({ format_version: '1.2', resource_changes: [] }), [''], besideLivePlan],
  [
    'a Pulumi document',
    () => ({ steps: [{ op: 'refresh', urn, oldState: state, newState: state }], changeSummary: { same: 1 } }),
    ['', 'steps/0'],
  ],
  [
    'a Pulumi stream',
    pulumiStream,
    ['1', '1/resOutputsEvent', '1/resOutputsEvent/metadata', '2/summaryEvent'],
    asStream,
  ],
  ['a plunge stream', plungeStream, ['0', '2', '2/counts'], asStream],
  ['a drift document', () => ({ drift: 'v1', records: [record], counts: {} }), ['']],
];

const unknownLines = (output: ReadOutput) => lines(output).filter((one) => one.includes('unknown section'));

describe.each(inputs)('%s', (_, make, places, readIt = read) => {
  function withField(place: string, key: string, value: unknown) {
    const input = make();
    const at = place.split('/').reduce((found, step) => (step === '' ? found : Reflect.get(found, step)), input);
    Reflect.set(at, key, value);
    return readIt(input);
  }

  it('has no unknown section as the tool prints it', () => {
    expect(lines(readIt(make())).filter((one) => !one.startsWith('in-sync'))).toEqual([]);
  });

  it.each(places)('is not clean with a new section at /%s, and keeps its other records', (place) => {
    for (const section of [['CANARY-cart'], { cart: { edited: 'CANARY' } }]) {
      const output = withField(place, 'tampered', section);
      expect(unknownLines(output)).toEqual([expect.stringMatching(/^not-observed .*\/tampered \(cannot-read\)$/)]);
      expect(lines(output)).toEqual([...lines(readIt(make())), ...unknownLines(output)]);
      expect(output.reading.notes).toContainEqual(expect.stringContaining('may hold drift'));
      expect(JSON.stringify(output)).not.toContain('CANARY');
    }
  });

  it.each(places)('stays as it is with an empty section at /%s', (place) => {
    for (const empty of [[], {}, null, { added: [], total: 0 }])
      expect(withField(place, 'tampered', empty)).toEqual(readIt(make()));
  });

  it('does not repeat a key that may be a secret', () => {
    const output = withField(places[0] ?? '', 'CANARY-4f9a', ['x']);
    expect(unknownLines(output)).toEqual([expect.stringContaining('(member ')]);
    expect(JSON.stringify(output)).not.toContain('CANARY');
  });
});

it('takes a single value for a label, except among a lexicon’s sections and a stream’s counts', () => {
  expect(unknownLines(read({ ...livePlan(), took: '3s' }))).toEqual([]);
  expect(unknownLines(read({ lexicons: { aws: { error: 'denied' } } }))).toHaveLength(1);
  expect(unknownLines(read(ndjson(plungeStream()).replace('"in-sync":1', '"in-sync":1,"tampered":1')))).toHaveLength(1);
});

it('does not read chant’s diff of two snapshots as clean', () => {
  const between = { refA: 'a', refB: 'b', lexicons: { aws: { added: [], removed: ['cart'], changed: [] } } };
  expect(lines(read(between))).toEqual(['not-observed unknown section /lexicons/*/removed (cannot-read)']);
});

it.each([
  [{ address: urn }, 1],
  [{ status: 'tampered' }, 1],
  [{ found: ['cart'] }, 1],
  [{ done: 1, of: 3 }, 0],
])('a stream’s line of an unknown type with %j gives %i records', (body, count) => {
  expect(unknownLines(asStream(plungeStream().toSpliced(1, 0, { type: 'drift-later', ...body })))).toHaveLength(count);
  expect(unknownLines(asStream(pulumiStream().toSpliced(1, 0, { laterEvent: body })))).toHaveLength(count);
});

it('refuses a record with an unknown status', () => {
  expect(() => read(ndjson(plungeStream()).replace('"status":"in-sync"', '"status":"fine"'))).toThrow('status must be');
});
