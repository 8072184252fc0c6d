import { readdirSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UnreadableError } from '../../json/input-bytes.ts';
import { isList, isMap, type Json, type JsonMap } from '../../json/json-value.ts';
import { maxJsonDepth } from '../../json/parse-json.ts';
import { driftRecord } from '../format/drift-record.ts';
import { driftLine, driftSettle, driftStart, encodeDriftLine } from '../format/stream.ts';
import { bytesOf, read, recorded, recording } from './reader.fixture.ts';

const folder = new URL('../../../test/recordings/', import.meta.url);
const all = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((path) => /\.(?:json|ndjson)$/.test(path))
  .sort();
/** One recording of each kind, mutated at every position. */
const oneOfEach = [
  'terraform-drift/plan-drift.json',
  'terraform/state.json',
  'pulumi/refresh-drift.json',
  'pulumi/refresh-drift.ndjson',
];

/** Examples of the kinds without a recording, with a row in every section. */
const described: Readonly<Record<string, Json>> = {
  'a choudoufu live plan': {
    estate: 'shop',
    choudoufu_version: '0.15.0',
    bound: [{ addr: 'aws_vpc.a', type: 'aws_vpc', identity: 'CANARY-1', source: 'marker' }],
    omissions: [
      { addr: 'aws_vpc.b', reason: 'ABSENT', detail: 'CANARY-2' },
      { addr: 'aws_vpc.c', reason: 'UNOWNED', detail: '' },
    ],
    unowned: [{ addr: 'aws_vpc.c', type: 'aws_vpc', identity: 'CANARY-3', tofu_estate: 'other' }],
    adoptable: [{ addr: 'aws_vpc.d', type: 'aws_vpc', identity: 'CANARY-4', matched: [] }],
    foreign: [{ type: 'aws_vpc', identity: 'vpc-1' }],
    controller_held: [{ type: 'aws_vpc', identity: 'vpc-2' }],
  },
  'a choudoufu listing': {
    estate: 'shop',
    config_dir: '.',
    items: [
      {
        id: 'arn:x',
        type: 'aws_vpc',
        address: 'aws_vpc.a',
        declared: false,
        source: 'tagging',
        tags: { a: 'CANARY-1' },
      },
    ],
    gaps: [{ address: 'aws_vpc.b', type: 'aws_vpc', rung: 'record', detail: 'CANARY-2' }],
  },
  'a chant live diff': {
    environment: 'p',
    lexicons: {
      aws: {
        resources: {
          missing: ['a'],
          orphan: ['b'],
          disappeared: ['c'],
          unchanged: ['d'],
          runtimeChildren: [{ name: 'e', type: 'Pod', owner: 'd' }],
          driftedSinceSnapshot: [
            { name: 'f', type: 'T', changes: [{ path: 'x.y', oldValue: 'CANARY-1', newValue: { z: ['CANARY-2'] } }] },
          ],
          unobserved: [{ name: 'g', reason: 'no-reader', detail: 'CANARY-3' }],
        },
        observed: { d: { type: 'T', attributes: { x: 'CANARY-4' } } },
        deep: {
          drifted: [{ name: 'd', type: 'T', changes: [{ path: 'p', kind: 'changed', declared: 'CANARY-5', live: 1 }] }],
          unobserved: [{ name: 'f', reason: 'filtered' }],
        },
      },
    },
  },
  'a chant component status': {
    env: 'p',
    rows: [
      {
        component: 'web',
        reconciliation: 'unknown',
        live: true,
        detail: 'CANARY-1',
        unobserved: { reason: 'no-reader' },
      },
    ],
  },
};

/** Expects records, or a rejection with a position and no content. */
function outcome(input: Uint8Array): 'read' | 'refused' {
  try {
    read(input);
    return 'read';
  } catch (thrown) {
    if (!(thrown instanceof UnreadableError)) throw thrown;
    expect(thrown.message).not.toContain('CANARY');
    return 'refused';
  }
}

/** Lists the paths in a document. */
function placesOf(value: Json, segments: readonly (string | number)[] = []): (readonly (string | number)[])[] {
  const inside = isList(value)
    ? value.flatMap((item, index) => placesOf(item, [...segments, index]))
    : isMap(value)
      ? Object.entries(value).flatMap(([name, held]) => placesOf(held, [...segments, name]))
      : [];
  return [segments, ...inside];
}

