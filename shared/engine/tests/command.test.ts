/** What the scenarios in test/scenarios/commands cannot arrange, and the tests that mutants must fail. */
import { expect, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { commitOf, type Harness } from '../../../test/support/harness/harness.ts';
import { countedKeys } from '../../../test/support/ports/test-keys.ts';
import { codedError } from '../../errors/error.ts';
import { cancelRun } from '../../lifecycle/control/cancel.ts';
import type { CommandWork } from '../../model/iac/command-work.ts';
import { runScope } from '../../model/run/run.ts';
import { encryptionKey, fingerprintKey } from '../../secrets/keys.ts';
import { keysNeededBy } from '../../store/keys/key-use.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';

const url = { secret: 'env://DATABASE_URL' };
const workOf = ({ runner }: Harness): CommandWork => runner.began.at(-1)?.work as unknown as CommandWork;

/** Delivers messages until a job has received its work. That job then works until it is asked to stop. */
async function untilWorking(harness: Harness): Promise<void> {
  const { runner, queues, clock } = harness;
  const { tool } = runner;
  runner.tool = (work, at) => (at.job === runner.began[0]?.job ? 'works' : tool(work, at));
  while (runner.began.length === 0) {
    const message = queues.take();
    if (message) await harness.deliver(message);
    else clock.advance(1000);
  }
}

test('--sim starts no job, for the command or its destroy [SEC-223] [MUT-220]', async () => {
  const { harness, commands } = createCommandHarness({ simulated: true });
  const plan = [
    commandLine('seed', { outputs: ['id'], destroy: './drop' }),
    { id: 'app', things: { app: { from: 'seed.id' } } },
  ];
  const run = await harness.release(7, 'one', plan);
  expect((await harness.report(run.id)).lines[0]?.notes).toMatchObject({ simulated: 'the command was not run' });
  expect(harness.provider.names()).toEqual(['app=simulated-id']);
  expect((await harness.close(7, 'one')).outcome).toBe('complete');
  expect(commands.ran()).toEqual([]);
});

test('a resource that was deleted and created again runs the commands that depend on it [MUT-221]', async () => {
  const { harness, commands } = createCommandHarness();
  const plan = (id: string, more = {}) => [
    { id, things: { db: '1', ...more } },
    commandLine('seed', { depends_on: [id] }),
  ];
  await harness.release(7, 'one', plan('db'));
  await harness.release(7, 'two', plan('renamed', { other: '2' }));
  expect(commands.ran()).toHaveLength(1);
  harness.provider.remove('other');
  await harness.release(7, 'three', plan('renamed', { other: '2' }));
  expect(commands.ran()).toHaveLength(2);
});

test('a cancelled command is stopped, and the next run waits for a person [MUT-222]', async () => {
  const { harness, commands } = createCommandHarness();
  harness.pull(7, 'one', [commandLine('seed')]);
  const id = await harness.event('opened', 7, 'one');
  await untilWorking(harness);
  await cancelRun(harness.world(), await harness.run(id), { name: 'kim' });
  await harness.quiet();
  expect((await harness.report(id)).lines[0]).toMatchObject({
    status: 'failed',
    problem: { code: 'COMMAND_INTERRUPTED' },
  });
  const next = await harness.release(7, 'two', [commandLine('seed')]);
  expect(await harness.statuses(next.id)).toEqual({ seed: 'waiting' });
  expect(commands.ran()).toHaveLength(1);
});

test('a command that finished after its run died is not repeated, and its outputs are used', async () => {
  const { harness, commands } = createCommandHarness();
  const plan = [commandLine('seed', { outputs: ['id'] }), { id: 'app', things: { app: { from: 'seed.id' } } }];
  const { tool } = harness.runner;
  harness.pull(7, 'one', plan);
  await harness.event('opened', 7, 'one');
  await untilWorking(harness);
  harness.runner.tool = tool;
  await harness.runner.step();
  harness.clock.advance(3_600_000);
  while (harness.queues.take());
  const next = await harness.release(7, 'two', plan);
  expect(await harness.statuses(next.id)).toEqual({ seed: 'unchanged', app: 'applied' });
  expect([commands.ran().length, harness.provider.names()]).toEqual([1, ['app=id-value-1']]);
});

test('an approval covers the files that the command runs from [SEC-224] [MUT-223]', async () => {
  const { harness, commands } = createCommandHarness();
  harness.code.commit(commitOf('one'), 'seed', 'as reviewed');
  const run = await runAwaitingApproval(harness, [commandLine('seed')]);
  // As in a local run, whose files come from the working tree.
  harness.code.commit(commitOf('one'), 'seed', 'edited');
  const again = await answer(harness, run);
  expect([again.phase, commands.ran()]).toEqual(['awaiting', []]);
  expect([(await answer(harness, again)).outcome, commands.ran()]).toEqual(['complete', ['./seed']]);
});

test('setup gets neither the variables nor the role of the command [SEC-226] [MUT-224]', async () => {
  const credentials = {
    AWS_ACCESS_KEY_ID: 'id',
    AWS_SECRET_ACCESS_KEY: 'CANARY-role',
    AWS_SESSION_TOKEN: 'CANARY-session',
  };
  const role = 'arn:aws:iam::111122223333:role/lockkeeper-stack-migrate';
  const { harness } = createCommandHarness({ roles: { assume: async () => credentials } }, { role, time_limit: '2h' });
  harness.secrets.set('DATABASE_URL', 'CANARY-url');
  const env = { URL: url, AWS_ACCESS_KEY_ID: { secret: 'env://DATABASE_URL' } };
  await harness.release(7, 'one', [commandLine('seed', { setup: 'npm ci', setup_env: { MODE: 'ci' }, env })]);
  const { setup, command, environment, mask, timeoutMs } = workOf(harness);
  expect([setup?.environment, environment, timeoutMs]).toEqual([{ MODE: 'ci' }, {}, 50 * 60_000]);
  expect(command.environment).toEqual({ URL: harness.secrets.get('DATABASE_URL'), ...credentials });
  expect(mask).toEqual(expect.arrayContaining([command.environment['URL'], 'CANARY-role', 'CANARY-session']));
});

test('a refused role runs nothing and records nothing', async () => {
  const roles = { assume: () => Promise.reject(codedError('ROLE_REFUSED', 'The role does not trust Lockkeeper.')) };
  const { harness, commands } = createCommandHarness(
    { roles },
    { role: 'arn:aws:iam::111122223333:role/lockkeeper-stack-a' },
  );
  const run = await harness.release(7, 'one', [commandLine('seed', { destroy: './drop' })]);
  expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('ROLE_REFUSED');
  expect([commands.ran(), (await readLedger(harness.memory.table, runScope(run)))[0]?.entries]).toEqual([[], []]);
});

test('the runner is given the policy’s image and size', async () => {
  const { harness } = createCommandHarness({}, { image: 'node:24', size: 'medium' });
  const requests: object[] = [];
  const { start } = harness.runner.tools;
  harness.runner.tools.start = (request) => {
    requests.push(request);
    return start(request);
  };
  await harness.release(7, 'one', [commandLine('seed')]);
  expect(requests).toMatchObject([{ image: 'node:24', size: 'medium', purpose: 'apply' }]);
});

test('a merge preview gets no sensitive output [SEC-225] [MUT-225]', async () => {
  const { harness } = createCommandHarness();
  const plan = [
    commandLine('token', { outputs: { id: {}, key: { sensitive: true } } }),
    commandLine('use', { env: { KEY: { from: 'token.key' } } }),
  ];
  await answer(harness, await runAwaitingApproval(harness, plan));
  const options = { busy: 'wait', afterMerge: true } as const;
  const id = await harness.command({
    commit: 'one',
    environment: 'production',
    scope: 'main',
    intent: 'plan',
    options,
    start: 'two',
  });
  await harness.quiet();
  const { token, use } = await harness.lines(id);
  expect([token?.result?.outputs, token?.sealed, use?.result?.status]).toEqual([
    { id: 'id-value-1' },
    undefined,
    'pending',
  ]);
});

test('rotating the keys runs nothing, and frees the old keys', async () => {
  const first = countedKeys();
  let keys = first;
  const { harness, commands } = createCommandHarness({ overridePorts: () => ({ keys }) });
  const plan = [commandLine('seed', { env: { URL: url, NAME: 'a' }, outputs: ['id'], destroy: './drop' })];
  harness.secrets.set('DATABASE_URL', 'CANARY-url');
  await harness.release(7, 'one', plan);
  const fresh = {
    fingerprint: fingerprintKey('another fingerprint key, long enough'),
    sealing: encryptionKey('another sealing key, long enough to be one', first.sealing.nonce),
  };
  keys = {
    fingerprint: { ...fresh.fingerprint, previous: [first.fingerprint] },
    sealing: { ...fresh.sealing, previous: [first.sealing] },
  };
  const run = await harness.release(7, 'two', plan);
  expect(keysNeededBy(await readLedger(harness.memory.table, runScope(run)))).toEqual({
    fingerprint: [fresh.fingerprint.id],
    sealing: [fresh.sealing.id],
  });
  keys = fresh;
  await harness.release(7, 'three', plan);
  await harness.close(7, 'three');
  expect(commands.ran()).toEqual([
    expect.stringContaining('./seed'),
    expect.stringMatching(/drop NAME=a .*id-value-1/),
  ]);
});

test('no secret or sensitive output is stored or logged in plain text (I1) [SEC-227]', async () => {
  const { harness, commands } = createCommandHarness();
  harness.secrets.set('DATABASE_URL', 'CANARY-url');
  const plan = [
    commandLine('token', { env: { URL: url }, outputs: { canary: { sensitive: true } }, destroy: './drop' }),
    commandLine('use', { env: { KEY: 'key=${lines.token.canary}' }, destroy: './drop' }),
  ];
  commands.next = ['succeeds', 'apply-failed'];
  await harness.release(7, 'one', plan);
  await harness.close(7, 'one');
  expect(commands.ran().filter((text) => /canary/i.test(text))).toHaveLength(4);
  const { memory, bucket, logged, code, queues } = harness;
  const stored = [
    memory.writes,
    bucket.keys().map(bucket.bodies),
    logged,
    [...code.comments, ...code.checks],
    queues.sent,
  ];
  expect(JSON.stringify(stored)).not.toMatch(/CANARY-url|canary-value/);
});
