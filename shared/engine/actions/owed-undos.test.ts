import { expect, test } from 'vitest';
import { type ActionUndos, lacksUndo, undoRequestsOf } from '../../model/ledger/action-entry.ts';
import type { StoredRequest } from '../../model/op/kinds.ts';
import { afterEdit, afterRequest, droppedNote } from './owed-undos.ts';

const key = { key: 'current', mac: 'ab12' };
const remove = (id: string | number): StoredRequest => ({ method: 'DELETE', path: `/apps/${id}` });
const [a, b, c] = [remove('a'), remove('b'), remove('c')];

test('an identical undo is owed once, and a single one is stored as 0.2.0 stored it', () => {
  expect(afterRequest({ undo: a }, key, a)).toEqual({ undos: { undo: a }, dropped: [] });
  expect(afterRequest({ undo: b, earlier: [a] }, key, a).undos).toEqual({ undo: a, earlier: [b] });
});

test('an edit corrects only the undo of the last request', () => {
  expect(afterEdit({ undo: b, earlier: [a] }, c).undos).toEqual({ undo: c, earlier: [a] });
  expect(afterEdit({ undo: a, unbuilt: key }, c).undos).toEqual({ undo: c, earlier: [a] });
});

test('the oldest undo is dropped and reported when the list is full', () => {
  let undos: ActionUndos = {};
  for (let id = 1; id <= 50; id++) ({ undos } = afterRequest(undos, key, remove(id)));
  expect(lacksUndo(undos)).toBe(false);
  const owed = afterRequest(undos, key, a);
  expect(undoRequestsOf(owed.undos)).toHaveLength(50);
  expect(lacksUndo(owed.undos)).toBe(true);
  expect(droppedNote(owed).notes?.['undo']).toContain('`DELETE /apps/1`');
});

test('after a failed removal, a request drops the undos that were sent and reports the refused one', () => {
  const before: ActionUndos = { undo: c, earlier: [b, a], removal: { sent: 1, refused: true } };
  expect(afterRequest(before, key, c)).toEqual({ undos: { undo: c, earlier: [a], incomplete: true }, dropped: [b] });
});

test('only a repeat with an idempotency key provides the undo of a lost response', () => {
  const { undos } = afterRequest({}, key, 'unbuilt');
  expect(lacksUndo(afterRequest(undos, key, { ...a, keyHeader: 'Idempotency-Key' }).undos)).toBe(false);
  expect(lacksUndo(afterRequest(undos, key, a).undos)).toBe(true);
});
