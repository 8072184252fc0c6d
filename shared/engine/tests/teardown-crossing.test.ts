/** A `destroy` command and another scope's run of the same target never overlap (P10). */

import { expect, test } from 'vitest';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import type { CommandWork } from '../../model/iac/command-work.ts';
import { lockWaits } from '../../render/text/run/lock-waits.ts';

const app = (APP: string, more: object = {}) =>
  commandLine('app', { run: './deploy', destroy: './remove $APP', env: { APP }, ...more });

/** A deploy makes its app at once. A `destroy` takes `steps` polls, and removes its app in the last. */
async function open(first: readonly object[], steps = 6) {
  const { harness } = createCommandHarness();
  const apps = new Set<string>();
  const happened: string[] = [];
  const { tool } = harness.runner;
  harness.runner.tool = (work, at) => {
    const { text, environment } = (work as unknown as CommandWork).command;
    const isRemoval = String(text).startsWith('./remove');
    if (isRemoval && at.step < steps) {
      if (happened.at(-1) !== 'removing') happened.push('removing');
      return 'works';
    }
    happened.push(isRemoval ? 'removed' : 'deployed');
    apps[isRemoval ? 'delete' : 'add'](String(environment['APP']));
    return tool(work, at);
  };
  await harness.release(1, 'first', first);
  happened.length = 0;

  /** Delivers every message that is due next at once. Returns false if there is none. */
  async function step(): Promise<boolean> {
    const next = harness.queues.nextAt();
    if (next === undefined) return false;
    if (next > harness.clock.now()) harness.clock.set(next);
    const due = [];
    for (let one = harness.queues.take(); one; one = harness.queues.take()) due.push(one);
    await Promise.all(due.map((one) => harness.deliver(one)));
    return true;
  }
  async function until(isSo: () => unknown): Promise<void> {
    while (!(await isSo())) expect(await step()).toBe(true);
  }
  function deploy(changes: readonly object[]): Promise<string> {
    harness.pull(2, 'second', changes);
    return harness.event('opened', 2, 'second');
  }
  function close(): Promise<string> {
    const options = { busy: 'wait', confirmed: true } as const;
    return harness.command({ intent: 'destroy', commit: 'first', scope: 'pr-1', pullRequest: 1, options });
  }
  return { harness, apps, happened, step, until, deploy, close };
}

test.each(['deploy', 'close'] as const)(
  'an app stays whenever its deploy comes, if the %s is first, and goes with its last user',
  async (first) => {
    const { harness, apps, happened, step, deploy, close } = await open([app('shop')]);
    const back = harness.keep();
    const orders = new Set<string>();
    for (let lead = 0; lead < 14; lead++) {
      back();
      apps.add('shop');
      happened.length = 0;
      let id = first === 'deploy' ? await deploy([app('shop')]) : await close();
      for (let count = 0; count < lead; count++) await step();
      if (first === 'deploy') await close();
      else id = await deploy([app('shop')]);
      while (await step());
      await harness.sweep();
      expect([(await harness.report(id)).status, [...apps]], `after ${lead} steps`).toEqual(['complete', ['shop']]);
      orders.add(happened.join(' '));
      await close();
      await harness.quiet();
      expect([...apps], `after ${lead} steps`).toEqual(['shop']);
      await harness.close(2, 'second');
      expect([...apps], `after ${lead} steps`).toEqual([]);
    }
    expect([...orders].sort()).toEqual([...(first === 'deploy' ? ['deployed'] : []), 'removing removed deployed']);
  },
);

const db = { id: 'db', things: { db: '1' } };
const onDb = (APP: string, more: object = {}) => app(APP, { env: { APP, URL: { from: 'db.token' } }, ...more });

test.each([
  ['the same app', [app('shop')], [app('shop')], true],
  ['the same app, without a `destroy` of its own', [app('shop')], [app('shop', { destroy: undefined })], true],
  ['the same database', [db, onDb('shop')], [db, onDb('blog', { destroy: undefined })], true],
  ['another app', [app('shop')], [app('blog')], false],
])('a command for %s waits for a running destroy: %#', async (_what, first, second, waits) => {
  const { harness, happened, until, deploy, close } = await open(first, 30);
  await close();
  await until(() => happened.includes('removing'));
  const id = await deploy(second);
  const shown = new Set<string>();
  await until(async () => {
    for (const text of lockWaits(Object.values(await harness.lines(id).catch(() => ({}))))) shown.add(text);
    return happened.includes('deployed');
  });
  expect(happened.includes('removed')).toBe(waits);
  const text = 'Line app is waiting: the `destroy` command of line app of pr-1 (preview) has not ended.';
  expect([...shown]).toEqual(waits ? [text] : []);
  await harness.quiet();
  expect((await harness.report(id)).status).toBe('complete');
});

test('a destroy gives way to a deploy that came after its removal was prepared', async () => {
  const { harness, happened, deploy, close } = await open([app('shop')]);
  const id = await close();
  for (let one = harness.queues.take('control'); one; one = harness.queues.take('control')) await harness.deliver(one);
  const job = harness.queues.take('lines');
  await deploy([app('shop')]);
  await harness.quiet();
  await harness.deliver(job as NonNullable<typeof job>);
  await harness.quiet();
  expect((await harness.lines(id))['app']?.result?.problem?.message).toContain(
    'Line app of pr-2 (preview) now provides the same thing',
  );
  expect(happened).toEqual(['deployed']);
});

test('a deploy does not wait for ever for a destroy whose runner is gone', async () => {
  const { harness, happened, until, deploy, close } = await open([app('shop')], 1_000);
  await close();
  await until(() => happened.includes('removing'));
  harness.clock.advance(10_000);
  while (harness.queues.take());
  const id = await deploy([app('shop')]);
  await harness.quiet();
  expect((await harness.report(id)).status).toBe('complete');
});

test.each(['after', 'lost'] as const)('a waiting deploy keeps its app if a write fails (%s)', async (fault) => {
  const { harness, apps, happened, until, deploy, close } = await open([app('shop')]);
  await close();
  await until(() => happened.includes('removing'));
  const back = harness.keep();
  const isWrite = (name: string): boolean => name === 'table.write';
  harness.fates.forget(0);
  await deploy([app('shop')]);
  await harness.quiet();
  const writes = harness.fates.calls.filter(({ name }) => isWrite(name)).length;
  expect(writes).toBeGreaterThan(10);
  for (let call = 0; call < writes; call++) {
    back();
    harness.fates.forget(0);
    const id = await deploy([app('shop')]);
    harness.fates.plan(call, fault, isWrite);
    await harness.quiet();
    await harness.sweep();
    expect([(await harness.report(id)).status, [...apps]], harness.fates.met()).toEqual(['complete', ['shop']]);
  }
});