function withAt(value: Json, segments: readonly (string | number)[], change: (held: Json) => unknown): unknown {
  const [step, ...rest] = segments;
  if (step === undefined) return change(value);
  if (isList(value)) return value.map((item, index) => (index === step ? withAt(item, rest, change) : item));
  return Object.fromEntries(
    Object.entries(value as JsonMap).map(([name, held]) => [name, name === step ? withAt(held, rest, change) : held]),
  );
}

/** Replacement values of every JSON type, plus edge cases. */
const swaps: readonly unknown[] = [
  null,
  true,
  0,
  -1,
  2 ** 53,
  1.5,
  '',
  'CANARY-swapped',
  '\0',
  '__proto__',
  [],
  [null],
  {},
  { a: { b: [] } },
];

const documentOf = (path: string): Json =>
  path.endsWith('.ndjson')
    ? recording(path)
        .toString()
        .trim()
        .split('\n')
        .map((one) => JSON.parse(one) as Json)
    : recorded(path);
const written = (path: string, document: unknown): Uint8Array =>
  bytesOf(
    path.endsWith('.ndjson') && Array.isArray(document)
      ? document.map((event) => JSON.stringify(event)).join('\n')
      : (JSON.stringify(document) ?? ''),
  );

describe('a malformed recording is read correctly or rejected', () => {
  it.each(all)('%s, truncated anywhere', (path) => {
    const bytes = recording(path);
    for (let at = 0; at < bytes.length; at += Math.max(1, Math.floor(bytes.length / 24))) {
      // Truncation is only harmless after a stream's summary.
      const found = outcome(bytes.subarray(0, at));
      if (!/^\s*$|^[^\n]*"cancelEvent"[^\n]*\s*$/.test(bytes.subarray(at).toString())) expect(found).toBe('refused');
    }
  });

  it.each(oneOfEach)('%s, with any value replaced', async (path) => {
    const document = documentOf(path);
    const places = placesOf(document);
    await fc.assert(
      fc.property(fc.nat(places.length - 1), fc.constantFrom(...swaps), (place, swap) => {
        outcome(
          written(
            path,
            withAt(document, places[place] ?? [], () => swap),
          ),
        );
      }),
      { numRuns: 200, seed: 7 },
    );
  });

  it.each(oneOfEach)('%s, with any key left out, and any list doubled', async (path) => {
    const document = documentOf(path);
    const places = placesOf(document);
    await fc.assert(
      fc.property(fc.nat(places.length - 1), fc.boolean(), (place, doubled) => {
        const change = (held: Json): unknown => (doubled && isList(held) ? [...held, ...held] : undefined);
        outcome(written(path, withAt(document, places[place] ?? [], change)));
      }),
      { numRuns: 120, seed: 7 },
    );
  });

  it.each(oneOfEach)('%s, with invalid UTF-8', async (path) => {
    const bytes = recording(path);
    await fc.assert(
      fc.property(fc.nat(bytes.length - 1), fc.constantFrom(0xff, 0xc0, 0x80, 0x00, 0x1f), (at, byte) => {
        const broken = Buffer.from(bytes);
        broken[at] = byte;
        expect(outcome(broken)).toBe('refused');
      }),
      { numRuns: 30, seed: 7 },
    );
  });

  it.each(oneOfEach)('%s, with a duplicate key', (path) => {
    const text = recording(path).toString();
    const first = /"(\w+)":/.exec(text)?.[0] ?? '';
    expect(() => read(text.replace(first, `${first}1,${first}`))).toThrow('duplicate key');
  });
});

describe.each(Object.entries(described))('%s, malformed', (kind, document) => {
  const places = placesOf(document);

  it('is detected before mutation', () => {
    expect(read(document as object).kind).toBe(kind);
  });

  it('is read correctly or rejected after any mutation', () => {
    const text = JSON.stringify(document);
    for (const [index, segments] of places.entries()) {
      for (const swap of swaps) outcome(bytesOf(JSON.stringify(withAt(document, segments, () => swap)) ?? ''));
      outcome(bytesOf(JSON.stringify(withAt(document, segments, () => undefined)) ?? ''));
      outcome(
        bytesOf(JSON.stringify(withAt(document, segments, (held) => (isList(held) ? [...held, ...held] : held))) ?? ''),
      );
      expect(outcome(bytesOf(text.slice(0, Math.floor((text.length * index) / places.length))))).toBe('refused');
    }
  });
});

