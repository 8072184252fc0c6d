import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LockkeeperError } from '../../errors/error.ts';
import { driftRecord } from './drift-record.ts';
import { foldDriftLines } from './fold-stream.ts';
import { type DriftFields, statuses } from './record.ts';
import { decodeDriftLine, decodeDriftLines, driftLine, driftSettle, driftStart, encodeDriftLine } from './stream.ts';

const now = '2026-11-30T12:00:00Z';
const of = { member: 'shop', engine: 'plunge', read: 'refresh' } as const;
const record = (address: string, more: Partial<DriftFields> = {}) =>
  driftRecord({ ...of, address, node: null, observedAt: '2026-11-30T10:00:00Z', status: 'in-sync', ...more });

const start = (...expected: string[]) =>
  encodeDriftLine(
    driftStart(
      of,
      expected.map((address) => ({ address })),
    ),
  );
const recordLine = (...args: Parameters<typeof record>) => encodeDriftLine(driftLine(record(...args)));
const settle = (...records: ReturnType<typeof record>[]) => encodeDriftLine(driftSettle(of, records));
const lines = (...objects: object[]) => objects.map((one) => `${JSON.stringify(one)}\n`).join('');

const fold = (text: string) => {
  const { records, defects } = foldDriftLines(decodeDriftLines(text), now);
  return { found: records.map(({ address, read, status }) => [address, read, status].join(' ')), defects };
};
const refusedAt = (text: string): unknown => {
  try {
    foldDriftLines(decodeDriftLines(text), now);
    return undefined;
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError)) throw thrown;
    expect(JSON.stringify(thrown.problem)).not.toContain('CANARY');
    return [thrown.code, thrown.problem.details?.['line']];
  }
};

describe('a complete stream', () => {
  it('yields sorted records, with later lines replacing earlier ones', () => {
    const text =
      start('a', 'b') +
      recordLine('b') +
      recordLine('a') +
      recordLine('b', { status: 'missing' }) +
      settle(record('a'), record('b', { status: 'missing' }));
    expect(fold(text)).toEqual({ found: ['a refresh in-sync', 'b refresh missing'], defects: [] });
  });

  it('reports an expected address without a record as not-reached', () => {
    const expected = [{ address: 'a', node: 'shop/a["x"]', instanceOf: 'shop/a', resourceType: 't' }, { address: 'b' }];
    const first = driftStart(of, expected, {
      at: '2026-11-30T11:00:00Z',
      fellBackFrom: 'live-read',
      evidence: { tool: 'plunge' },
    });
    const text = encodeDriftLine(first) + recordLine('b') + settle(record('b'));
    expect(foldDriftLines(decodeDriftLines(text), now).records[0]).toEqual({
      ...of,
      address: 'a',
      resourceType: 't',
      node: 'shop/a["x"]',
      instanceOf: 'shop/a',
      observedAt: '2026-11-30T11:00:00Z',
      fellBackFrom: 'live-read',
      status: 'not-observed',
      unobserved: { reason: 'not-reached' },
      evidence: { tool: 'plunge' },
    });
  });

  it('accepts a record from an earlier or concurrent read', () => {
    const state = { ...of, read: 'state' } as const;
    const recorded = () => recordLine('a', { read: 'state', status: 'recorded' });
    const ofState = encodeDriftLine(driftStart(state, []));
    const settled = (counts: object) => lines({ type: 'drift-settle', drift: 'v1', ...state, counts });
    expect(fold(start('a') + recorded() + settle(record('a', { read: 'state', status: 'recorded' }))).found).toEqual([
      'a state recorded',
    ]);
    expect(fold(ofState + start('a') + recorded() + settle() + settled({ recorded: 1 })).found).toEqual([
      'a state recorded',
    ]);
    expect(fold(ofState + recorded() + settled({ recorded: 1 }) + start('a') + settle()).found).toEqual([
      'a state recorded',
    ]);
  });

  it('allows consecutive and repeated reads', () => {
    const second = start('a', 'b') + recordLine('b') + settle(record('b'));
    expect(fold(start('a') + recordLine('a') + settle(record('a')) + second).found).toEqual([
      'a refresh not-observed',
      'b refresh in-sync',
    ]);
  });

  it('accepts bare addresses, CRLF, blank lines and a byte order mark', () => {
    const text = `\ufeff${lines({ type: 'drift-start', drift: 'v1', ...of, expected: ['a', { address: 'b' }] })}\n\r\n${recordLine('a').trim()}\r\n${settle(record('a')).trim()}`;
    expect(fold(text)).toEqual({ found: ['a refresh in-sync', 'b refresh not-observed'], defects: [] });
  });

  it('preserves unknown fields and cost statistics', () => {
    const text = recordLine('a').replace('{', '{"confidence":0.5,');
    expect(foldDriftLines(decodeDriftLines(start() + text + settle(record('a'))), now).records[0]).toMatchObject({
      confidence: 0.5,
    });
    const end = { type: 'drift-settle', drift: 'v1', ...of, counts: {}, reads: { calls: 7 }, later: true };
    expect(decodeDriftLine(JSON.stringify(end), 1)).toMatchObject({ reads: { calls: 7 }, later: true });
  });

  it('accepts counts that omit zeros or include unreached addresses', () => {
    const end = (counts: object) => lines({ type: 'drift-settle', drift: 'v1', ...of, counts });
    expect(fold(start('a', 'b') + recordLine('a') + end({ 'in-sync': 1 })).defects).toEqual([]);
    expect(fold(start('a', 'b') + recordLine('a') + end({ 'in-sync': 1, 'not-observed': 1 })).defects).toEqual([]);
  });
});

