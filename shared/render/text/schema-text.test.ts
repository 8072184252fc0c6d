import { describe, expect, it } from 'vitest';
import type { SchemaChange } from '../../model/schema/difference.ts';
import { durationText, schemaChangeText } from './schema-text.ts';

const legacy = { is: 'dropped', kind: 'column', name: 'users.legacy' } as const;

describe('the words for a schema change', () => {
  it.each<[SchemaChange, string]>([
    [{ ...legacy, rows: 49_873 }, 'drops `users.legacy`, about 50,000 rows'],
    [{ ...legacy, rows: 1_234_567 }, 'drops `users.legacy`, about 1,200,000 rows'],
    [{ ...legacy, rows: 1 }, 'drops `users.legacy`, about 1 row'],
    [{ ...legacy, rows: 0 }, 'drops `users.legacy`, estimated at no rows'],
    [legacy, 'drops `users.legacy`, row count unknown'],
    [{ is: 'dropped', kind: 'table', name: 'billing.old', rows: 72 }, 'drops table `billing.old`, about 72 rows'],
    [{ is: 'dropped', kind: 'index', name: 'by_mail', rows: 72 }, 'drops index `by_mail`'],
    [{ is: 'emptied', kind: 'table', name: 'jobs', rows: 995 }, 'empties table `jobs`, about 1,000 rows'],
    [{ is: 'rewritten', kind: 'table', name: 'orders' }, 'rewrites table `orders` under an exclusive lock'],
    [{ is: 'renamed', kind: 'table', name: 'people', from: 'users' }, 'renames table `users` to `people`'],
    [
      { is: 'retyped', kind: 'column', name: 'a.n', from: 'integer', to: 'bigint' },
      'changes `a.n` from `integer` to `bigint`',
    ],
    [{ is: 'altered', kind: 'column', name: 'a.n', how: 'not-null' }, 'requires a value in `a.n` (NOT NULL)'],
  ])('words %j', (change, text) => {
    expect(schemaChangeText(change)).toBe(text);
  });

  it('says whose rows it counted, and what has already happened', () => {
    const change = { ...legacy, rows: 120 };

    expect(schemaChangeText(change, { rowsOf: 'staging' })).toBe('drops `users.legacy`, about 120 rows in `staging`');
    expect(schemaChangeText(change, { tense: 'past' })).toBe('dropped `users.legacy`, about 120 rows');
  });

  it.each([
    [40, 'under 0.1 s'],
    [1740, '1.7 s'],
    [9990, '10 s'],
    [59_700, '1 min'],
    [3_725_000, '1 h 2 min 5 s'],
  ])('words a duration of %i ms', (ms, text) => {
    expect(durationText(ms)).toBe(text);
  });
});
