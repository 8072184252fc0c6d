/** Lines whose tool jobs wait for memory: on one machine, as locally, and in a shared build. */
import { describe, expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { deployedTiming } from '../../../test/support/harness/cloud-harness.ts';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { pass } from '../../../test/support/harness/deliver-until.ts';
import { commitOf, type Harness } from '../../../test/support/harness/harness.ts';
import { createStackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { memoryNeed } from '../../iac/jobs/memory-need.ts';
import { cancelRun } from '../../lifecycle/control/cancel.ts';
import { runningLine } from '../../model/run/lines/run-line.ts';
import { runScope } from '../../model/run/run.ts';
import type { MemoryNeed } from '../../ports/tool-runner.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { readRunLines } from '../../store/runs/run-store.ts';

const minute = 60_000;
const checkOf = ({ code }: Harness) => code.checks.get(`${commitOf('one')} lockkeeper / preview`);
const roots = (...ids: string[]) => ids.map((id) => stackLine(id, { a: id }));

async function opened(harness: Harness, lines: Parameters<Harness['pull']>[2]): Promise<string> {
  harness.pull(7, 'one', lines);
  const id = await harness.event('opened', 7, 'one');
  await pass(harness, minute);
  return id;
}

function withoutMemory({ runner }: Harness) {
  const machine = { isFull: true, asked: new Map<number, MemoryNeed>() };
  runner.tools.reserveMemory = async ({ order }, need) => {
    machine.asked.set(order, need);
    return machine.isFull ? 'too little memory is free' : undefined;
  };
  return machine;
}

describe.each([
  ['a stack', () => createStackHarness({ timing: deployedTiming }).harness, roots('net')],
  ['a command', () => createCommandHarness({ timing: deployedTiming }).harness, [commandLine('net')]],
])('%s without memory', (_name, create, lines) => {
  test('is shown as waiting, for longer than its time limit, and then runs once', async () => {
    const harness = create();
    const machine = withoutMemory(harness);
    const id = await opened(harness, lines);
    await pass(harness, 100 * minute);
    expect(checkOf(harness)).toMatchObject({
      title: 'Waiting for memory',
      summary: expect.stringContaining('Line net is waiting: too little memory is free.'),
    });
    expect([harness.runner.processes(), (await readRunLines(harness.world().table, id)).map(runningLine)]).toEqual([
      [],
      [undefined],
    ]);
    machine.isFull = false;
    await pass(harness, 2 * minute);
    expect([(await harness.run(id)).outcome, harness.runner.began.length]).toEqual(['complete', 1]);
  });

  test('is cancelled without a trace in the ledger', async () => {
    const harness = create();
    withoutMemory(harness);
    const id = await opened(harness, lines);
    await cancelRun(harness.world(), await harness.run(id), { name: 'kim' });
    await pass(harness, minute);
    const run = await harness.run(id);
    const written = (await readLedger(harness.world().table, runScope(run))).flatMap(({ entries, external }) =>
      [...entries, external ?? []].flat(),
    );
    expect([run.phase, harness.runner.processes(), written]).toEqual(['done', [], []]);
  });
});

test('jobs are alike if they load the same providers, and their names tell nothing', async () => {
  const { harness } = createStackHarness({ timing: deployedTiming });
  const { asked } = withoutMemory(harness);
  const types = { a: 'aws_vpc', b: 'aws_eip', c: 'terraform_data' };
  for (const [id, type] of Object.entries(types))
    harness.code.commit(commitOf('one'), `infra/${id}/main.tf`, `resource "${type}" "x" {}`);
  await opened(harness, roots(...Object.keys(types)));
  const needs = [0, 1, 2].map((order) => asked.get(order) as MemoryNeed);
  expect(needs.map(({ weight, alike }) => [weight, alike === needs[0]?.alike])).toEqual([
    ['heavy', true],
    ['heavy', true],
    ['tiny', false],
  ]);
  expect(new Set(needs.map((need) => memoryNeed.parse(need).own)).size).toBe(3);
});

test('the apply of a root with a provisioner may need more than its plan', async () => {
  const { harness } = createStackHarness({ timing: deployedTiming });
  const { asked } = withoutMemory(harness);
  const bodies = { a: 'provisioner "local-exec" {}', b: '' };
  for (const [id, body] of Object.entries(bodies))
    harness.code.commit(commitOf('one'), `infra/${id}/main.tf`, `resource "terraform_data" "x" {\n${body}\n}`);
  await opened(harness, roots('a', 'b'));
  expect([0, 1].map((order) => memoryNeed.parse(asked.get(order)).mayRunMore)).toEqual([true, undefined]);
});

test.each([
  ['the end of a stage', { depends_on: ['net'] }, 'unchanged'],
  ['a stale plan', {}, 'create'],
])('an approved line that waits for memory through %s', async (_cause, link, statusInNextPlan) => {
  const self = createStackHarness({ timing: deployedTiming });
  const { harness, runner } = self;
  harness.pull(7, 'one', [...roots('net'), stackLine('app', { a: '1' }, link), ...roots('other')]);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await harness.quiet();
  if (statusInNextPlan === 'create') self.state('infra/app').serial += 1;
  const freeAt = harness.clock.now() + 5 * minute;
  runner.tools.reserveMemory = async ({ order }) =>
    order === 2 && harness.clock.now() < freeAt ? 'too little memory is free' : undefined;
  expect((await answer(harness, await harness.run(id))).phase).toBe('awaiting');
  expect((await harness.report(id)).lines.at(-1)?.status).toBe(statusInNextPlan);
});

describe('in a shared build that has memory for one job', () => {
  async function crowded() {
    const stacks = createStackHarness({ timing: deployedTiming });
    const { harness } = stacks;
    harness.runner.share();
    harness.runner.fitInBuild = 1;
    stacks.instead = () => 'works';
    const id = await opened(harness, roots('first', 'next'));
    const builds = () => harness.runner.processes().map(({ build }) => build);
    return { stacks, harness, id, builds };
  }

  test('the second is shown as waiting, and then runs in the same build', async () => {
    const { stacks, harness, id, builds } = await crowded();
    expect(checkOf(harness)?.summary).toContain('Line next is waiting: too little memory is free in the shared build.');
    stacks.instead = undefined;
    await pass(harness, minute);
    expect([(await harness.run(id)).outcome, builds()]).toEqual(['complete', ['build-1', 'build-1']]);
  });

  test('the second gets its own build once the shared one begins no more jobs', async () => {
    const { harness, builds } = await crowded();
    await pass(harness, 11 * minute);
    expect([builds(), checkOf(harness)?.summary]).toEqual([
      ['build-1', undefined],
      expect.not.stringContaining('memory'),
    ]);
  });

  test('a cancelled run never starts the second', async () => {
    const { harness, id } = await crowded();
    await cancelRun(harness.world(), await harness.run(id), { name: 'kim' });
    await pass(harness, 5 * minute);
    expect([(await harness.run(id)).phase, harness.runner.began.length]).toEqual(['done', 1]);
  });
});
