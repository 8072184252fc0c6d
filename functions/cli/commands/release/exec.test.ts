import { beforeEach, describe, expect, test } from 'vitest';
import { problemOf } from '../../../../shared/errors/error.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { createOneTimeKey } from '../../../../shared/secrets/one-time-key.ts';
import { readExecLog, readValues } from '../../../../shared/store/runs/exec-outputs.ts';
import { configureApprovers, principalOf, putPolicy } from '../../../../test/support/harness/approvals.ts';
import { postAs, stackAs } from '../../../../test/support/harness/cli-api.ts';
import {
  commitOf,
  createHarness,
  type Harness,
  planPath,
  repository,
} from '../../../../test/support/harness/harness.ts';
import { sendCommand, waitForRunId } from '../../backends/remote/command.ts';
import { parseCommandLine } from '../../command-line.ts';
import { tools } from '../../mcp/tools.ts';
import type { Invocation } from '../../model/input.ts';
import { execCommand } from './exec.ts';

const signal = new AbortController().signal;
const polling = { progress: { show: () => undefined, clear: () => undefined }, signal: AbortSignal.abort() };
const scope = {
  ...{ owner: repository.owner, name: repository.name, path: planPath, environment: 'preview' },
  ...{ branch: 'elsewhere', commit: commitOf('never pushed'), pullRequest: 7 },
};
const usual = ['--with', 'TOKEN=db.token', '--', 'psql'];

let harness: Harness;
let token: string;
/** The variables of each program that was started. */
let started: Readonly<Record<string, string>>[];

beforeEach(async () => {
  harness = createHarness();
  harness.code.repository = { id: repository.id, defaultBranch: 'main' };
  configureApprovers(harness, ['ada', 'guest']);
  harness.code.people.set('ada', 'write').set('guest', 'read');
  await harness.release(7, 'one', [{ id: 'db', things: { x: '1' } }]);
  token = `token-of-${harness.provider.find('x')?.id}`;
  started = [];
});

/** Runs the command as `--installation` does, and returns its error code. */
async function exec(argv: readonly string[], { as = 'ada', terminal = true, fault = () => {} } = {}) {
  const { invocation } = parseCommandLine(['exec', ...argv], 'test') as { invocation: Invocation };
  const store = { ...harness.world(), table: harness.memory.table };
  const context: Parameters<typeof execCommand>[1] = {
    redactor: createRedactor(),
    signal,
    cwd: '.',
    ...(terminal && { runProgram: async (_file, _args, variables) => ({ exit: started.push(variables) - 1 }) }),
    backend: {
      read: (use) => use({ store, repository }),
      async run({ intent: _plan, options, env = 'preview' }) {
        const request = { ...scope, ...options, environment: env, intent: 'plan' } as const;
        const id = await sendCommand(stackAs(harness.world(), principalOf(as)), request);
        fault();
        await harness.quiet();
        return { report: await harness.report(await waitForRunId(store, id, polling)) };
      },
    },
  };
  return execCommand(invocation, context).then(({ problem }) => problem, problemOf);
}

const execLog = () => readExecLog(harness.memory.table, repository.id);
const lastRun = async (): Promise<string> => (await execLog()).at(-1)?.run ?? '';

