import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import { encryptionKey, fingerprintKey } from '../../../secrets/keys.ts';
import type { ResolvedStack } from '../job/job.ts';
import { unknownEntry } from './entry.ts';
import { encryptInputs } from './inputs.ts';
import { lastApplyOf, withRoomForValues } from './record.ts';

const secret = 'k'.repeat(32);
const ports = {
  keys: { fingerprint: fingerprintKey(secret), sealing: encryptionKey(secret, randomBytes) },
  redactor: { mask: (text: string) => text },
} as Parameters<typeof lastApplyOf>[0]['ports'];
const identity = { adapter: 'terraform', account: {}, key: 'app' };
const resolved = {
  identity,
  commit: 'first',
  stack: { tool: 'tofu', root: { path: 'app', varFiles: [] }, variables: {}, secretVariables: [] },
} as unknown as ResolvedStack;
const factsAt = (serial: number) => ({ lineage: 'one', serial, resources: ['a'], providers: [] });
const valuesAt = (serial: number, digests = '') => ({ key: 'key', lineage: 'one', serial, digests });
const stack = {
  ...encryptInputs(ports, resolved),
  observed: { ...factsAt(1), sequence: '1', scope: 'main' },
  values: valuesAt(1),
};
const entry = {
  ...identity,
  sequence: '1',
  cleanAt: '2026-01-01T00:00:00Z',
  kind: 'stack',
  record: stack,
} as unknown as StackEntry;

const lastApply = (line: object, of = resolved) =>
  lastApplyOf({ ports, run: { id: 'now' }, ledger: { entries: [entry], ...line } as unknown as LedgerLine }, of)
    .lastApply;

it('a job gets the applied values, and whether its code is the released one', () => {
  expect(lastApply({})).toEqual({ state: { lineage: 'one', serial: 1 }, values: valuesAt(1), isReleased: true });
  expect(lastApply({}, { ...resolved, commit: 'next' })).not.toHaveProperty('isReleased');
});

it('an apply that outlived its run counts as Lockkeeper’s', () => {
  const left = { run: 'earlier', did: 'applied', observed: { ...factsAt(2), values: valuesAt(2) } };
  expect(lastApply({ left })).toMatchObject({ state: { serial: 2 }, values: valuesAt(2) });
  expect(lastApply({ left: { ...left, observed: factsAt(2) } })).not.toHaveProperty('values');
});

it.each([
  ['is still running', { external: { run: 'earlier' } }],
  ['was lost with its run', { left: { run: 'earlier', did: 'gone' } }],
  ['ended without a result', { entries: [unknownEntry(entry, 'earlier')] }],
])('nothing is attributed while an apply of Lockkeeper %s', (_, line) => {
  expect(lastApply(line)).toBeUndefined();
});

it('a ledger item gives up the digests before it overflows', () => {
  const wide = { ...entry, record: { ...stack, values: valuesAt(1, 'x'.repeat(80_000)) } };
  expect(withRoomForValues([wide])).toEqual([wide]);
  expect(JSON.stringify(withRoomForValues(Array(4).fill(wide)))).not.toContain('digests');
});
