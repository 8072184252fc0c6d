/** A tool job that runs for hours while its run is woken again and again. */
import { describe, expect, test } from 'vitest';
import type { LineMessage } from '../../events/line-message.ts';
import { commandLine, createCommandHarness } from '../../test/support/harness/commands.ts';
import { holdBack, pass } from '../../test/support/harness/deliver-until.ts';
import type { Harness } from '../../test/support/harness/harness.ts';
import { createStackHarness, stackLine } from '../../test/support/harness/stacks.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import { lineMessageOf, queueLines, queueStep } from '../store/runs/phase.ts';
import { claimLine } from '../store/runs/run-store.ts';
import { handleDeadLine, handleDeadStep } from './dead-letter.ts';
import { workLine } from './work-line.ts';

const minute = 60_000;
const lineMessages = ({ queues }: Harness) =>
  queues.waiting().flatMap((one) => (one.queue === 'lines' ? [one.message] : []));

const kinds = {
  command: () => ({ ...createCommandHarness({}, { time_limit: '3h' }), line: commandLine('slow') }),
  stack: () => ({ ...createStackHarness(), line: stackLine('slow', { a: '1' }) }),
};

/** A run whose job works until `finish`. */
async function working(kind: keyof typeof kinds, intent: 'apply' | 'plan' = 'apply') {
  const { harness, line } = kinds[kind]();
  const { tool } = harness.runner;
  harness.runner.tool = () => 'works';
  harness.pull(7, 'one', [line]);
  const id = await harness.command({ intent, commit: 'one', scope: 'pr-7', branch: 'feat-7' });
  await pass(harness, 3 * minute);
  const run = await harness.run(id);
  async function finish() {
    harness.runner.tool = tool;
    await harness.quiet();
    return [(await harness.run(id)).outcome, harness.runner.began.length];
  }
  /** As the end of a tool job or a local command does. */
  const wakeLine = () => queueLines(harness.world(), run, ['slow']);
  return { harness, run, finish, wakeLine, wake: () => queueStep(harness.world(), run) };
}

test('two hours of polls and sweeps keep one message, and a sweep adds no poll', async () => {
  const { harness, wake, finish } = await working('command');
  const sent = () => harness.queues.sent.filter(({ queue }) => queue === 'lines').length;
  const [counts, before] = [new Set<number>(), sent()];
  for (let sweep = 0; sweep < 8; sweep++) {
    await wake();
    await pass(harness, 15 * minute);
    counts.add(lineMessages(harness).length);
  }
  const period = Math.min(10_000, harness.world().timing.leaseTtl / 3);
  expect([...counts]).toEqual([1]);
  expect(sent() - before).toBeLessThanOrEqual((120 * minute) / period);
  expect(await finish()).toEqual(['complete', 1]);
});

describe.each([
  ['command', 'apply'],
  ['stack', 'apply'],
  ['stack', 'plan'],
] as const)('a running %s, in a run that is to %s,', (kind, intent) => {
  test('has one message after a wake every second', async () => {
    const { harness, wakeLine, finish } = await working(kind, intent);
    for (let second = 0; second < 40; second++) await wakeLine().then(() => pass(harness, 1000));
    await pass(harness, minute);
    expect(lineMessages(harness)).toHaveLength(1);
    expect(await finish()).toEqual(['complete', 1]);
  });

  test('has one message after its poll was duplicated', async () => {
    const { harness, finish } = await working(kind, intent);
    for (const one of harness.queues.waiting()) harness.queues.deliver(one, 1);
    await pass(harness, minute);
    expect(lineMessages(harness)).toHaveLength(1);
    expect(await finish()).toEqual(['complete', 1]);
  });

  test('has one message after a crash between queuing a poll and saving its number', async () => {
    const { harness, finish } = await working(kind, intent);
    harness.memory.faults.fail(
      (call) => call.op === 'write' && 'set' in call.change && call.change.set?.['poll'] !== undefined,
      new Error('the function died'),
      1,
    );
    await pass(harness, 5 * minute);
    expect(lineMessages(harness)).toHaveLength(1);
    expect(await finish()).toEqual(['complete', 1]);
  });

  test('is polled again after the queue refused a poll', async () => {
    const { harness, finish } = await working(kind, intent);
    harness.queues.faults.fail(({ queue }) => queue === 'lines', new Error('no connection'), 1);
    await pass(harness, 5 * minute);
    expect(lineMessages(harness)).toHaveLength(1);
    expect(await finish()).toEqual(['complete', 1]);
  });

  test('is not interrupted when its only message is dead-lettered', async () => {
    const { harness, finish } = await working(kind, intent);
    const [message] = lineMessages(harness);
    harness.clock.advance(minute);
    while (harness.queues.take());
    await handleDeadLine(harness.world(), message as LineMessage);
    expect(await finish()).toEqual(['complete', 1]);
  });

  test('is not stopped when a wake of its run is dead-lettered', async () => {
    const { harness, run, finish } = await working(kind, intent);
    await handleDeadStep(harness.world(), { format: 1, run: run.id, group: run.repository.id });
    expect(await finish()).toEqual(['complete', 1]);
  });
});

test('a wake that meets a claim is not handed back, and continues the line if the claim’s holder has died', async () => {
  const { harness, run, finish } = await working('command');
  await claimLine(harness.world({ functionTimeout: 10 * minute }), (await harness.lines(run.id))['slow'] as RunLine);
  await workLine(harness.world(), lineMessageOf(run, 'slow'));
  await pass(harness, 12 * minute);
  expect([lineMessages(harness).length, harness.logged.filter(({ level }) => level === 'warn')]).toEqual([1, []]);
  expect(await finish()).toEqual(['complete', 1]);
});

test('a wake queues a polling line only once its poll is overdue', async () => {
  const { harness, wake, finish } = await working('command');
  await wake().then(() => pass(harness, 0));
  expect(lineMessages(harness)).toHaveLength(1);
  holdBack(harness);
  harness.clock.advance(2 * minute);
  await wake();
  expect(await finish()).toEqual(['complete', 1]);
});

test('a replaced poll writes and queues nothing', async () => {
  const { harness, run } = await working('command');
  const [replaced] = lineMessages(harness);
  await workLine(harness.world(), lineMessageOf(run, 'slow'));
  const before = [structuredClone(harness.memory.items()), harness.queues.sent.length];
  await workLine(harness.world(), replaced as LineMessage);
  await handleDeadLine(harness.world(), replaced as LineMessage);
  expect([harness.memory.items(), harness.queues.sent.length]).toEqual(before);
});

test('a dead-lettered line fails once its job is past the deadline', async () => {
  const { harness, run } = await working('command');
  harness.clock.advance(4 * 60 * minute);
  await handleDeadLine(harness.world(), lineMessageOf(run, 'slow'));
  await harness.quiet();
  expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('INTERRUPTED');
});
