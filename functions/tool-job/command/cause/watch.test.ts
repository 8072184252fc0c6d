import { expect, test } from 'vitest';
import { migrate } from './cause.fixture.ts';
import { cause, files, postgres, refusingServer, rowValue } from './refusal.fixture.ts';

test('the tool output ends with the server’s text, and no name from a row is reported', async () => {
  const outcome = await migrate(files, 'node migrate.cjs', { URL: await refusingServer() }, { mask: ['null in the'] });
  expect(outcome.message).toBe(`The command exited with status 1. ${cause} (table \`users\`, column \`bio\`).`);
  expect(outcome.postgres).toEqual(postgres);
  expect(outcome.toolOutput.split('\n').slice(-2)).toEqual([
    `PostgreSQL error 23502: [REDACTED] row of ${rowValue}`,
    `DETAIL: Row (${rowValue})`,
  ]);
});

test.each([
  ['goose', 'ERROR 0003_bio.sql: failed to run SQL migration: ERROR: no (SQLSTATE 23502)', cause],
  ['Prisma', 'Migration name: 0003_bio\n\nDatabase error code: 23502\n\nDatabase error:\nERROR: no', cause],
  ['Flyway', 'SQL State  : 23502\nError Code : 0\nMessage    : ERROR: no\nLocation   : db/0003_bio.sql (/a)', cause],
  ['Flyway on MySQL', 'SQL State  : 42S02\nError Code : 1146\nMessage    : no', 'gave no PostgreSQL error code'],
  ['a row that looks like a code', 'ERROR: "a (SQLSTATE 23502)" is no number', 'gave no PostgreSQL error code'],
  ['psql, which carried on', 'psql:db/0003_bio.sql:1: ERROR:  23502: no', 'may have failed for another reason'],
])('only a tool’s fixed form gives a code: %s', async (_, TEXT, expected) => {
  const { message } = await migrate(files, 'echo "$TEXT"; false', { TEXT, URL: await refusingServer() });
  expect(message).toContain(expected);
});

test('a line with only `connects_to` has its file found in the checkout', async () => {
  const line = { migrations: undefined, connectsTo: ['URL'] };
  const outcome = await migrate(files, 'node migrate.cjs', { URL: await refusingServer() }, line);
  expect(outcome.postgres).toEqual(postgres);
});

test('a line without `migrations` or `connects_to` gets no hook', async () => {
  const text = 'echo "[$NODE_OPTIONS$PYTHONPATH$RUBYOPT]"; false';
  const { message, toolOutput } = await migrate({}, text, {}, { migrations: undefined });
  expect([message, toolOutput]).toEqual(['The command exited with status 1.', expect.stringMatching(/^\[\]$/m)]);
});

test.each([
  ['its own NODE_OPTIONS', 'node -p process.title', { NODE_OPTIONS: '--title=kept' }],
  ['the permission model', `node --permission -p '"kept"'`, {}],
  ['a hook that cannot write', `mkdir "\${PYTHONPATH}/report.json"; node -p '"kept"'`, {}],
])('Node.js still runs with %s', async (_, text, environment) => {
  expect(await migrate({}, text, environment)).toMatchObject({
    did: 'applied',
    toolOutput: expect.stringMatching(/^kept$/m),
  });
});
