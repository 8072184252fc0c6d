/** The worker does not trust a job's schema difference. */

import { expect, test } from 'vitest';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import type { FakeCommands } from '../../../test/support/ports/fake-commands.ts';
import type { SchemaChange, SchemaRecord } from '../../model/schema/difference.ts';
import { createRedactor } from '../../redact/redactor.ts';
import { reportedSchema } from '../commands/databases/reported-schema.ts';

const dropped = (name: string): SchemaChange => ({ is: 'dropped', kind: 'table', name, rows: 3 });
const read = (...changes: SchemaChange[]): SchemaRecord => ({ is: 'read', changes, durationMs: 5 });

/** The migration's line in the receipt, if its jobs report `schemas` and end as `next` says. */
async function migrate(schemas: SchemaRecord[], next: FakeCommands['next'] = []) {
  const { harness, commands } = createCommandHarness();
  harness.secrets.set('KEY', 'CANARY-key');
  harness.code.commit(commitOf('one'), 'm/1_a.sql', 'first');
  Object.assign(commands, { findings: schemas.map((schema) => ({ schema })), next });
  const line = commandLine('migrate', { migrations: ['m'], repeatable: true, env: { KEY: { secret: 'env://KEY' } } });
  return (await harness.report((await harness.release(7, 'one', [line])).id)).lines[0];
}

test.each<[string, SchemaRecord]>([
  ['too many changes', read(...Array.from({ length: 101 }, () => dropped('a')))],
  ['too many bytes', read(...Array.from({ length: 100 }, () => dropped('表'.repeat(200))))],
  ['a name that no state can store', read(dropped('a\0'))],
  ['an unknown change', read({ ...dropped('a'), is: 'vanished' as 'dropped' })],
])('a difference with %s counts as unread, and the migration as applied [SEC-1114]', async (_, schema) => {
  expect(await migrate([schema])).toMatchObject({ status: 'applied', schema: { is: 'unread' } });
});

test('the worker masks the secrets that a job left in its difference', async () => {
  const retyped: SchemaChange = { is: 'retyped', kind: 'column', name: 'a.b', from: 'CANARY-key', to: 'CANARY-key' };
  const lines = [
    await migrate([read(dropped('CANARY-key'), retyped)]),
    await migrate([{ is: 'unread', why: 'CANARY-key' }]),
  ];
  expect(lines).toMatchObject([{ schema: { changes: { length: 2 } } }, { schema: { is: 'unread' } }]);
  expect(JSON.stringify(lines)).not.toContain('CANARY');
});

test('a difference is masked before it reaches the ledger’s log [SEC-1115]', () => {
  const redactor = createRedactor();
  redactor.register('CANARY-key');
  const failure = {
    format: 1,
    toolOutput: '',
    did: 'failed',
    cause: 'apply-failed',
    message: '',
    diagnostics: [],
  } as const;
  const schema = reportedSchema({ ...failure, schema: read(dropped('a.CANARY-key')) }, undefined, redactor);
  expect(schema).toEqual(read(dropped('a.[REDACTED]')));
});

test('a job that repeats a crashed one does not claim that nothing was lost [SEC-1116]', async () => {
  expect(await migrate([read(dropped('users')), read()], ['dies'])).toMatchObject({
    status: 'applied',
    schema: { is: 'unread', why: expect.stringContaining('crashed') },
  });
});
