import { expect, test } from 'vitest';
import type { CommandAttempt } from '../../../model/ledger/command-entry.ts';
import type { CommandContext } from '../records/context.ts';
import type { CurrentInputs } from './inputs.ts';
import { readUnseen, unseenWarnings, withWarned } from './table-warnings.ts';

const noon = Date.parse('2026-03-01T12:00:00Z');
const jobOf = (id: string, startedAt = '') =>
  ({
    ports: { mode: 'folder', clock: { now: () => noon }, table: { get: async () => undefined } },
    line: { spec: {} },
    run: { id, request: { startedAt } },
  }) as unknown as CommandContext;
const attempt = { resources: {} } as CommandAttempt;
const sameDatabase = { databases: [], inputs: { resources: {} } } as unknown as CurrentInputs;

test.each([
  ['2026-03-01T11:59:59.000Z', ['edited']],
  ['2026-03-01T12:00:01.000Z', []],
])('after a success at noon, a run that began at %s repeats %j', async (startedAt, expected) => {
  const last = { ...withWarned(jobOf('first'), attempt, ['edited']), outcome: 'succeeded' as const };
  expect(await readUnseen(jobOf('second', startedAt), sameDatabase, last)).toEqual(expected);
});

test.each([
  ['2026-03-01T12:14:00.000Z', 7, ['edited']],
  ['2026-03-01T12:16:00.000Z', 7, []],
  ['2026-03-01T12:14:00.000Z', undefined, []],
])('a CI job that began at %s for pull request %s repeats %j', async (startedAt, pullRequest, expected) => {
  const last = { ...withWarned(jobOf('first'), attempt, ['edited']), outcome: 'succeeded' as const };
  const job = jobOf('second', startedAt);
  Object.assign(job.ports, { mode: 'postgres' });
  Object.assign(job.run, { pullRequest });
  expect(await readUnseen(job, sameDatabase, last)).toEqual(expected);
});

test('the ledger keeps the last four warnings, shortened, and a run does not repeat its own', () => {
  const long = 'e'.repeat(700);
  const { messages = [] } = withWarned(jobOf('first'), attempt, ['a', 'b', 'c', 'd', 'd', long]).warned ?? {};
  expect(messages.map(({ length }) => length)).toEqual([1, 1, 1, 600]);
  const shown = unseenWarnings(messages, { code: 'MIGRATIONS_CHANGED', message: long });
  expect(shown.map(({ message }) => message.at(-1))).toEqual(['b', 'c', 'd']);
});
