import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { isPausedOrDone } from '../../functions/demo/harness/harness.ts';
import type { Template } from '../../infra/template.ts';
import {
  callback,
  chain,
  db,
  deliverPull,
  deliverPush,
  env,
  isManaged,
  killedAt,
  openPull,
  type Pull,
  planOf,
  pushTo,
  stateOf,
  untilLeaseReleased,
} from './harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { expectChain, expectIdleInvariants, expectNoSecretAnywhere } from './harness/invariants.ts';
import { withProperties } from './harness/template.ts';

/** One worker at a time, so that the process that will send the next request is known. */
const oneWorker = (template: Template): Template =>
  withProperties(template, 'AWS::Lambda::EventSourceMapping', 'FunctionsLineWorkerFromLines', () => ({
    ScalingConfig: { MaximumConcurrency: 1 },
  }));

let harness: EmulatorHarness;
beforeAll(async () => {
  harness = await openEmulatorHarness({ isolatedWorker: true, template: oneWorker });
});
afterEach(async () => {
  await expectIdleInvariants(harness);
  await expectNoSecretAnywhere(harness);
});
afterAll(() => harness?.stop());

const close = async (pull: Pull) => {
  harness.sim.control.edit('github.close', { number: pull.number });
  await deliverPull(harness, pull, 'closed');
};
const atRest = async (pull: Pull, kind: 'apply' | 'destroy') =>
  untilLeaseReleased(harness, pull, await harness.runOf(pull.sha, (run) => run.kind === kind && isPausedOrDone(run)));
const writesAt = (method: string, path: RegExp) =>
  harness.sim.writes().filter((write) => write.performed && write.method === method && path.test(write.path));

const everything = (name: string) => ({
  branches: [name],
  variables: ['APP_MODE', 'DATABASE_URL'],
  redirects: [`https://${name}.acme.example/cb`],
  runs: [{ outcome: 'complete' }],
  lease: { released: true },
});
const nothing = { branches: [], variables: [], redirects: [], entries: [], lease: { released: true } };

describe('a worker killed between a provider write and its response', () => {
  const creates = [
    ['neon-create', { provider: 'neon', on: 'POST /projects/*/branches' }],
    ['vercel-create', { provider: 'vercel', on: 'POST /v10/projects/*/env' }],
    ['vercel-redeploy', { provider: 'vercel', on: 'POST /v13/deployments' }],
    ['clerk-create', { provider: 'clerk', on: 'POST /redirect_urls' }],
  ] as const;
  const pulls = new Map<string, Pull>();
  const pullOf = (name: string) => pulls.get(name) as Pull;

  describe('while it creates', () => {
    // Crash all workers first, so that their visibility timeouts elapse together.
    beforeAll(async () => {
      for (const [name, at] of creates) {
        const pull = openPull(harness, name, chain(name));
        pulls.set(name, pull);
        await killedAt(harness, at, () => deliverPull(harness, pull, 'opened'));
      }
    });

    it.each(creates)('is retried, leaving one recorded copy of each resource (%s)', async (name) => {
      const pull = pullOf(name);
      expect((await atRest(pull, 'apply')).outcome).toBe('complete');
      const after = await stateOf(harness, pull);
      expect(after).toMatchObject(everything(name));
      expect(after.entries.map((entry) => entry.createdBy)).toEqual([
        'lockkeeper',
        'lockkeeper',
        'lockkeeper',
        'lockkeeper',
      ]);
      expect(after.comments).toHaveLength(1);
      expect(after.checks).toMatchObject([{ status: 'completed', conclusion: 'success' }]);
      expect((await expectChain(harness, pull)).at(-1)?.ledger.flatMap((line) => line.entries)).toHaveLength(4);
    });

    it.each(['neon-create', 'vercel-redeploy', 'clerk-create'])('redeploys exactly once (%s)', async (name) => {
      const { sha } = pullOf(name);
      await atRest(pullOf(name), 'apply');
      const builds = harness.sim.state().vercel.projects[0]?.deployments.filter((one) => one.sha === sha);
      expect(builds?.map((one) => one.source)).toEqual(['git', 'api-trigger-git-deploy']);
    });

    it('sends each create once', () => {
      expect(writesAt('POST', /branches$/)).toHaveLength(creates.length);
      expect(writesAt('POST', /\/env$/)).toHaveLength(creates.length);
      expect(writesAt('POST', /redirect_urls$/)).toHaveLength(creates.length);
    });
  });

  describe('while it updates, destroys or rolls back', () => {
    const undone = 'undone';
    let updated: Pull;

    beforeAll(async () => {
      await killedAt(harness, { provider: 'neon', on: 'DELETE /projects/*/branches/*' }, () =>
        close(pullOf('neon-create')),
      );
      await killedAt(harness, { provider: 'vercel', on: 'DELETE /v9/projects/*/env/*' }, () =>
        close(pullOf('vercel-create')),
      );
      await killedAt(harness, { provider: 'clerk', on: 'DELETE /redirect_urls/*' }, () =>
        close(pullOf('clerk-create')),
      );
      const before = pullOf('vercel-redeploy');
      updated = pushTo(
        harness,
        before,
        planOf(db(before.branch), env(before.branch, 'moved'), callback(before.branch, '[env]')),
      );
      await killedAt(harness, { provider: 'vercel', on: 'PATCH /v9/projects/*/env/*' }, () =>
        deliverPush(harness, updated, before.sha),
      );
      const failing = openPull(harness, undone, chain(undone));
      pulls.set(undone, failing);
      harness.sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', fail: { status: 500 } });
      await killedAt(harness, { provider: 'neon', on: 'DELETE /projects/*/branches/*' }, () =>
        deliverPull(harness, failing, 'opened'),
      );
    });

    it.each(['neon-create', 'vercel-create', 'clerk-create'])(
      'is retried until everything is destroyed (%s)',
      async (name) => {
        const pull = pullOf(name);
        expect((await atRest(pull, 'destroy')).outcome).toBe('complete');
        expect(await stateOf(harness, pull)).toMatchObject({ ...nothing, head: { tombstone: {} } });
        expect((await expectChain(harness, pull)).at(-1)).toMatchObject({ kind: 'destroy', status: 'complete' });
      },
    );

    it('does not cause its partial update to be reported as drift', async () => {
      const run = await atRest(updated, 'apply');
      expect(run.outcome).toBe('complete');
      expect(await stateOf(harness, updated)).toMatchObject({
        ...everything('vercel-redeploy'),
        runs: [{ outcome: 'complete' }, { outcome: 'complete' }],
      });
      expect((await expectChain(harness, updated)).at(-1)?.drift.filter(isManaged)).toEqual([]);
    });

    it('is retried until the rollback is complete', async () => {
      const pull = pullOf(undone);
      expect((await atRest(pull, 'apply')).outcome).toBe('failed');
      const after = await stateOf(harness, pull);
      expect(after).toMatchObject(nothing);
      expect(after.comments[0]?.body).toContain('rolled back');
      await expectChain(harness, pull);
    });
  });
});
