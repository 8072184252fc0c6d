/** A real job and driver, with a server that refuses every statement. */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness } from '../../../../test/support/harness/commands.ts';
import { commitOf, type Harness } from '../../../../test/support/harness/harness.ts';
import { runRealJobs } from '../../../../test/support/harness/real-jobs.ts';
import { enableSlackApprovals } from '../../../../test/support/harness/slack.ts';
import { scratchFolder } from '../../../../test/support/tools/git/repository.ts';
import { badNotNull, migrate, rowValue } from './cause.fixture.ts';

function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`);
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
}

async function refusingServer(): Promise<string> {
  const fields = `SERROR\0C23502\0Mnull in the row of ${rowValue}\0DRow (${rowValue})\0tusers\0cbio\0n${rowValue}\0\0`;
  const server = createServer((socket) =>
    socket.on('error', socket.destroy).on('data', (data) => {
      if (data[0] === 'X'.charCodeAt(0)) return void socket.end();
      socket.write(Buffer.concat([data[0] === 0 ? message('R', '\0\0\0\0') : message('E', fields), message('Z', 'I')]));
    }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `postgresql://app@127.0.0.1:${(server.address() as AddressInfo).port}/shop?sslmode=disable`;
}

const files = {
  'db/0003_bio.sql': badNotNull,
  // Like drizzle-kit, it prints nothing.
  'migrate.cjs': `const client = new (require('${createRequire(import.meta.url).resolve('pg')}').Client)(process.env.URL);
client.connect().then(() => client.query(require('fs').readFileSync('db/0003_bio.sql', 'utf8'))).catch(() => process.exit(1));`,
};
const cause = 'PostgreSQL refused db/0003_bio.sql: 23502, a NOT NULL column has null values';
const postgres = {
  sqlstate: '23502',
  meaning: 'a NOT NULL column has null values',
  isCause: true,
  file: 'db/0003_bio.sql',
  table: 'users',
  column: 'bio',
};

async function failingLine(settings: object) {
  const { harness } = createCommandHarness({}, settings);
  runRealJobs(harness, scratchFolder());
  for (const [path, text] of Object.entries(files)) harness.code.commit(commitOf('one'), path, text);
  const more = { run: [process.execPath, 'migrate.cjs'], migrations: ['db'], env: { URL: await refusingServer() } };
  return { harness, plan: [commandLine('migrate', more)] };
}

const checksOf = ({ code }: Harness): string => JSON.stringify([...code.checks.values()]);

/** The run's lines, every object, including the report and the receipt, and all that was sent except checks. */
const allButChecks = async (harness: Harness, run: string): Promise<string> =>
  JSON.stringify([
    [
      await harness.report(run),
      await harness.lines(run),
      [...harness.code.comments],
      harness.slack.state,
      harness.logged,
    ],
    harness.bucket.keys().map(harness.bucket.bodies),
  ]);

test('the tool output ends with the server’s text, and no name from a row is reported [SEC-1100] [MUT-1100]', async () => {
  const outcome = await migrate(files, 'node migrate.cjs', { URL: await refusingServer() }, { mask: ['null in the'] });
  expect(outcome.message).toBe(`The command exited with status 1. ${cause} (table \`users\`, column \`bio\`).`);
  expect(outcome.postgres).toEqual(postgres);
  expect(outcome.toolOutput.split('\n').slice(-2)).toEqual([
    `PostgreSQL error 23502: [REDACTED] row of ${rowValue}`,
    `DETAIL: Row (${rowValue})`,
  ]);
});

test.each([
  [{}, false],
  [{ failure_output: 'shown' }, true],
])(
  'a preview shows the cause, and the row only on a check that shows output: %j [SEC-1100]',
  async (policy, isShown) => {
    const { harness, plan } = await failingLine(policy);
    const { id } = await harness.release(7, 'one', plan);
    expect((await harness.report(id)).lines[0]?.problem).toMatchObject({
      code: 'COMMAND_FAILED',
      details: { postgres },
    });
    for (const text of [checksOf(harness), JSON.stringify([...harness.code.comments])])
      expect(text).toContain('23502, a NOT NULL column has null values');
    expect(checksOf(harness).includes('CANARY')).toBe(isShown);
    expect(await allButChecks(harness, id)).not.toContain('CANARY');
  },
);

test('production shows the cause in Slack, and the row nowhere [SEC-1100]', async () => {
  const { harness, plan } = await failingLine({});
  enableSlackApprovals(harness, { commands: { failure_output: 'shown' } });
  const { id } = await answer(harness, await runAwaitingApproval(harness, plan));
  expect(JSON.stringify(harness.slack.cards())).toContain(cause);
  expect(checksOf(harness) + (await allButChecks(harness, id))).not.toContain('CANARY');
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
