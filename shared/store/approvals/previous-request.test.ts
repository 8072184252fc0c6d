import { describe, expect, it } from 'vitest';
import type { ShownValue } from '../../model/op/value.ts';
import type { LineReport } from '../../model/run/report.ts';
import { changedLiterals } from './previous-request.ts';

const literal = (value: string): ShownValue => ({ state: 'literal', value });
const line = (id: string, after: ShownValue, path = 'value', key = 'thing:x'): LineReport => ({
  id,
  adapter: 'x',
  op: 'things',
  status: 'update',
  changes: [{ key, kind: 'update', label: key, fields: [{ path, before: { state: 'sensitive' }, after }] }],
  outputs: {},
});

describe('literal values of consecutive plans', () => {
  it('are both shown when they differ', () => {
    const moved = { line: 'a', label: 'thing:x', path: 'value', before: literal('one'), after: literal('two') };
    expect(changedLiterals([line('a', literal('one'))], [line('a', literal('two'))])).toEqual([moved]);
  });

  it('are shown with a placeholder when only one is literal', () => {
    const secret: ShownValue = { state: 'secret', ref: 'env://KEY' };
    expect(changedLiterals([line('a', literal('one'))], [line('a', secret)])).toMatchObject([
      { before: literal('one'), after: secret },
    ]);
    expect(changedLiterals([line('a', secret)], [line('a', literal('one'))])).toMatchObject([
      { before: secret, after: literal('one') },
    ]);
  });

  it.each<[string, LineReport]>([
    ['stayed', line('a', literal('one'))],
    ['stand in another line', line('b', literal('two'))],
    ['are of another resource', line('a', literal('two'), 'value', 'thing:y')],
    ['are another attribute', line('a', literal('two'), 'other')],
  ])('are omitted when they %s', (_what, now) =>
    expect(changedLiterals([line('a', literal('one'))], [now])).toEqual([]),
  );

  it('are omitted when both are sensitive', () => {
    expect(
      changedLiterals([line('a', { state: 'sensitive' })], [line('a', { state: 'sensitive', ref: 'b.url' })]),
    ).toEqual([]);
  });
});