describe('exec on an installation', () => {
  test('leaves the value readable only with the one-time key [SEC-234]', async () => {
    expect(await exec(usual)).toBeUndefined();
    expect(started).toEqual([{ TOKEN: token }]);
    const objects = harness.bucket.keys().map((key) => harness.bucket.bodies(key));
    const stored = JSON.stringify([harness.memory.writes, objects, harness.queues.sent, harness.logged]);
    expect(stored).toContain('db.token');
    expect(stored).not.toContain(token);
    await expect(readValues(harness.memory.table, await lastRun(), createOneTimeKey())).rejects.toMatchObject({
      code: 'SEAL_UNREADABLE',
    });
  });

  test('logs the verified user for good, before the values exist [SEC-235]', async () => {
    await exec(usual);
    const variables = [{ name: 'TOKEN', from: 'db.token' }];
    expect(await execLog()).toMatchObject([
      {
        user: 'ada',
        principal: principalOf('ada'),
        scope: 'pr-7',
        commit: commitOf('one'),
        program: 'psql',
        variables,
      },
    ]);
    const writes = harness.memory.writes.filter(({ key }) => key.sk === 'EXEC');
    expect(writes.map(({ key }) => key.pk.split('#')[0])).toEqual(['EXEC', 'RUN']);
    const items = harness.memory.items().filter(({ sk }) => sk === 'EXEC');
    expect(items.filter(({ ttl }) => ttl === undefined).map(({ pk }) => pk)).toEqual([`EXEC#${await lastRun()}`]);
  });

  test('needs a mapped user with push access [SEC-236]', async () => {
    expect(await exec(usual, { as: 'stranger' })).toMatchObject({ code: 'APPROVER_NOT_A_PERSON' });
    expect(await exec(usual, { as: 'guest' })).toMatchObject({ code: 'NOT_AN_APPROVER' });
    expect([started, await execLog()]).toEqual([[], []]);
  });

  test('is refused in a protected environment, even to its approver [SEC-233]', async () => {
    const preview = { protected: true, approvers: [{ github: 'ada', aws: principalOf('ada') }] };
    putPolicy(harness, JSON.stringify({ version: 1, environments: { preview } }));
    expect(await exec(usual)).toMatchObject({ code: 'POLICY_DENIED' });
    expect(started).toEqual([]);
  });

  test('cannot be repeated with another key, by another user or through the Run route [SEC-237]', async () => {
    const post = (login: string, route: 'run' | 'exec', body: object) =>
      postAs(harness.world(), principalOf(login))(route, JSON.stringify(body)).then(({ statusCode }) => statusCode);
    const ask = () => ({
      variables: [{ name: 'A', from: 'db.token' }],
      program: 'psql',
      publicKey: createOneTimeKey().publicKey,
    });
    const request = { ...scope, requestId: 'a'.repeat(26), exec: ask() };
    const viaRun = { ...scope, requestId: 'b'.repeat(26), reconcile: false };
    const statuses = [
      await post('ada', 'exec', request),
      await harness.quiet().then(() => post('ada', 'exec', request)),
      await post('ada', 'exec', { ...request, exec: ask() }),
      await post('guest', 'exec', request),
      await post('ada', 'run', { ...viaRun, intent: 'exec' }),
      await post('ada', 'run', { ...viaRun, intent: 'plan', exec: ask() }),
      await post('ada', 'run', { ...viaRun, intent: 'retry', again: await lastRun() }),
    ];
    await harness.quiet();
    expect(statuses).toEqual([200, 200, 400, 400, 400, 400, 200]);
    expect(await execLog()).toHaveLength(1);
  });

  test('is no MCP tool, and is refused by any front end but the command line [SEC-238]', async () => {
    expect(Object.keys(tools)).not.toContain('exec');
    expect(await exec(usual, { terminal: false })).toMatchObject({ code: 'POLICY_DENIED' });
    expect(await execLog()).toEqual([]);
  });

  test.each(['before', 'after', 'lost'] as const)(
    'gives the value and logs once after a %s fault at any write',
    async (fate) => {
      const restore = harness.keep();
      let first = 0;
      await exec(usual, {
        fault() {
          first = harness.fates.calls.length;
        },
      });
      const writes = harness.fates.calls.slice(first).flatMap(({ name }, at) => (/write|put/.test(name) ? [at] : []));
      expect(writes.length).toBeGreaterThan(10);
      for (const at of writes) {
        restore();
        started = [];
        const problem = await exec(usual, { fault: () => harness.fates.plan(at, fate) });
        expect([problem, started, (await execLog()).length], harness.fates.met()).toEqual([
          undefined,
          [{ TOKEN: token }],
          1,
        ]);
      }
    },
  );
});

test.each([
  [['--', 'psql'], 'at least once'],
  [['--with', 'A=db.token'], 'Name the program'],
  [['--with', 'URL=postgres://app:hunter22@db.example/app', '--', 'psql'], 'must be NAME='],
  [['--with', 'A=db.token', '--with', '1=db.id', '--', 'psql'], 'number 2'],
  [['--with', 'A=db.token', '--with', 'A=db.id', '--', 'psql'], 'sets A twice'],
  [['--with', 'LOCKKEEPER_PLUGINS=db.id', '--', 'lockkeeper'], 'cannot set LOCKKEEPER_PLUGINS'],
  [['--json', ...usual], '--json'],
  [['--log', ...usual], '--log'],
])('exec %j is a usage error that quotes no value', async (argv, says) => {
  const problem = await exec(argv);
  expect(problem).toMatchObject({ code: 'USAGE', message: expect.stringContaining(says) });
  expect(JSON.stringify(problem)).not.toContain('hunter22');
});
