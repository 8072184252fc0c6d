import { describe, expect, it } from 'vitest';
import type { Entry } from '../../model/ledger/entry.ts';
import type { ResourceEntry } from '../../model/ledger/resource-entry.ts';
import { recordsOfLedger } from './records-of-ledger.ts';

const entry = (key: string, more: Partial<ResourceEntry> = {}): Entry => ({
  kind: 'resource',
  adapter: 'vercel',
  op: 'env',
  opVersion: 1,
  provider: {},
  account: {},
  key,
  id: 'id-1',
  label: key,
  createdBy: 'lockkeeper',
  run: 'r1',
  fence: 1,
  sequence: '1',
  ...more,
});
const read = (ledger: readonly { line: string; entries: readonly Entry[] }[], ...declared: string[]) =>
  recordsOfLedger({
    plan: 'shop',
    ledger,
    declared: declared.map((id) => ({ id, adapter: 'vercel', op: 'env' })),
    observedAt: '2026-11-30T10:00:00.000Z',
  }).map(({ address, status, read: way, unobserved, ownership, evidence }) => ({
    address,
    status,
    way,
    unobserved,
    ownership,
    evidence,
  }));

describe('the ledger as drift records', () => {
  it('marks entries as recorded and lines without entries as pending', () => {
    expect(
      read(
        [
          { line: 'web', entries: [entry('a'), entry('b')] },
          { line: 'gone', entries: [] },
        ],
        'web',
        'db',
        'gone',
      ),
    ).toMatchObject([
      { address: 'web["a"]', status: 'recorded', way: 'state', ownership: { verdict: 'owned', by: 'record' } },
      { address: 'web["b"]', status: 'recorded' },
      { address: 'db', status: 'pending' },
      { address: 'gone', status: 'pending' },
    ]);
  });

  it('identifies unfinished creates and orphans', () => {
    expect(
      read([{ line: 'web', entries: [entry('a', { createdBy: 'intent' }), entry('b', { orphan: true })] }]),
    ).toMatchObject([
      { address: 'web["a"]', status: 'not-observed', unobserved: { reason: 'in-motion' } },
      { address: 'web["b"]', status: 'recorded', evidence: { engineCode: 'orphan' } },
    ]);
  });
});
