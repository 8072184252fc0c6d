import { beforeEach, describe, expect, it, test } from 'vitest';
import type { CommandRecord } from '../../../events/command-record.ts';
import { commitOf, createHarness, type Harness, planOf, repository } from '../../../test/support/harness/harness.ts';
import { scanOf } from '../../model/run/purpose/purpose.ts';
import { knownRepository } from '../../store/repositories/known-repository.ts';
import { commandIdOf, commandKey } from '../../table/keys.ts';

const ada = 'arn:aws:sts::111122223333:assumed-role/operators/ada';
const policy = {
  version: 1,
  plans: [
    { name: 'main', path: 'release.plan.yaml' },
    { name: 'billing', path: 'billing/release.plan.yaml' },
  ],
  environments: { production: { approvers: [{ github: 'ada', aws: ada }] } },
};

let harness: Harness;
beforeEach(() => {
  harness = createHarness();
  harness.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  harness.code.repository = { id: repository.id, defaultBranch: 'main' };
  harness.code.tips.set('feat-7', commitOf('one'));
  harness.code.tips.set('main', commitOf('main'));
  harness.code.commit(commitOf('main'), 'lockkeeper.yaml', JSON.stringify(policy));
});

/** Stores and queues a CLI command with a new id. */
async function record(change: Partial<CommandRecord> = {}): Promise<string> {
  const world = harness.world();
  const now = new Date(harness.clock.now()).toISOString();
  const command: CommandRecord = {
    format: 1,
    kind: 'command',
    id: commandIdOf(world.ids.fresh().padStart(26, '0')),
    intent: 'apply',
    repository: { id: 'acme/storefront', owner: 'acme', name: 'storefront' },
    path: 'release.plan.yaml',
    environment: 'preview',
    branch: 'feat-7',
    commit: commitOf('one'),
    reconcile: false,
    person: { principal: ada, name: 'ada' },
    receivedAt: now,
    status: 'recorded',
    since: now,
    writeId: 'written by the terminal',
    ttl: 2_000_000_000,
    ...change,
  };
  await harness.memory.table.write(commandKey(command.id), { put: { ...command } }, { is: 'absent' });
  await world.queues.control({ format: 1, run: command.id, group: command.repository.id });
  return command.id;
}

const readCommand = async (id: string) => (await harness.memory.table.get(commandKey(id))) as unknown as CommandRecord;

async function runCommand(change: Partial<CommandRecord> = {}): Promise<CommandRecord> {
  const id = await record(change);
  await harness.quiet();
  return readCommand(id);
}

describe('a command sent to an installation', () => {
  it('creates a run with the repository id and the mapped user, and returns its id', async () => {
    const { run, status, since } = await runCommand();
    expect({ status, since }).toEqual({ status: 'done', since: undefined });
    expect(await harness.run(String(run))).toMatchObject({
      repository,
      scope: 'branch-feat-7',
      environment: 'preview',
      request: { intent: 'apply', triggeredBy: 'ada' },
      outcome: 'complete',
    });
    expect(harness.provider.names()).toEqual(['x=1']);
  });

  it('starts one run despite a duplicate message and a lost response (I10)', async () => {
    const id = await record();
    await harness.world().queues.control({ format: 1, run: id, group: repository.id });
    harness.memory.faults.loseResponse((call) => call.op === 'write' && call.key.pk === `COMMAND#${id}`, 'done', 2);
    await harness.quiet();
    await harness.world().queues.control({ format: 1, run: id, group: repository.id });
    await harness.quiet();
    expect(harness.memory.items().filter((item) => item['item'] === 'run')).toHaveLength(1);
  });

  it('is found by the sweep when it was recorded and never queued', async () => {
    const id = await record();
    harness.queues.take('control');
    await harness.sweep();
    expect((await readCommand(id)).run).toBeDefined();
  });

  it('uses the name that policy gives the plan file', async () => {
    harness.code.commit(commitOf('one'), 'billing/release.plan.yaml', JSON.stringify({ version: 1, changes: [] }));
    const { run } = await runCommand({ path: 'billing/release.plan.yaml' });
    expect((await harness.run(String(run))).plan).toMatchObject({ name: 'billing', path: 'billing/release.plan.yaml' });
  });

  it('accepts an older commit on the branch and refuses one that is not on it [SEC-92]', async () => {
    harness.code.tips.set('feat-7', commitOf('two'));
    harness.code.history.push(commitOf('one'), commitOf('two'));
    expect((await runCommand()).problem).toBeUndefined();
    expect((await runCommand({ commit: commitOf('of a fork') })).problem).toMatchObject({ code: 'COMMIT_NOT_PUSHED' });
    harness.code.tips.delete('feat-7');
    expect((await runCommand()).problem).toMatchObject({ code: 'COMMIT_NOT_PUSHED' });
  });

  it('can look up a repository by name after its next event', async () => {
    expect(await knownRepository(harness.memory.table, 'Acme', 'Storefront')).toBeUndefined();
    await runCommand();
    expect(await knownRepository(harness.memory.table, 'Acme', 'Storefront')).toEqual(repository);
  });
});

