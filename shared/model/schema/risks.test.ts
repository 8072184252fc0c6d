import { expect, test } from 'vitest';
import type { SchemaDifference } from './difference.ts';
import type { SchemaEvidence } from './forecast.ts';
import { hasNewRisks, risksOf, type SchemaRisks } from './risks.ts';

const legacy = { is: 'dropped', kind: 'column', name: 'users.legacy' } as const;
const evidence = (run: string, more: Partial<SchemaDifference>): SchemaEvidence => ({
  source: { is: 'rehearsal' },
  run,
  at: run,
  migrations: { paths: ['1.sql'], total: 1 },
  difference: { is: 'read', changes: [], durationMs: run.length, ...more },
});

test('row estimates, times, runs and harmless changes are no part of the risks', () => {
  const one = evidence('one', { changes: [{ ...legacy, rows: 1 }] });
  const other = evidence('other', {
    changes: [
      { ...legacy, rows: 2 },
      { is: 'added', kind: 'table', name: 't' },
    ],
  });

  expect([risksOf({ evidence: [one] }), risksOf({ evidence: [other, one] })]).toEqual([
    { losses: [legacy] },
    { losses: [legacy] },
  ]);
});

test('an omitted loss is a risk, and a migration whose evidence comes later is none', () => {
  const cut = evidence('one', { omitted: { changes: 5, losses: 2 } });

  expect(risksOf({ evidence: [cut], unrehearsed: { paths: ['2.sql'], total: 1, comesLater: true } })).toEqual({
    omitted: 2,
  });
});

const open = (...paths: string[]): SchemaRisks => ({ unrehearsed: { paths, total: paths.length } });

test.each<[string, SchemaRisks | undefined, SchemaRisks, boolean]>([
  ['a first loss', {}, { losses: [legacy] }, true],
  ['a loss in a plan that was not bound', undefined, { losses: [legacy] }, true],
  ['a loss in place of an unrehearsed file', open('1.sql'), { losses: [legacy] }, true],
  ['more omitted losses', { omitted: 1 }, { omitted: 2 }, true],
  ['another unrehearsed file', open('1.sql'), open('2.sql'), true],
  ['files that can no longer be listed', open('1.sql'), open(), true],
  ['the same loss', { losses: [legacy] }, { losses: [legacy] }, false],
  ['fewer unrehearsed files', open('1.sql', '2.sql'), open('2.sql'), false],
])('[MUT-1134] tells whether %s is new', (_case, known, fresh, isNew) => {
  expect(hasNewRisks(known, fresh)).toBe(isNew);
});
