import { expect, test } from 'vitest';
import type { NewMigrations } from '../../../shared/model/ledger/migration-record.ts';
import type { SchemaEvidence, SchemaForecast } from '../../../shared/model/schema/forecast.ts';
import type { PlanWithRequests } from '../../../shared/store/approvals/find-plan.ts';
import { lineOf, reportOf } from '../../../test/support/reports/report.ts';
import { unknownsOf } from './approval-warnings.ts';
import type { Page } from './page.ts';
import { schemaView } from './schema.ts';

const evidence: SchemaEvidence = {
  source: { is: 'rehearsal' },
  run: 'r',
  at: '2026-03-01T06:30:00.000Z',
  migrations: { paths: ['1.sql'], total: 1 },
  difference: {
    is: 'read',
    changes: [{ is: 'dropped', kind: 'column', name: 'users.legacy', rows: 49_873 }],
    durationMs: 400,
  },
};

const requestOf = (forecast: SchemaForecast | undefined) =>
  reportOf({ status: 'awaiting', environment: 'production', lines: [lineOf('migrate', forecast && { forecast })] });

test('a page has a request’s losses apart, and the age of its evidence', () => {
  const page = { store: { clock: { now: () => Date.parse('2026-03-01T09:30:00Z') } } } as Page;

  const { losses, groups } = schemaView(page, requestOf({ evidence: [evidence] }));

  expect(losses).toEqual(['drops `users.legacy`, about 50,000 rows']);
  expect(groups.flatMap(({ texts }) => texts)).toEqual([
    'Rehearsed on a copy of `production`, 2026-03-01 06:30 UTC (3 hours ago): `1.sql` took 0.4 s.',
  ]);
});

test.each<[string, SchemaForecast | undefined, string[]]>([
  ['all were rehearsed', { evidence: [evidence] }, []],
  [
    'one was not',
    { evidence: [evidence], unrehearsed: { paths: ['2.sql'], total: 1 } },
    ['It runs 1 migration without a rehearsal'],
  ],
  ['they cannot be listed', { evidence: [], unrehearsed: { paths: [], total: 0 } }, ['It runs the command of']],
  ['an earlier version made the plan', undefined, ['It runs 2 migrations.']],
])('a plan calls only untried migrations unknown: %s', (_case, forecast, starts) => {
  const lines = [{ id: 'migrate', adapter: 'command', effects: [{ action: 'run', waitsFor: [] }] }];
  const plan = { document: { lines }, shown: requestOf(forecast) } as unknown as PlanWithRequests;
  const added = { files: [{ path: '1.sql' }, { path: '2.sql' }], omitted: 0 } as unknown as NewMigrations;

  expect(unknownsOf(plan, new Map([['migrate', added]]))).toEqual(starts.map((text) => expect.stringContaining(text)));
});
