import { expect, test } from 'vitest';
import { countLosses, type SchemaChange, type SchemaDifference } from '../../../model/schema/difference.ts';
import type { SchemaLog } from '../../../model/schema/log.ts';
import { findCoverage } from '../history/coverage.ts';
import { loggedAs, packMigrations, type RecordedMigration, shortDigest } from '../model/record.ts';
import { type EndedAttempt, withLoggedAttempt } from './schema-log.ts';

const file = (name: string, text = '', more: Partial<RecordedMigration> = {}): RecordedMigration => ({
  folder: 'sql',
  id: shortDigest(name),
  digest: shortDigest(text),
  name,
  ...more,
});
const [a, b, c] = [file('1.sql'), file('2.sql'), file('3.sql')];
const drop = (name: string): SchemaChange => ({ is: 'dropped', kind: 'column', name });
const read = (...changes: SchemaChange[]): SchemaDifference => ({ is: 'read', changes, durationMs: 1 });

type Attempt = Partial<EndedAttempt> & {
  readonly files: readonly RecordedMigration[];
  readonly isNewDatabase?: true;
  /** Its run never collected the result. */
  readonly isAbandoned?: true;
};

function logOf(...attempts: readonly Attempt[]): SchemaLog {
  let [log, earlier]: [SchemaLog, EndedAttempt['earlier']] = [[], undefined];
  for (const [index, { files, isNewDatabase, isAbandoned, ...ended }] of attempts.entries()) {
    const at = new Date(index * 1000).toISOString();
    const migrations = packMigrations(files);
    const attempt = { run: `run-${index}`, at, ...(migrations && { migrations }) };
    const outcome = ended.outcome ?? 'succeeded';
    const known = { attempt, at, outcome, earlier: isNewDatabase ? undefined : earlier };
    if (!isAbandoned)
      log = withLoggedAttempt(log, { schema: read(), warnings: [], unrecorded: [], ...ended, ...known });
    earlier = { ...attempt, outcome };
  }
  return log;
}

function coverageOf(log: SchemaLog, pending: readonly RecordedMigration[], had: readonly RecordedMigration[] = []) {
  const { runs, gaps, strays } = findCoverage(log, { pending, had: new Set(had.map(loggedAs)) });
  return {
    runs: runs.map(({ entry, others }) => `${entry.run}${others > 0 ? ` and ${others}` : ''}`),
    gaps: Object.fromEntries([...gaps].map(([{ name }, { is }]) => [name, is])),
    strays: strays.flatMap(({ changes }) => changes.map(({ name }) => name)),
  };
}

const tried = (migration: RecordedMigration): RecordedMigration => ({ ...migration, isUncertain: true });

test('a run without a pending migration is not logged', () => {
  expect(logOf({ files: [a] }, { files: [a] })).toHaveLength(1);
});

test('[MUT-1132] a run that also had a migration which the target has run is shown as such, and covers nothing', () => {
  const log = logOf({ files: [a] }, { files: [a, b, c], schema: read(drop('t.x')) });

  expect(coverageOf(log, [c], [a, b])).toMatchObject({ runs: ['run-1 and 1'], gaps: { '3.sql': 'mixed' } });
});

test('a run that also had a later migration covers the earlier one, and says so', () => {
  const log = logOf({ files: [a] }, { files: [a, b, c] });

  expect(coverageOf(log, [b], [a])).toMatchObject({ runs: ['run-1 and 1'], gaps: {} });
});

test('a drop that the target has had is not shown again', () => {
  const log = logOf({ files: [a] }, { files: [a, b], schema: read(drop('t.x')) }, { files: [a, b, c] });

  expect(coverageOf(log, [c], [a, b])).toEqual({ runs: ['run-2'], gaps: {}, strays: [] });
});

test('the drop of a reverted migration is no evidence, but is mentioned until the next release', () => {
  const d = file('4.sql');
  const reverted = { files: [a, b], schema: read(drop('t.x')) };
  const log = logOf({ files: [a] }, reverted, { files: [a, c] }, { files: [a, c, d] });

  expect(coverageOf(log, [c], [a])).toEqual({ runs: ['run-2'], gaps: {}, strays: ['t.x'] });
  expect(coverageOf(log, [d], [a, c]).strays).toEqual([]);
});