describe('an incomplete stream', () => {
  it('marks the rest as not-reached when truncated between lines', () => {
    expect(fold(start('a', 'b') + recordLine('a'))).toEqual({
      found: ['a refresh in-sync', 'b refresh not-observed'],
      defects: [{ what: 'cut', line: 2 }],
    });
  });

  it('keeps earlier records when truncated within a line', () => {
    const text = start('a', 'b') + recordLine('a') + recordLine('b').slice(0, 30);
    expect(fold(text)).toEqual({
      found: ['a refresh in-sync', 'b refresh not-observed'],
      defects: [{ what: 'cut', line: 3 }],
    });
  });

  it('reports wrong counts', () => {
    expect(fold(start('a', 'b') + recordLine('a') + settle(record('a'), record('b')))).toMatchObject({
      defects: [{ what: 'miscounted', line: 3 }],
    });
  });

  it('skips and reports unknown line types', () => {
    expect(
      fold(start('a') + lines({ type: 'drift-progress', at: 'CANARY' }) + recordLine('a') + settle(record('a'))),
    ).toEqual({
      found: ['a refresh in-sync'],
      defects: [{ what: 'unknown-type', line: 2 }],
    });
  });

  it.each([
    ['a record before a start', recordLine('a'), 'unstarted', 1],
    ['a record after its settle', start('a') + settle() + recordLine('a'), 'unstarted', 3],
    ['a record of another member', start() + recordLine('a', { member: 'other' }), 'unstarted', 2],
    ['a second settle', start('a') + recordLine('a') + settle(record('a')) + settle(), 'unstarted', 4],
    ['two starts of one read', start('a') + start('a') + recordLine('a'), 'restarted', 2],
  ])('keeps the records and reports %s', (_, text, what, line) => {
    expect(fold(text)).toMatchObject({
      found: ['a refresh in-sync'],
      defects: expect.arrayContaining([{ what, line }]),
    });
  });

  it.each([
    ['nothing at all', '', 1],
    ['an invalid JSON line', `${start('a')}CANARY\n${recordLine('a')}`, 2],
    ['a line that is not an object', `${start('a')}["CANARY"]\n`, 2],
    ['a line without a type', start('a') + lines({ CANARY: 1 }), 2],
    ['a record that breaks a rule', start('a') + lines({ type: 'drift-record', ...record('a'), status: 'CANARY' }), 2],
    ['another version', lines({ type: 'drift-start', drift: 'v2', ...of, expected: [] }), 1],
    ['a missing list of expected addresses', lines({ type: 'drift-start', drift: 'v1', ...of, expected: 'CANARY' }), 1],
    [
      'something expected without an address',
      lines({ type: 'drift-start', drift: 'v1', ...of, expected: [{ node: 'CANARY' }] }),
      1,
    ],
    ['an unknown engine', lines({ type: 'drift-start', drift: 'v1', ...of, engine: 'CANARY', expected: [] }), 1],
    ['no member', lines({ type: 'drift-start', drift: 'v1', ...of, member: '', expected: [] }), 1],
    ['an invalid timestamp', lines({ type: 'drift-start', drift: 'v1', ...of, expected: ['a'], at: '2026' }), 1],
    ['evidence in no form', lines({ type: 'drift-start', drift: 'v1', ...of, expected: ['a'], evidence: 'CANARY' }), 1],
    ['invalid counts', start() + lines({ type: 'drift-settle', drift: 'v1', ...of, counts: { drifted: 'CANARY' } }), 2],
  ])('is rejected for %s, with the line number but not its content (I1)', (_, text, line) => {
    expect(refusedAt(text)).toEqual(['DRIFT_INPUT_INVALID', line]);
  });
});

it('encoding and decoding round-trips', async () => {
  const status = fc.constantFrom(...statuses.filter((one) => one !== 'not-observed'));
  const found = fc.array(fc.tuple(fc.string({ minLength: 1, unit: 'grapheme' }), status), { maxLength: 8 });
  await fc.assert(
    fc.property(found, (pairs) => {
      const records = [...new Map(pairs).entries()].map(([address, one]) => record(address, { status: one }));
      const text =
        start(...records.map(({ address }) => address)) +
        records.map((one) => encodeDriftLine(driftLine(one))).join('') +
        settle(...records);
      const folded = foldDriftLines(decodeDriftLines(text), now);
      expect(folded.defects).toEqual([]);
      expect(new Set(folded.records.map((one) => JSON.stringify(one)))).toEqual(
        new Set(records.map((one) => JSON.stringify(one))),
      );
    }),
    { numRuns: 50 },
  );
});

it('a corrupted stream is folded or rejected without other errors', async () => {
  const whole =
    start('a', 'b') +
    recordLine('a') +
    recordLine('b', { status: 'drifted', attributes: [{ path: 'x', after: 1 }] }) +
    settle(record('a'));
  await fc.assert(
    fc.property(fc.nat(whole.length), fc.nat(whole.length), fc.string(), (from, to, put) => {
      try {
        foldDriftLines(
          decodeDriftLines(whole.slice(0, Math.min(from, to)) + put + whole.slice(Math.max(from, to))),
          now,
        );
      } catch (thrown) {
        expect(thrown).toBeInstanceOf(LockkeeperError);
      }
    }),
    { numRuns: 300 },
  );
});
