/** Releases of a stack that plans from its state, with the real Pulumi driver and the fake Pulumi. */
import { describe, expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { type Harness, planOf, repository } from '../../../test/support/harness/harness.ts';
import { commitToChain } from '../../../test/support/harness/promotion.ts';
import { createPulumiHarness, pulumiLine } from '../../../test/support/harness/pulumi.ts';
import { policyFor } from '../../../test/support/harness/rollbacks.ts';
import type { RunReport } from '../../model/run/report.ts';
import { renderComment } from '../../render/github/comment.ts';
import { freeze, unfreeze } from '../../store/freezes/freeze.ts';

const type = 'aws:s3/bucket:Bucket';
const bucket = (properties: object, options: object = {}) => ({ type, properties, options });
const urn = (name: string): string => `urn:pulumi:dev::shop::${type}::${name}`;

/** @param settings more keys of the environment `production`. */
function openProduction(settings: object = {}) {
  const self = createPulumiHarness();
  const { harness } = self;
  const policy = policyFor('production', { stacks: { env: self.environment }, ...settings });
  async function start(commit: string, more: Partial<Parameters<Harness['command']>[0]> = {}): Promise<RunReport> {
    harness.clock.advance(1000);
    const id = await harness.command({ commit, environment: 'production', scope: 'main', branch: 'main', ...more });
    await harness.quiet();
    return harness.report(id);
  }
  function request(commit: string, resources: object): Promise<RunReport> {
    self.program(commit, 'net', { resources });
    commitToChain(harness, commit, policy, planOf([pulumiLine('net')], { environments: ['production'] }));
    return start(commit);
  }
  async function approve({ run }: RunReport): Promise<RunReport> {
    await answer(harness, await harness.run(run));
    return harness.report(run);
  }
  return { ...self, start, request, approve, live: () => self.backend().world() };
}

describe('a change of only `protect`', () => {
  async function requested() {
    const self = openProduction();
    await self.approve(await self.request('one', { assets: bucket({ size: 1 }) }));
    const request = await self.request('two', { assets: bucket({ size: 1 }, { protect: true }) });
    return { ...self, request, isProtected: () => self.backend().read('dev')?.resources[0]?.protect === true };
  }

  test('is shown, waits for approval, and is in the receipt', async () => {
    const { harness, request, approve, isProtected } = await requested();
    expect(request.status).toBe('awaiting');
    expect(renderComment(request).body).toMatch(/resourceOptions\.protect.*false.*true/);
    expect(isProtected()).toBe(false);

    expect((await approve(request)).status).toBe('complete');
    expect(isProtected()).toBe(true);
    const key = harness.bucket.keys().find((name) => name.startsWith('receipts/') && name.includes(request.run));
    const receipt = JSON.parse(Buffer.from(harness.bucket.bodies(key ?? '').at(-1) ?? '').toString());
    const fields = [{ path: 'resourceOptions.protect', before: { value: false }, after: { value: true } }];
    expect(receipt.lines).toMatchObject([
      { id: 'net', status: 'applied', changes: [{ label: urn('assets'), fields }] },
    ]);
  });

  test('is held by a freeze', async () => {
    const { harness, request, approve, isProtected } = await requested();
    const ports = { ...harness.world(), table: harness.memory.table };
    const origin = (start: string) =>
      ({ by: { name: 'ada', through: 'github' }, start, at: new Date(harness.clock.now()).toISOString() }) as const;
    await freeze(ports, repository.id, 'production', origin('freeze'), '2h', 'year end');

    expect(await approve(request)).toMatchObject({ status: 'awaiting' });
    expect((await harness.run(request.run)).approval.freeze).toMatchObject({ reason: 'year end' });
    expect(isProtected()).toBe(false);

    harness.clock.advance(1000);
    await unfreeze(ports, repository.id, 'production', origin('unfreeze'));
    await harness.sweep();
    expect((await harness.report(request.run)).status).toBe('complete');
    expect(isProtected()).toBe(true);
  });
});

describe('a stack that reads a resource', () => {
  const resources = { base: { type, get: { id: 'base' } }, assets: bucket({ zone: '${base.zone}' }) };

  test('is applied after one approval, though a value that it does not use has changed', async () => {
    const { request, approve, edit, live } = openProduction();
    edit('base', { zone: 'north', unused: 1 });
    const asked = await request('one', resources);
    edit('base', { unused: 2 });

    expect(await approve(asked)).toMatchObject({ status: 'complete', round: 1 });
    expect(live()).toEqual({ base: { zone: 'north', unused: 2 }, assets: { zone: 'north' } });
    expect(await request('two', resources)).toMatchObject({ status: 'complete', lines: [{ status: 'unchanged' }] });
  });

  test('needs a new approval if a value that it uses has changed', async () => {
    const { request, approve, edit, live } = openProduction();
    edit('base', { zone: 'north' });
    const asked = await request('one', resources);
    edit('base', { zone: 'south' });

    expect(await approve(asked)).toMatchObject({ status: 'awaiting', round: 2 });
    expect(live()).not.toHaveProperty('assets');
    expect((await approve(asked)).status).toBe('complete');
    expect(live()['assets']).toEqual({ zone: 'south' });
  });
});

test('a release leaves drift, and a reconcile refreshes to revert it after an approval', async () => {
  const { start, request, approve, edit, live, calls } = openProduction();
  await approve(await request('one', { assets: bucket({ size: 1 }), logs: bucket({ size: 1 }) }));
  edit('assets', { size: 7 });
  edit('logs', undefined);
  expect(await start('one')).toMatchObject({ status: 'complete', lines: [{ status: 'unchanged' }] });
  expect(calls.filter((call) => call.includes('refresh'))).toEqual([]);

  const asked = await start('one', { options: { busy: 'fail', reconcile: ['net'] } });
  expect(asked).toMatchObject({
    status: 'awaiting',
    overwrites: [{ label: urn('assets'), paths: ['size'] }, { label: urn('logs') }],
  });
  expect(live()).toEqual({ assets: { size: 7 } });

  expect((await approve(asked)).status).toBe('complete');
  expect(calls.findLast((call) => call.startsWith('up'))).toContain('--plan --refresh');
  expect(live()).toEqual({ assets: { size: 1 }, logs: { size: 1 } });
});

test('a reconcile names the edit that it reverts beside a pending change of the same resource', async () => {
  const { start, request, approve, edit } = openProduction();
  await approve(await request('one', { assets: bucket({ size: 1 }) }));
  edit('assets', { size: 7 });
  await request('two', { assets: bucket({ size: 1, tier: 'cold' }) });

  expect(await start('two', { options: { busy: 'fail', reconcile: ['net'] } })).toMatchObject({
    lines: [{ changes: [{ fields: [{ path: 'size' }, { path: 'tier' }] }] }],
    overwrites: [{ label: urn('assets'), paths: ['size'] }],
  });
});

describe('a recheck', () => {
  async function requested() {
    const self = openProduction({ recheck: true });
    const resources = (size: number) => ({ assets: bucket({ size, tier: 'cold' }), logs: bucket({ size: 1 }) });
    await self.approve(await self.request('one', resources(1)));
    return { ...self, request: await self.request('two', resources(2)) };
  }

  test('asks again for each outside edit of a resource that the plan changes', async () => {
    const { request, approve, edit, live } = await requested();
    for (const tier of ['CANARY-warm', 'CANARY-hot']) {
      edit('assets', { tier });
      const again = await approve(request);
      expect(again).toMatchObject({ status: 'awaiting', overwrites: [{ label: urn('assets'), paths: ['tier'] }] });
      expect(JSON.stringify(again)).not.toContain('CANARY');
      expect(live()['assets']).toEqual({ size: 1, tier });
    }
    expect((await approve(request)).status).toBe('complete');
    expect(live()['assets']).toEqual({ size: 2, tier: 'cold' });
  });

  test('neither stops for nor reverts an edit of another resource', async () => {
    const { request, approve, edit, live } = await requested();
    edit('logs', { size: 7 });
    expect((await approve(request)).status).toBe('complete');
    expect(live()).toEqual({ assets: { size: 2, tier: 'cold' }, logs: { size: 7 } });
  });
});