it('a truncated, reordered or duplicated plunge stream is read correctly or rejected', () => {
  const of = { member: 'theirs', engine: 'plunge', read: 'refresh' } as const;
  const records = ['a', 'b', 'c'].map((name) =>
    driftRecord({
      ...of,
      address: `urn:pulumi:dev::p::t:m:T::${name}`,
      node: null,
      observedAt: '2026-11-30T10:00:00Z',
      status: 'in-sync',
      evidence: { command: 'CANARY' },
    }),
  );
  const text = [driftStart(of, records), ...records.map(driftLine), driftSettle(of, records)].map(encodeDriftLine);
  const whole = text.join('');
  for (let at = 0; at < whole.length; at += 7) outcome(bytesOf(whole.slice(0, at)));
  for (const first of text.keys()) {
    for (const second of text.keys()) {
      const order = text.toSpliced(first, 1, text[second] ?? '');
      if (outcome(bytesOf(order.join(''))) !== 'read') continue;
      // An expected address without a record must never be in sync.
      const reported = new Set(
        order.flatMap((one) => /::([abc])"/.exec(one.startsWith('{"type":"drift-record"') ? one : '')?.[1] ?? []),
      );
      for (const { address, status } of read(order.join('')).reading.records)
        expect(status).toBe(reported.has(address.at(-1) ?? '') ? 'in-sync' : 'not-observed');
    }
  }
});

describe('number precision', () => {
  const drift = (before: string, after: string) =>
    `{"format_version":"1.2","resource_drift":[{"address":"x.y","mode":"managed","type":"x","change":{"actions":["update"],"before":{"n":${before}},"after":{"n":${after}}}}]}`;

  it('keeps numbers beyond 2^53 apart, and shows every digit', () => {
    const { records } = read(drift('9007199254740992', '9007199254740993'), {
      show: [{ type: 'x', segments: ['n'] }],
    }).reading;
    expect(records[0]?.attributes).toEqual([{ path: 'n', before: 9007199254740992, after: '9007199254740993' }]);
    const huge = read(drift('1e999', '2e999')).reading.records[0];
    expect(huge?.attributes).toEqual([{ path: 'n' }]);
  });

  it('treats two notations of a small number as equal', () => {
    expect(read(drift('1.0', '1')).reading.records[0]).toMatchObject({
      status: 'drifted',
      attributesUnobserved: { reason: 'cannot-read' },
    });
  });
});

describe('syntax errors', () => {
  const nested = (depth: number) => `${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}`;

  it.each([
    ['nothing', '', 'it is empty'],
    ['nothing but space', ' \n\t ', 'it is empty'],
    ['plain text', 'Error: CANARY went wrong', 'line 1, column 1'],
    ['a list', '[]', 'expected a JSON object'],
    ['a lone word', 'null', 'expected a JSON object'],
    ['JSON of some other kind', '{"CANARY":1}', 'unknown JSON document format'],
    ['half a character', '{"format_version":"\\ud800"}', 'lone surrogate in a string, on line 1, column 19'],
    ['a control character', '{\n"format_version":"\u0001"}', 'control character in a string, on line 2, column 19'],
    ['an escape of another language', '{"a":"\\x41"}', 'column 7'],
    ['a comma too many', '{"a":1,}', 'a key is missing, on line 1, column 8'],
    ['a number of another language', '{"a":01}', 'column 7'],
    ['a mark of the end of a file', '{"a":1}\0', 'unexpected text after'],
    ['too deep', nested(maxJsonDepth + 2), `deeper than ${maxJsonDepth}`],
    ['much too deep', nested(100_000), `deeper than ${maxJsonDepth}`],
  ])('%s', (_, text, where) => {
    expect(() => read(text)).toThrow(where);
    expect(() => read(text)).not.toThrow('CANARY');
  });

  it.each([
    ['UTF-16, as PowerShell writes it', Buffer.from('\ufeff{"format_version":"1.0"}', 'utf16le'), 'UTF-16'],
    ['Latin-1', Buffer.from('{\n"caf\u00e9":1}', 'latin1'), 'on line 2'],
  ])('%s', (_, bytes, where) => {
    expect(() => read(bytes)).toThrow(where);
  });

  it('rejects oversized input before parsing', () => {
    expect(() => read(new Uint8Array(129 * 1024 * 1024))).toThrow('larger than 128 MiB');
  });

  it('accepts a byte order mark and CRLF', () => {
    expect(read('\ufeff{\r\n"format_version": "1.0",\r\n"values": null}\r\n').reading.records).toEqual([]);
    expect(
      read(recording('pulumi/refresh-clean.ndjson').toString().replaceAll('\n', '\r\n')).reading.records,
    ).toHaveLength(6);
  });
});
