/** A Pulumi stack per pull request, with the real driver and the fake Pulumi. Each test checks the backend. */
import { describe, expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { createPulumiHarness, pulumiLine } from '../../../test/support/harness/pulumi.ts';
import { secret } from '../../../test/support/tools/pulumi/property.ts';
import type { PulumiFaults } from '../../../test/support/tools/pulumi/stack.ts';
import type { Run } from '../../model/run/run.ts';

const bucket = (properties: object) => ({ type: 'aws:s3/bucket:Bucket', properties });
const emptyStack = { resources: [], outputs: {}, pending: [] };
const line = (more: object = {}) => pulumiLine('net', { stack: '${ctx.slug}', create: true, ...more });

/** @param faults hold for the whole test. By default the backend is a bucket. */
function open(faults: PulumiFaults = {}) {
  const self = createPulumiHarness();
  const { harness, backend } = self;
  const mischief = (more: PulumiFaults = {}): void => self.mischief({ url: 's3://states', ...faults, ...more });
  mischief();
  self.program('one', 'net', { resources: { a: bucket({ size: '${config.size}', key: '${config.key}' }) } });
  self.program('two', 'net', { resources: { a: bucket({ size: 2 }) } });
  async function production(commit: string, more: object = {}): Promise<Run> {
    harness.clock.advance(1000);
    harness.pull(1, commit, [line({ stack: 'prod', ...more })]);
    const id = await harness.command({ commit, environment: 'production', scope: 'main' });
    await harness.quiet();
    return harness.run(id);
  }
  /** Runs the jobs, but loses their outcomes. */
  async function crashing(act: () => Promise<unknown>): Promise<void> {
    const { tool } = harness.runner;
    harness.runner.tool = async (work, at) => {
      const outcome = await tool(work, at);
      return typeof outcome === 'object' && 'cause' in outcome && outcome.cause === 'state-unexpected'
        ? outcome
        : 'dies';
    };
    await act();
    harness.runner.tool = tool;
  }
  return {
    ...self,
    mischief,
    production,
    crashing,
    push: (commit = 'one', more: object = {}) => harness.release(7, commit, [line(more)]),
    close: () => harness.close(7, 'one'),
    exists: (stack = 'pr-7') => backend().read(stack) !== undefined,
    problem: async ({ id }: Run) => (await harness.report(id)).lines[0]?.problem,
    text: async ({ id }: Run) => JSON.stringify(await harness.report(id)),
  };
}

const previewFails = { fails: { 'preview:a': 'the program failed' } };

test('each pull request gets a stack, which its close deletes and a reopen creates again', async () => {
  const { harness, backend, push, close, exists } = open();
  await push();
  await harness.release(8, 'one', [line()]);
  await push('two');
  expect(backend().read('pr-7')?.resources).toMatchObject([{ inputs: { size: 2 } }]);
  expect([(await close()).outcome, exists(), exists('pr-8')]).toEqual(['complete', false, true]);
  expect([(await push()).outcome, exists()]).toEqual(['complete', true]);
});

test('a stack that was there before is emptied, but stays', async () => {
  const { backend, push, close } = open();
  backend().write('pr-7', emptyStack);
  await push();
  expect(backend().world()).toHaveProperty('a');
  await close();
  expect(backend().read('pr-7')).toEqual(emptyStack);
});

test('a stack stays if its line no longer has `create`', async () => {
  const { backend, push, close } = open();
  await push();
  await push('two', { create: false });
  await close();
  expect(backend().read('pr-7')).toEqual(emptyStack);
});

test('without `create`, a missing stack fails and names both ways to get one', async () => {
  const { push, exists, problem } = open();
  const message = (await problem(await push('one', { create: undefined })))?.message;
  expect(message).toMatch(/`pulumi stack init`, or set `create: true`.* Stack not found/);
  expect(exists()).toBe(false);
});

describe('`config_from`', () => {
  const template = (file: string, settings: object) => {
    const self = open();
    self.harness.code.commit(commitOf('one'), `infra/net/${file}`, JSON.stringify(settings));
    return self;
  };
  const secure = { secure: Buffer.from('CANARY-template').toString('hex') };

  test.each([
    ['has its key', { encryptionsalt: 'v1:salt' }, '--secrets-provider=passphrase'],
    ['names a provider', { secretsprovider: 'awskms://alias/a', encryptedkey: 'a2V5' }, 'provider=awskms://alias/a'],
    ['leaves the key to its stack', {}, '--secrets-provider=default'],
  ])('gives the settings of a file that %s, below the line’s own', async (_, key, provider) => {
    const { harness, backend, calls, push } = template('Pulumi.dev.yaml', {
      ...key,
      config: { 'shop:size': 'small', 'shop:key': secure },
    });
    await push('one', { config_from: 'dev', config: { size: 'large' } });
    expect(backend().world()['a']?.['size']).toBe('large');
    expect(backend().world()['a']?.['key']).toEqual(secret('CANARY-template'));
    expect(calls.find((call) => call.startsWith('stack init'))).toContain(provider);
    expect(JSON.stringify([harness.memory.items(), harness.logged, calls])).not.toContain('CANARY');
  });

  test('yields to the stack’s own file', async () => {
    const { backend, push } = template('Pulumi.pr-7.yaml', { config: { 'shop:size': 'own' } });
    await push('one', { config_from: 'dev' });
    expect(backend().world()['a']?.['size']).toBe('own');
  });

  test.each([
    ['a missing file', 'nope', 'there is no file infra/net/Pulumi.nope.yaml'],
    ['secure values that nothing can decrypt', 'other', 'the stack other that could decrypt them does not exist'],
  ])('with %s creates nothing', async (_, name, expected) => {
    const { push, exists, problem } = template('Pulumi.other.yaml', { config: { 'shop:key': secure } });
    expect((await problem(await push('one', { config_from: name })))?.message).toContain(expected);
    expect(exists()).toBe(false);
  });
});

describe('in a protected environment', () => {
  test('the plan creates nothing and says that the stack is new, and the approval creates it', async () => {
    const { harness, backend, production, exists, text } = open();
    const run = await production('one');
    expect([run.phase, exists('prod')]).toEqual(['awaiting', false]);
    expect(await text(run)).toMatch(/Stack prod does not exist yet/);
    expect(await text(run)).toContain('urn:pulumi:prod::shop::aws:s3/bucket:Bucket::a');
    expect(await answer(harness, run)).toMatchObject({ outcome: 'complete', round: 1 });
    expect(backend().read('prod')?.resources).toHaveLength(1);
  });

  test('a misspelled name is refused instead of becoming a second stack', async () => {
    const { harness, production, exists, problem } = open();
    await answer(harness, await production('one'));
    expect(await problem(await production('two', { stack: 'prdo' }))).toMatchObject({ code: 'STATE_CHANGED' });
    expect(exists('prdo')).toBe(false);
  });

  test('a stack that somebody creates before the approval is not deleted later [MUT-7180]', async () => {
    const { harness, backend, production } = open();
    const run = await production('one');
    backend().write('prod', emptyStack);
    expect(await answer(harness, run)).toMatchObject({ outcome: 'complete' });
    const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main', intent: 'destroy' });
    await harness.quiet();
    await answer(harness, await harness.run(id));
    expect(backend().read('prod')).toEqual(emptyStack);
  });

  test('on Pulumi Cloud, a failed plan says what it had to do without', async () => {
    const { harness, production, problem } = open({ url: 'https://app.pulumi.example/acme' });
    const { tool } = harness.runner;
    harness.runner.tool = (work, at) =>
      tool({ ...work, targeting: { target: ['urn:pulumi:prod::shop::a:b:C::d'] } }, at);
    expect((await problem(await production('one', { stack: 'acme/prod' })))?.message).toContain('outside Pulumi Cloud');
  });
});

describe.each(['at once', 'after another push'])('a close %s deletes the stack', (when) => {
  test.each<[string, PulumiFaults, boolean]>([
    ['whose first preview failed', previewFails, false],
    ['whose first update failed', { fails: { 'create:a': 'refused' } }, false],
    ['whose creation lost its answer', { losesAnswer: 'init' }, false],
    ['whose job crashed after creating it', previewFails, true],
    ['whose job crashed after the update', {}, true],
  ])('%s', async (_, faults, crashes) => {
    const { backend, mischief, crashing, push, close, exists } = open();
    mischief(faults);
    await (crashes ? crashing(push) : push());
    expect(exists()).toBe(true);
    mischief();
    if (when !== 'at once') expect((await push('two')).outcome).toBe('complete');
    expect([(await close()).outcome, exists(), backend().world()]).toEqual(['complete', false, {}]);
  });
});

test('a stack that is made by hand after a refused creation stays', async () => {
  const { backend, mischief, push, close, exists } = open();
  mischief({ plays: { 'stack init': { exit: 255 } } });
  await push();
  backend().write('pr-7', emptyStack);
  await push('two');
  expect([(await close()).outcome, exists()]).toEqual(['complete', true]);
});

describe('a close', () => {
  test('that cannot delete the stack succeeds, and lists it', async () => {
    const { push, close, exists, text } = open({ plays: { 'stack rm': { exit: 255 } } });
    await push();
    const run = await close();
    expect([run.outcome, exists()]).toEqual(['complete', true]);
    expect(await text(run)).toContain('pulumi stack rm pr-7');
  });

  test('does not list a stack whose deletion lost its answer', async () => {
    const { push, close, exists, text } = open({ losesAnswer: 'rm' });
    await push();
    expect(await text(await close())).not.toContain('could not be deleted');
    expect(exists()).toBe(false);
  });

  test('keeps a stack with an interrupted operation', async () => {
    const { backend, mischief, push, close, exists } = open();
    mischief({ dies: 'create:a' });
    await push();
    mischief({ plays: { 'stack export': { exit: 0, stdout: pendingExport } } });
    await close();
    expect([exists(), backend().world()]).toEqual([true, {}]);
  });

  test('that crashed after the deletion is completed by its repeat', async () => {
    const { harness, crashing, push, close, exists } = open({ url: 'https://app.pulumi.example/acme' });
    await push();
    let id = '';
    await crashing(async () => ({ id } = await close()));
    expect([(await harness.run(id)).outcome, exists()]).toEqual(['failed', false]);
    await harness.sweep(60);
    expect((await harness.run(id)).outcome).toBe('complete');
  });
});

const pendingExport = JSON.stringify({ deployment: { pending_operations: [{ resource: { urn: 'a' } }] } });

describe('a stack that was deleted by hand', () => {
  test('is not created again while its resources may remain, and its close warns', async () => {
    const { backend, push, close, exists, problem, text } = open();
    await push();
    backend().remove('pr-7');
    expect(await problem(await push('two'))).toMatchObject({ code: 'STATE_CHANGED' });
    const run = await close();
    expect([run.outcome, exists()]).toEqual(['complete', false]);
    expect(await text(run)).toContain('The stack of pulumi infra/net#pr-7 was already deleted');
  });

  test('stays managed on Pulumi Cloud, which also hides a stack from a token without access', async () => {
    const { backend, push, close, problem } = open({ url: 'https://app.pulumi.example/acme' });
    await push();
    backend().remove('pr-7');
    expect(await problem(await close())).toMatchObject({ code: 'STATE_CHANGED', details: { change: 'missing' } });
  });
});

test.each(['file://~', 'file://./states', 'file://'])(
  'no stack is created in %s, which ends with the job',
  async (url) => {
    const { push, exists, problem } = open({ url });
    expect(await problem(await push())).toMatchObject({ code: 'STATE_NOT_KEPT' });
    expect(exists()).toBe(false);
  },
);
