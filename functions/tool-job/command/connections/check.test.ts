import { createRequire } from 'node:module';
import { expect, test } from 'vitest';
import { runWithServers } from './check.fixture.ts';
import { serversIn } from './check.ts';

const pg = createRequire(import.meta.url).resolve('pg');

test.each([true, false])(
  'Node.js reaches only the given server, although errors are ignored (TLS: %s)',
  async (ssl) => {
    const SCRIPT = `const connect = (connectionString) => new (require('${pg}').Client)({ connectionString, ssl: ${ssl} }).connect().catch(() => {});
    connect(process.env.GIVEN).then(() => connect(process.env.OTHER))`;
    const outcome = await runWithServers('node -e "$SCRIPT" || true', { SCRIPT });
    expect(outcome).toMatchObject({
      reached: ['given'],
      cause: 'apply-failed',
      message: expect.stringContaining('other than the one in GIVEN'),
      toolOutput: expect.stringContaining('refused a PostgreSQL connection to 127.0.0.1:'),
    });
    expect(JSON.stringify(outcome)).not.toContain('CANARY');
  },
);

test('other protocols and the line’s own NODE_OPTIONS still work', async () => {
  const script = `require('http').get('http://' + new URL(process.env.OTHER).host).on('error', () => console.log(process.title))`;
  expect(await runWithServers(['node', '-e', script], { NODE_OPTIONS: '--title=kept' })).toMatchObject({
    did: 'applied',
    reached: ['other'],
    toolOutput: expect.stringContaining('kept'),
  });
});

test.each([
  ['postgresql+asyncpg://a:p%40@DB.example:6543/shop?sslmode=require', 'db.example'],
  ['postgres://a.example:1,b.example/shop', 'a.example b.example'],
  ['postgres://a@/shop?host=%2Frun%2Fpg', '/run/pg'],
  ['postgres://%2Frun%2Fpg/shop', '/run/pg'],
  ['postgres://[::1]/shop', 'localhost:5432 127.0.0.1:5432 ::1:5432'],
  ["user=a host='localhost' port=7", 'localhost:7 127.0.0.1:7 ::1:7'],
  ['db.example', 'db.example'],
  ['', ''],
])('%j names %j', (value, servers) => {
  expect(
    serversIn(value)
      .map((one) => Object.values(one).join(':'))
      .join(' '),
  ).toBe(servers);
});

test('a package script that replaces NODE_OPTIONS is still checked [SEC-925]', async () => {
  const SCRIPT = `console.log(process.title); new (require('${pg}').Client)(process.env.OTHER).connect()`;
  const manager = `require('child_process').spawn('NODE_OPTIONS=--title=$TITLE node -e "$SCRIPT"', { shell: true, stdio: 'inherit' })`;
  expect(await runWithServers(['node', '-e', manager], { SCRIPT, TITLE: 'kept' })).toMatchObject({
    reached: [],
    toolOutput: expect.stringMatching(/kept.*refused a PostgreSQL connection/s),
  });
});

test.each([
  ['loads a driver and never connects', `require('${pg}')`, { cause: 'apply-failed' }, true],
  ['shows no driver', '0', { did: 'applied' }, true],
  ['connects', `new (require('${pg}').Client)(process.env.GIVEN).connect(() => {})`, { did: 'applied' }, false],
])('a missing connection is reported: a command that %s', async (_, script, expected, isReported) => {
  const outcome = await runWithServers(['node', '-e', script]);
  expect(outcome).toMatchObject(expected);
  expect(JSON.stringify(outcome).includes('saw no connection')).toBe(isReported);
});

test.each([
  ["execSync('psql --version || true')", { did: 'applied' }],
  ["spawnSync('psql', ['--version'])", { did: 'applied' }],
  ["exec('psql --version')", { did: 'applied' }],
  ["execSync('true')", { cause: 'apply-failed' }],
])('an unused driver is only a warning if another client ran: %s', async (call, expected) => {
  const SCRIPT = `require('${pg}'); require('child_process').${call}`;
  const outcome = await runWithServers('node -e "$SCRIPT"', { SCRIPT });
  expect(outcome).toMatchObject(expected);
  expect(JSON.stringify(outcome)).toContain('saw no connection');
});
