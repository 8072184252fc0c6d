import { describe, expect, test } from 'vitest';
import type { Effect } from '../../../test/support/faults/store-faults.ts';
import { countingIds } from '../../../test/support/ports/counting-ids.ts';
import { memoryTable, written } from '../../../test/support/ports/memory-table.ts';
import { scopeKey } from '../../table/keys.ts';
import {
  addOpenRun,
  dropNotes,
  dropOpenRuns,
  ensureHead,
  type Head,
  noteEvent,
  readHead,
  saveHead,
  withCommit,
} from './head.ts';
import { LedgerConflict } from './ledger-line.ts';

const address = { repository: '71', plan: 'main', environment: 'preview', scope: 'pr-7' };
const scope = scopeKey(address);
const lease = (fence: number) => ({ fence, deadline: Number.MAX_SAFE_INTEGER });
const isHead = written('SCOPE#', 'HEAD');

async function harness() {
  const memory = memoryTable();
  const writer = { table: memory.table, ids: countingIds() };
  const read = async () => (await readHead(memory.table, scope)) as Head;
  await ensureHead(writer, address, lease(1));
  return { memory, writer, read };
}

test('a head is created once and indexed by repository', async () => {
  const { memory, writer, read } = await harness();
  const before = await read();
  expect(await ensureHead(writer, address, lease(2))).toEqual(before);
  const listed = await memory.table.list({ index: 'repo', partition: '71', prefix: 'scope#pr-7#' });
  expect(listed.map((item) => item['address'])).toEqual([address]);
});

test('notes and open runs come and go without touching version or fence (P5)', async () => {
  const { writer, read } = await harness();
  const before = await read();
  await noteEvent(writer, scope, 'deployed');
  await addOpenRun(writer, scope, 'one');
  expect(await read()).toEqual({ ...before, notes: ['deployed'], openRuns: ['one'] });
  await saveHead(writer, scope, lease(1), before, { settled: { run: 'one', fence: 1 } });
  expect(await read()).toMatchObject({ notes: ['deployed'], openRuns: ['one'] });
});

test('removing notes keeps ones added meanwhile (P5)', async () => {
  const { writer, read } = await harness();
  await noteEvent(writer, scope, 'first');
  const { notes } = await read();
  await noteEvent(writer, scope, 'second');
  await dropNotes(writer, scope, notes);
  expect((await read()).notes).toEqual(['second']);
});

test('an event for a scope without a head creates nothing', async () => {
  const memory = memoryTable();
  const writer = { table: memory.table, ids: countingIds() };
  expect(await noteEvent(writer, scope, 'deployed')).toBe(false);
  await addOpenRun(writer, scope, 'one');
  await dropOpenRuns(writer, scope, ['one']);
  await dropNotes(writer, scope, ['deployed']);
  expect(memory.items()).toEqual([]);
});

test('saving a head requires its version and a current fence (I9)', async () => {
  const { writer, read } = await harness();
  const stale = await read();
  await saveHead(writer, scope, lease(2), stale, { receipt: 'r' });
  await expect(saveHead(writer, scope, lease(2), stale, {})).rejects.toBeInstanceOf(LedgerConflict);
  await expect(saveHead(writer, scope, lease(1), await read(), {})).rejects.toBeInstanceOf(LedgerConflict);
});

test('a tombstone stays until explicitly removed', async () => {
  const { writer, read } = await harness();
  await saveHead(writer, scope, lease(1), await read(), { tombstone: { run: 'one', at: 'now' } });
  await saveHead(writer, scope, lease(1), await read(), { settled: { run: 'one', fence: 1 } });
  expect((await read()).tombstone).toEqual({ run: 'one', at: 'now' });
  await saveHead(writer, scope, lease(1), await read(), {}, ['tombstone']);
  expect(await read()).not.toHaveProperty('tombstone');
});

describe('a history of applied commits', () => {
  test('gets each commit once in a row, and forgets the oldest', () => {
    expect(withCommit([{ sha: 'a', at: '1' }], 'a', '2')).toEqual([{ sha: 'a', at: '1' }]);
    const long = Array.from({ length: 50 }, (_, at) => ({ sha: `c${at}`, at: `${at}` }));
    const longer = withCommit(long, 'new', 'now');
    expect([longer.length, longer.at(0)?.sha, longer.at(-1)?.sha]).toEqual([50, 'c1', 'new']);
  });
});

test.each<Effect>(['done', 'never'])('every head write survives a lost response (%s)', async (effect) => {
  const memory = memoryTable();
  const writer = { table: memory.table, ids: countingIds() };
  const read = async () => (await readHead(memory.table, scope)) as Head;
  memory.faults.loseResponse(isHead, effect);
  await ensureHead(writer, address, lease(1));
  memory.faults.loseResponse(isHead, effect);
  expect(await noteEvent(writer, scope, 'deployed')).toBe(true);
  memory.faults.loseResponse(isHead, effect);
  await addOpenRun(writer, scope, 'one');
  memory.faults.loseResponse(isHead, effect);
  const saved = await saveHead(writer, scope, lease(2), await read(), { receipt: 'r' });
  expect(await read()).toEqual({ ...saved, notes: ['deployed'], openRuns: ['one'] });
  memory.faults.loseResponse(isHead, effect);
  await dropNotes(writer, scope, ['deployed']);
  memory.faults.loseResponse(isHead, effect);
  await dropOpenRuns(writer, scope, ['one']);
  expect(await read()).toMatchObject({ notes: [], openRuns: [] });
});