test('a failed attempt that may have left changes is shown with its retry, also if the file was corrected', () => {
  const fixed = file('2.sql', 'fixed');
  const failed = { files: [a, tried(b)], outcome: 'failed', schema: read(drop('t.x')) } as const;

  expect(coverageOf(logOf({ files: [a] }, failed, { files: [a, fixed] }), [fixed], [a])).toMatchObject({
    runs: ['run-1', 'run-2'],
    gaps: {},
  });
});

test('a corrected file that the tool skips, because the failed attempt had completed it, is not covered', () => {
  const fixed = file('2.sql', 'fixed');
  const retry = { files: [a, fixed], recordedEarlier: ['sql/1.sql', 'sql/2.sql'] };
  const log = logOf({ files: [a] }, { files: [a, tried(b)], outcome: 'failed' }, retry);

  expect(coverageOf(log, [fixed], [a]).gaps).toEqual({ '2.sql': 'incomplete' });
});

test('[MUT-1131] the retry of an attempt that left no record covers nothing, until a new database runs the file', () => {
  const attempts = [
    { files: [a] },
    { files: [a, tried(b)], outcome: 'unknown', isAbandoned: true },
    { files: [a, b] },
  ] as const;
  const onCopy = { files: [a, b], isNewDatabase: true, recordedEarlier: ['sql/1.sql'] } as const;

  expect(coverageOf(logOf(...attempts), [b], [a]).gaps).toEqual({ '2.sql': 'unread' });
  expect(coverageOf(logOf(...attempts, onCopy), [b], [a]).gaps).toEqual({});
});

test('without the tool’s table, a line’s first run covers nothing', () => {
  const log = logOf({ files: [a], unrecorded: undefined }, { files: [a, b], unrecorded: undefined });

  expect(coverageOf(log, [a, b]).gaps).toEqual({ '1.sql': 'incomplete' });
});

test('[MUT-1130] a file that was skipped, edited or run without a difference is not covered', () => {
  const [edited, unread] = [file('1.sql', 'edited'), { is: 'unread', why: 'refused' } as const];
  const log = logOf(
    { files: [a] },
    { files: [edited, b], unrecorded: ['sql/2.sql'] },
    { files: [edited, b, c], schema: unread },
  );

  expect(coverageOf(log, [edited, b, c]).gaps).toEqual({ '1.sql': 'edited', '2.sql': 'incomplete', '3.sql': 'unread' });
});

test('a file at another path is not covered', () => {
  expect(coverageOf(logOf({ files: [a] }), [{ ...a, folder: 'other' }]).gaps).toEqual({ '1.sql': 'absent' });
});

test('an edited helper is covered, unless a pending migration ran before the edit', () => {
  const [helper, edited] = [file('util.js', '', { caveat: 'unclear' }), file('util.js', 'new', { caveat: 'unclear' })];
  const log = logOf({ files: [helper, a] }, { files: [helper, a, b] }, { files: [edited, a, b, c] });

  expect(coverageOf(log, [edited, c], [helper, a, b]).gaps).toEqual({});
  expect(coverageOf(log, [edited, b, c], [helper, a]).gaps).toEqual({ 'util.js': 'edited' });
});

test('a long difference is shortened, and its losses still count', () => {
  const schema = read(...Array.from({ length: 100 }, (_, at) => drop(`table_with_a_long_name.column_${at}`)));
  const [{ schema: stored } = { schema }] = logOf({ files: [a], schema });

  expect(JSON.stringify(stored).length).toBeLessThan(4500);
  expect(stored.is === 'read' && countLosses(stored)).toBe(100);
});

test('the log stays within 32 KB, and a retry no longer covers its file once the failed attempt has left it', () => {
  const schema = read(...Array.from({ length: 100 }, (_, at) => drop(`table_with_a_long_name.column_${at}`)));
  const later = Array.from({ length: 7 }, (_, at) => file(`${at + 10}.sql`));
  const log = logOf(
    { files: [a] },
    { files: [a, tried(b)], outcome: 'failed', schema },
    { files: [a, b] },
    ...later.map((_, at) => ({ files: [a, b, ...later.slice(0, at + 1)], schema })),
  );

  expect(JSON.stringify(log).length).toBeLessThanOrEqual(32 * 1024);
  expect(log[0]?.run).toBe('run-2');
  expect(coverageOf(log, [b, ...later], [a]).gaps).toEqual({ '2.sql': 'incomplete' });
});
