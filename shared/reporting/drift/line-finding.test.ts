import { expect, it } from 'vitest';
import { entryCodec } from '../../model/ledger/codec.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import { buildLineFinding } from './line-finding.ts';

const created = { createdBy: 'lockkeeper', run: 'first' };

it.each([
  ['updated a resource', [created, { ...created, updatedBy: 'last' }], 'last'],
  ['only marked an orphan', [{ ...created, orphan: true }], 'first'],
  ['only adopted a matching resource', [{ createdBy: 'adopted', run: 'last' }], 'last'],
  ['wrote nothing after two others', [created, { ...created, updatedBy: 'second' }], 'last'],
])('names the only writer, or else the last run, if that run %s', (_case, entries, expected) => {
  const ledger = { lastRun: 'last', entries: entries.map(entryCodec.decode) } as unknown as LedgerLine;
  const [run, line] = [{ id: 'scan' } as Run, { spec: { kind: 'inline', id: 'a' } } as RunLine];

  expect(buildLineFinding({ run, line, known: undefined, ledger }).lastRun).toBe(expected);
});
