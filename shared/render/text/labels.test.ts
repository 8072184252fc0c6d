import { describe, expect, it } from 'vitest';
import { lineOf } from '../../../test/support/reports/report.ts';
import { count, lineStyle, statusStyles } from './labels.ts';

describe('line status labels', () => {
  it.each([
    ['create', '+'],
    ['update', '~'],
    ['unchanged', '='],
    ['pending', '?'],
    ['blocked', '!'],
    ['error', '!'],
    ['applied', '+'],
    ['waiting', '?'],
    ['skipped', '?'],
    ['failed', '!'],
  ] as const)('%s shows as %s in a terminal', (status, symbol) => {
    expect(statusStyles[status].symbol).toBe(symbol);
  });

  it('distinguish unapplied changes from those applied in an earlier round', () => {
    const planned = lineOf('db', { status: 'create' });
    expect(lineStyle(planned, { kind: 'apply', status: 'awaiting' })).toMatchObject({
      symbol: '+',
      word: 'create',
      tone: 'done',
    });
    expect(lineStyle(planned, { kind: 'plan', status: 'failed' })).toMatchObject({ word: 'create' });
    expect(lineStyle(planned, { kind: 'apply', status: 'rejected' })).toMatchObject({
      symbol: '=',
      word: 'not applied (create)',
      tone: 'same',
    });
    expect(lineStyle(lineOf('db'), { kind: 'apply', status: 'cancelled' })).toMatchObject({ word: 'applied' });
    const unchanged = lineOf('db', { status: 'unchanged' });
    expect(lineStyle(unchanged, { kind: 'apply', status: 'complete' }).word).toBe('unchanged');
    expect(
      lineStyle({ ...unchanged, earlier: ['Neon branch live'] }, { kind: 'apply', status: 'complete' }),
    ).toMatchObject({
      symbol: '+',
      word: 'already applied',
    });
  });

  it.each([
    [['create', 'unchanged'], '+'],
    [['update'], '~'],
    [['create', 'delete'], '~'],
    [['delete'], '-'],
  ] as const)('an applied line with %j shows as %s', (kinds, symbol) => {
    const changes = kinds.map((kind) => ({ key: kind, label: kind, kind, fields: [] }));
    expect(lineStyle(lineOf('stack', { changes }))).toMatchObject({ symbol, word: 'applied' });
  });

  it('count pluralizes', () => {
    expect([count(0, 'line'), count(1, 'line'), count(2, 'line'), count(2, 'entry', 'entries')]).toEqual([
      '0 lines',
      '1 line',
      '2 lines',
      '2 entries',
    ]);
  });
});