describe('a refused command stores the reason and changes nothing', () => {
  it.each<[string, string, Partial<CommandRecord>]>([
    [
      'APPROVER_NOT_A_PERSON',
      'the principal is unmapped',
      { person: { principal: 'arn:aws:sts::111122223333:assumed-role/guests/eve', name: 'ada' } },
    ],
    ['APPROVER_NOT_A_PERSON', 'the principal is somebody else', { person: { principal: ada, name: 'grace' } }],
    ['PLAN_MISSING', 'policy names no such plan', { path: 'other.plan.yaml' }],
    ['POLICY_DENIED', 'the stack serves others', { repository: { id: 'other/thing', owner: 'other', name: 'thing' } }],
    ['NOT_FOUND', 'there is no such pull request', { pullRequest: 99 }],
    ['NOT_FOUND', 'there is no such run to be run again', { intent: 'retry', again: 'nothing' }],
  ])('%s: %s [SEC-91]', async (code, _why, change) => {
    const { problem, run } = await runCommand(change);
    expect(problem?.code).toBe(code);
    expect(run).toBeUndefined();
    expect(harness.memory.items().filter((item) => item['item'] === 'run')).toEqual([]);
  });

  it('POLICY_INVALID: the default branch’s policy is invalid [SEC-94]', async () => {
    harness.code.commit(commitOf('main'), 'lockkeeper.yaml', 'version: 2');
    expect((await runCommand()).problem?.code).toBe('POLICY_INVALID');
  });
});

test('a plan does not require a mapped user', async () => {
  const { run } = await runCommand({
    intent: 'plan',
    person: { principal: 'arn:aws:sts::111122223333:assumed-role/guests/eve' },
  });
  expect(await harness.run(String(run))).toMatchObject({ kind: 'plan', outcome: 'complete' });
  expect(harness.provider.names()).toEqual([]);
});

describe('a drift read', () => {
  beforeEach(() =>
    harness.code.commit(commitOf('main'), 'release.plan.yaml', planOf([{ id: 'a', things: { x: '1' } }])),
  );
  const eve = { principal: 'arn:aws:sts::111122223333:assumed-role/guests/eve', name: 'ada' };

  it('scans the default branch regardless of the checkout, and ignores a claimed user name (I4)', async () => {
    const { run } = await runCommand({
      intent: 'drift',
      branch: 'feat-7',
      commit: commitOf('one'),
      person: eve,
      only: 'a',
    });
    const scan = await harness.run(String(run));
    expect(scan).toMatchObject({
      kind: 'drift',
      outcome: 'complete',
      scope: 'main',
      branch: 'main',
      commit: commitOf('main'),
    });
    expect(scanOf(scan)).toMatchObject({ by: 'person', lines: ['a'] });
    expect([scanOf(scan)?.person, scan.request.triggeredBy]).toEqual([undefined, undefined]);
    expect(harness.provider.names()).toEqual([]);
  });

  it('starts one scan despite duplicate messages (P6, I10)', async () => {
    const first = await runCommand({ intent: 'drift' });
    // Simulate a redelivery after the result write was lost.
    await harness.memory.table.write(
      commandKey(first.id),
      { set: { status: 'recorded' }, remove: ['run'] },
      { is: 'present' },
    );
    await harness.world().queues.control({ format: 1, run: first.id, group: first.repository.id });
    await harness.quiet();
    expect((await readCommand(first.id)).run).toBe(first.run);
    expect(harness.memory.items().filter((item) => item['item'] === 'run')).toHaveLength(1);
    expect((await runCommand({ intent: 'drift' })).run).not.toBe(first.run);
  });

  it('reports an unlisted plan file or a missing default branch', async () => {
    expect((await runCommand({ intent: 'drift', path: 'other.plan.yaml' })).problem).toMatchObject({
      code: 'PLAN_MISSING',
    });
    harness.code.tips.delete('main');
    expect((await runCommand({ intent: 'drift' })).problem?.code).toBe('NOT_FOUND');
  });
});

describe('a command on a pull request', () => {
  it('does not change the comment or check when it only plans', async () => {
    const { run } = await runCommand({ intent: 'plan', pullRequest: 7 });
    expect(await harness.run(String(run))).toMatchObject({ kind: 'plan', outcome: 'complete' });
    expect([harness.code.comments.size, harness.code.checks.size]).toEqual([0, 0]);
    await runCommand({ pullRequest: 7 });
    expect([harness.code.comments.size, harness.code.checks.size]).toEqual([1, 1]);
  });

  it('applies the head commit in the pull request’s scope and branch', async () => {
    const { run } = await runCommand({ pullRequest: 7, branch: 'what the terminal believes' });
    expect(await harness.run(String(run))).toMatchObject({
      scope: 'pr-7',
      branch: 'feat-7',
      request: { intent: 'follow' },
      outcome: 'complete',
    });
  });

  it('is refused when it comes from a fork, or is closed [SEC-93]', async () => {
    const pull = { number: 7, open: true, head: { sha: commitOf('one'), branch: 'feat-7', fork: true } };
    harness.code.pulls.set(7, pull);
    expect((await runCommand({ pullRequest: 7 })).problem?.code).toBe('POLICY_DENIED');
    harness.code.pulls.set(7, { ...pull, open: false, head: { ...pull.head, fork: false } });
    expect((await runCommand({ pullRequest: 7 })).problem?.code).toBe('USAGE');
    expect((await runCommand({ pullRequest: 7, intent: 'destroy' })).run).toBeDefined();
  });
});

test('a retry creates a new run attributed to the caller', async () => {
  const first = await runCommand();
  const { run } = await runCommand({ intent: 'retry', again: String(first.run) });
  expect(run).not.toBe(first.run);
  expect(await harness.run(String(run))).toMatchObject({ outcome: 'complete', request: { triggeredBy: 'ada' } });
});

test('GitHub failures are retried, and a dead-lettered command gets a result', async () => {
  const id = await record();
  harness.code.onAsk = () => {
    throw new Error('GitHub is unavailable');
  };
  await harness.quiet();
  expect(await readCommand(id)).toMatchObject({
    status: 'died',
    problem: { code: 'INTERRUPTED', hint: expect.stringContaining('repeat the command') },
  });
});
