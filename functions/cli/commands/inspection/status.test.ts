import { expect, it } from 'vitest';
import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import {
  bodyNow,
  harnessWithDashboard,
  issueNow,
  pushed,
} from '../../../../shared/reporting/dashboard/dashboard.fixture.ts';
import { markDirtyIfExists } from '../../../../shared/store/dashboard/issue-item.ts';
import { freeze } from '../../../../shared/store/freezes/freeze.ts';
import { loadPolicy } from '../../../../shared/store/repositories/load-policy.ts';
import { isoNow } from '../../../../shared/time/timestamps.ts';
import { commitOf, type Harness, repository } from '../../../../test/support/harness/harness.ts';
import { chainPolicy, createChain, linesOf } from '../../../../test/support/harness/promotion.ts';
import { listReleases } from '../../../web-app/views/environments.ts';
import { createSummaryCache } from '../../../web-app/views/summary-cache.ts';
import { localProject, planOf } from '../../backends/local/project.fixture.ts';
import { status } from './status.ts';

async function shown(harness: Harness) {
  const store = harness.world();
  const policy = await loadPolicy(store, repository);
  const view = { store, repository, flags: { sim: false, local: false, stateDir: '.lockkeeper' } };
  const result = await status(view, policy);
  const terminal = result.text({ paint: painter(false), colour: false, width: 100 });
  return {
    terminal,
    json: result.document,
    console: await listReleases({ ...view, project: { policy: async () => policy } }, createSummaryCache()),
  };
}

it('[SEC-369] shows a provider’s error without its secret, markup or control characters', async () => {
  const [harness, secret] = [harnessWithDashboard(), 'canary-of-the-status-7c1e'];
  harness.secrets.set('KEY', secret);
  const message = `refused ${secret} | @acme/all <img src=x> \u001b[2J\n- [x] box`;
  harness.provider.faults.fail(
    ({ method }) => method === 'POST',
    new LockkeeperError({ code: 'PROVIDER_INVALID', message }),
  );
  await pushed(harness, 'a', [{ id: 'a', things: { x: { secret: 'env://KEY' } } }]);

  const all = await shown(harness);
  const row =
    bodyNow(harness)
      .split('\n')
      .find((line) => line.includes('Stopped')) ?? '';
  for (const text of [row, ...Object.values(all).map((one) => JSON.stringify(one))]) {
    expect(text).toContain('refused');
    expect(text).not.toContain(secret);
  }
  expect(row.split('|')).toHaveLength(6);
  expect(row).not.toMatch(/@acme|<img|\[x\]/);
  expect(all.terminal + row).not.toContain('\u001b');
});

it('[MUT-369] updates the dashboard after a freeze has ended, and then leaves the sweep’s index', async () => {
  const harness = harnessWithDashboard();
  await pushed(harness, 'a', [{ id: 'a', things: { x: '1' } }]);
  const by = { by: { name: 'kim', through: 'aws' }, start: 'one', at: isoNow(harness.clock) } as const;
  await freeze(harness.world(), repository.id, 'staging', by, '1h', 'load test');
  await markDirtyIfExists(harness.world(), repository.id);
  await harness.quiet();
  await harness.sweep(45);
  expect(bodyNow(harness)).toContain('Held');
  await harness.sweep(45);
  expect(bodyNow(harness)).not.toContain('frozen');
  expect(issueNow(harness).status).toBeUndefined();
});

it('names the commit that has soaked where no push releases it, and the end of the soak before that', async () => {
  const chain = createChain({ ...chainPolicy(), events: { push: ['staging'] } });
  await chain.merge('a');
  const production = (...waits: object[]) => ({
    environments: [{ next: [] }, { next: [{ commit: commitOf('a'), waits }] }],
  });
  expect((await shown(chain.harness)).json).toMatchObject(production({ reason: 'soak', until: expect.any(String) }));
  await chain.pass(45);
  const { json, terminal } = await shown(chain.harness);
  expect(json).toMatchObject(production({ reason: 'ready' }));
  expect(terminal).not.toContain('Since then');
});

it('shows a commit that waits for the candidate in both environments', async () => {
  const chain = createChain(chainPolicy({ after: { environment: 'staging', soak: '30m' } }));
  for (const commit of ['a', 'b']) await chain.merge(commit, linesOf(commit));
  const next = (commit: string, reason: string) => ({ commit: commitOf(commit), waits: [{ reason }] });
  expect((await shown(chain.harness)).json).toMatchObject({
    environments: [
      { current: { commit: commitOf('a') }, next: [next('b', 'soak')] },
      { current: { state: 'never' }, next: [next('a', 'soak'), next('b', 'upstream')] },
    ],
  });
});

it('says that the policy is invalid, since it then shows no order', async () => {
  const policy = 'version: 1\nenvironments: { production: { after: { environment: staging, soak: 10s } } }';
  const project = await localProject({ 'release.plan.yaml': planOf('a'), 'lockkeeper.yaml': policy });
  const result = await project.run('status');
  expect(result).toMatchObject({ exit: 0, document: { warnings: [{ code: 'POLICY_INVALID' }] } });
  expect(result.text({ paint: painter(false), colour: false, width: 100 })).toContain('after.soak');
});

it('says that a request has expired before anything has ended its run', async () => {
  const harness = harnessWithDashboard('{ protected: true }');
  await pushed(harness, 'a', [{ id: 'a', things: { x: '1' } }]);
  expect((await shown(harness)).terminal).toContain('approval');
  harness.clock.advance(25 * 3_600_000);
  const { terminal } = await shown(harness);
  expect(terminal).toContain('Its request expired at');
  expect(terminal).toContain('lockkeeper run retry');
});

it('says that a release used a plan file with uncommitted edits', async () => {
  const project = await localProject({ 'release.plan.yaml': planOf('a') });
  const shownStatus = async () =>
    (await project.run('status')).text({ paint: painter(false), colour: false, width: 200 });
  await project.run('apply', '', []);
  expect(await shownStatus()).not.toContain('uncommitted');
  project.commit({});
  project.write({ 'release.plan.yaml': planOf('a', 'b') });
  await project.run('apply', '', []);
  expect(project.live()).toEqual(['a', 'b']);
  expect(await shownStatus()).toContain('with uncommitted edits');
});
