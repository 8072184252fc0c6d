import { describe, expect, test } from 'vitest';
import type { CommandRecord } from '../../../events/command-record.ts';
import type { LineCommandRequest } from '../../../events/line-command.ts';
import { answer, principalOf, throughAws } from '../../../test/support/harness/approvals.ts';
import {
  commitOf,
  createHarness,
  type Harness,
  planOf,
  planPath,
  repository,
} from '../../../test/support/harness/harness.ts';
import { commandIdOf, commandKey } from '../../table/keys.ts';

const stranger = 'arn:aws:iam::123456789012:user/nobody';
const lines = (prefix: string) => [
  { id: 'a', things: { [`${prefix}-x`]: '1' } },
  { id: 'left', things: { [`${prefix}-y`]: '1' } },
];

/** An installation with resources in production and a preview. kim and ada approve production. bob approves staging and has write access. */
async function setUp(): Promise<Harness> {
  const harness = createHarness('installation');
  const listed = (...logins: string[]) => logins.map((github) => ({ github, aws: principalOf(github) }));
  const policy = {
    version: 1,
    environments: { production: { approvers: listed('kim', 'ada') }, staging: { approvers: listed('bob') } },
  };
  harness.code.repository = { id: repository.id, defaultBranch: 'main' };
  harness.code.commit(commitOf('tip'), 'lockkeeper.yaml', JSON.stringify(policy));
  for (const login of ['kim', 'ada', 'bob']) harness.code.people.set(login, 'write');
  harness.code.commit(commitOf('tip'), planPath, planOf(lines('live')));
  harness.code.tips.set('main', commitOf('tip'));
  harness.code.tips.set('feat-7', commitOf('feat'));
  expect((await harness.release(7, 'feat', lines('feat'))).outcome).toBe('complete');
  const id = await harness.command({ commit: 'tip', environment: 'production', scope: 'main', branch: 'main' });
  await harness.quiet();
  expect((await answer(harness, await harness.run(id), 'approve', throughAws('kim'))).outcome).toBe('complete');
  harness.clock.advance(1000);
  return harness;
}

const lineCommand = (verb: LineCommandRequest['verb']) => ({
  intent: 'apply' as const,
  format: 2 as const,
  said: { verb, line: 'a', ...(verb === 'accept' ? { until: '7d', reason: 'the vendor asked' } : {}) },
});

/** Every command that acts on existing resources. */
const commands = {
  reconcile: lineCommand('reconcile'),
  adopt: lineCommand('adopt'),
  accept: lineCommand('accept'),
  recreate: lineCommand('recreate'),
  destroy: { intent: 'destroy' as const },
  prune: { intent: 'prune' as const, format: 2 as const, confirmed: true as const },
};

async function runCommand(
  harness: Harness,
  change: Partial<CommandRecord>,
  login: string,
  environment: string,
): Promise<CommandRecord> {
  const world = harness.world();
  const now = new Date(harness.clock.now()).toISOString();
  const person = login === 'nobody' ? { principal: stranger } : { principal: principalOf(login), name: login };
  const where =
    environment === 'production' ? { environment, branch: 'main' } : { environment, branch: 'feat-7', pullRequest: 7 };
  const command: CommandRecord = {
    format: 1,
    kind: 'command',
    id: commandIdOf(world.ids.fresh().padStart(26, '0')),
    intent: 'apply',
    repository: { id: 'acme/storefront', owner: 'acme', name: 'storefront' },
    path: 'release.plan.yaml',
    commit: commitOf(environment === 'production' ? 'tip' : 'feat'),
    reconcile: false,
    person,
    receivedAt: now,
    status: 'recorded',
    since: now,
    writeId: 'written by the terminal',
    ttl: 2_000_000_000,
    ...where,
    ...change,
  };
  await harness.memory.table.write(commandKey(command.id), { put: { ...command } }, { is: 'absent' });
  await world.queues.control({ format: 1, run: command.id, group: command.repository.id });
  await harness.quiet();
  return (await harness.memory.table.get(commandKey(command.id))) as unknown as CommandRecord;
}

describe('cancel and undo use the same authorization (I7)', () => {
  const undone = async (harness: Harness, login: string) => {
    const run = harness.memory.items().find((item) => item['environment'] === 'production' && item.sk === 'META');
    return runCommand(harness, { intent: 'undo', format: 2, again: String(run?.['id']) }, login, 'production');
  };
  const cancelled = async (harness: Harness, login: string) => {
    const id = await harness.command({
      commit: 'tip',
      environment: 'production',
      scope: 'main',
      branch: 'main',
      intent: 'destroy',
      options: { busy: 'wait' },
    });
    await harness.quiet();
    return runCommand(harness, { intent: 'cancel', format: 2, again: id }, login, 'production');
  };

  test.each([
    ['undo', undone, 'kim', undefined],
    ['undo', undone, 'bob', 'NOT_AN_APPROVER'],
    ['undo', undone, 'nobody', 'APPROVER_NOT_A_PERSON'],
    ['cancel', cancelled, 'kim', undefined],
    ['cancel', cancelled, 'bob', 'NOT_AN_APPROVER'],
    ['cancel', cancelled, 'nobody', 'APPROVER_NOT_A_PERSON'],
  ] as const)('%s in production, by %s', async (_name, command, login, code) => {
    const harness = await setUp();
    const before = harness.provider.writes.length;
    const { problem } = await command(harness, login);
    expect(problem?.code).toBe(code);
    expect(harness.provider.writes.length).toBe(before);
  });
});

describe.each(Object.entries(commands))('%s is authorized with current permissions (I7)', (_verb, change) => {
  test.each([
    ['production', 'kim', undefined],
    ['production', 'bob', 'NOT_AN_APPROVER'],
    ['production', 'nobody', 'APPROVER_NOT_A_PERSON'],
    ['preview', 'kim', undefined],
    ['preview', 'bob', undefined],
    ['preview', 'nobody', 'APPROVER_NOT_A_PERSON'],
  ])('in %s, by %s: %s', async (environment, login, code) => {
    const harness = await setUp();
    // An orphan, so that there is something to prune.
    for (const item of harness.memory.items().filter(({ sk }) => sk === 'LEDGER#left')) {
      const entries = (item['entries'] as object[]).map((entry) => ({ ...entry, orphan: true }));
      await harness.memory.table.write({ pk: item.pk, sk: item.sk }, { set: { entries } }, { is: 'always' });
    }
    const before = harness.provider.writes.length;
    const { run, problem } = await runCommand(harness, change, login, environment);
    expect(problem?.code).toBe(code);
    if (code !== undefined) expect(run).toBeUndefined();
    // A protected environment still requires approval, regardless of who gave the command.
    if (environment === 'production') expect(harness.provider.writes.length).toBe(before);
  });
});
