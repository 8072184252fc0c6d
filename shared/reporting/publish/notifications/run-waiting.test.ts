import { expect, test } from 'vitest';
import { putPolicy } from '../../../../test/support/harness/approvals.ts';
import { commandLine, commandsPolicy, createCommandHarness } from '../../../../test/support/harness/commands.ts';
import { createHarness, type Harness, scopeOf } from '../../../../test/support/harness/harness.ts';
import {
  acceptedBy,
  entryFor,
  plantHooks,
  slackSaid,
  webhookEvents,
} from '../../../../test/support/harness/notifications.ts';
import { things } from '../../../../test/support/ports/example-op.ts';
import { step } from '../../../adapters/manual/step.ts';
import { createRegistry } from '../../../adapters/registry.ts';
import { confirmStep, findStep } from '../../../intake/requests/confirm-line.ts';
import { cancelRun } from '../../../lifecycle/control/cancel.ts';
import type { Op } from '../../../model/op/op.ts';
import { isoNow } from '../../../time/timestamps.ts';

const manual = (id: string): object => ({ id, adapter: 'manual', op: 'step', title: id, instructions: 'Do it.' });

function subscribe(harness: Harness, on: readonly string[]): Harness {
  const notify = [entryFor('slack', { on }), entryFor('webhook', { on })];
  plantHooks(harness);
  putPolicy(harness, JSON.stringify({ ...JSON.parse(commandsPolicy()), notify }));
  return harness;
}

const withSteps = (on: readonly string[]): Harness =>
  subscribe(createHarness('installation', { registry: createRegistry([things as Op, step as Op]) }), on);

async function cancel(harness: Harness, id: string): Promise<void> {
  await cancelRun(harness.world(), await harness.run(id), { name: 'kim' });
  await harness.quiet();
}

test('each manual step asks once, although the run waits for it in two rounds', async () => {
  const harness = withSteps(['approval']);
  const { id } = await harness.release(7, 'one', [manual('a'), manual('b')]);
  const found = await findStep(harness.world(), scopeOf(7), 'a');
  if ('done' in found) throw new Error('it was done before');
  const by = { name: 'kim', through: 'machine' } as const;
  await confirmStep(harness.world(), scopeOf(7), found, { by, start: 'confirm', at: isoNow(harness.clock) });
  await harness.quiet();
  expect(await harness.run(id)).toMatchObject({ phase: 'waiting', round: 2 });
  expect(slackSaid(harness).sort()).toEqual(['Waiting for a person: line a', 'Waiting for a person: line b']);
  expect(webhookEvents(harness)[0]).toMatchObject({ type: 'run.waiting', data: { reason: 'manual-step', run: id } });
});

test('a manual step’s message has a command that can be copied', async () => {
  const registry = createRegistry([things as Op, step as Op]);
  const harness = createHarness('installation', { registry, overridePorts: () => ({ installation: 'Lockkeeper' }) });
  await subscribe(harness, ['approval']).release(7, 'one', [manual('a')]);
  expect(JSON.stringify(acceptedBy(harness, 'slack'))).toMatch(
    /run `lockkeeper run confirm a --pr 7 --installation Lockkeeper`/,
  );
});

test.each([
  [[{ id: 'x', things: { x: '1' } }], ['Cancelled, 1 line already applied']],
  [[], []],
])('a run that is cancelled while it waits is a failure only if it has changed something', async (lines, said) => {
  const harness = withSteps(['failed']);
  await cancel(harness, (await harness.release(7, 'one', [...lines, manual('a')])).id);
  expect(slackSaid(harness)).toEqual(said);
});

test('a cancelled command is a failure, and so is the next run’s wait for it', async () => {
  const harness = subscribe(createCommandHarness().harness, ['failed']);
  const { runner, queues, clock } = harness;
  runner.tool = () => 'works';
  harness.pull(7, 'one', [commandLine('seed')]);
  const id = await harness.event('opened', 7, 'one');
  while (runner.began.length === 0) {
    const message = queues.take();
    if (message) await harness.deliver(message);
    else clock.advance(1000);
  }
  await cancel(harness, id);
  await harness.release(7, 'two', [commandLine('seed')]);
  await harness.sweep(60);
  expect(webhookEvents(harness)).toMatchObject([
    { type: 'run.settled', data: { status: 'cancelled' } },
    { type: 'run.waiting', data: { reason: 'interrupted-command', line: 'seed' } },
  ]);
  expect(acceptedBy(harness, 'slack')).toEqual(Array(2).fill(expect.stringContaining('outcome is unknown')));
});
