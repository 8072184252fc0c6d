import { expect, test } from 'vitest';
import { measureLoad, planPath, planPerEnvironment, policy } from './busy-organisation.ts';
import { type Organisation, planWith, withOrganisation } from './organisation.ts';

test('a small organisation converges although a fifth of its webhooks are lost', async () => {
  const rows = await measureLoad({ repositories: 8, pushesPerHour: 48, hours: 1, lost: 0.2 });
  expect(rows.filter(({ ok }) => !ok)).toEqual([]);
}, 120_000);

test.each([
  ['awaits approval if it has its own resource', planPerEnvironment, { phase: 'awaiting' }],
  ['fails if it would change a resource of the preview', planWith, { outcome: 'failed' }],
])('a merge whose last push never reached the preview %s', (_, plan, expected) =>
  withOrganisation(
    { repositories: [{ 'lockkeeper.yaml': policy }] },
    async ({ sim: { control }, harness, send, until, runs }) => {
      const push = (value: string) =>
        control.edit('github.push', { branch: 'b', files: { [planPath]: plan('a', value) } });
      push('1');
      const { number } = control.edit('github.open', { branch: 'b' });
      await send(control.webhook('pull_request.opened', { number }));
      await until(harness.clock.now() + 60_000);
      push('2');
      control.edit('github.merge', { number });
      await send(control.webhook('push', { branch: 'main' }));
      await until(harness.clock.now() + 60_000);
      expect(runs()).toMatchObject([{ outcome: 'complete' }, { scope: 'main', ...expected }]);
    },
  ),
);

const plans = ['a', 'b'].map((name) => ({ name, path: `${name}.yaml` }));
const policyWith = (more = {}) => ({ 'lockkeeper.yaml': JSON.stringify({ version: 1, plans, ...more }) });

/** Opens a pull request with two plans and processes its event, but not its runs. */
function withTwoRuns(work: (organisation: Organisation, hours: (count: number) => Promise<void>) => Promise<void>) {
  return withOrganisation({ repositories: [policyWith()] }, async (organisation) => {
    const { sim, send, harness, until } = organisation;
    sim.control.edit('github.push', {
      branch: 'b',
      files: { 'a.yaml': planWith('a', '1'), 'b.yaml': planWith('b', '1') },
    });
    await send(
      sim.control.webhook('pull_request.opened', { number: sim.control.edit('github.open', { branch: 'b' }).number }),
    );
    const event = harness.queues.take();
    if (event) await harness.deliver(event);
    expect(organisation.runs()).toMatchObject([{ request: { leaseFirst: true } }, { request: { leaseFirst: true } }]);
    await work(organisation, (count) => until(harness.clock.now() + count * 3_600_000));
  });
}

const leases = ({ harness: { memory } }: Organisation) =>
  memory.writes.filter(({ key }) => key.sk === 'LEASE').map(({ key }) => memory.peek(key.pk, key.sk)?.['released']);

test('a run that takes its lease first is superseded by a newer commit', () =>
  withTwoRuns(async (organisation, hours) => {
    organisation.sim.control.edit('github.push', { branch: 'b', files: { c: '' } });
    await hours(1);
    expect(organisation.runs()).toMatchObject([{ outcome: 'superseded' }, { outcome: 'superseded' }]);
    expect(new Set(leases(organisation))).toEqual(new Set([true]));
  }));

test('a run that takes its lease first gives it up if its environment has become protected', () =>
  withTwoRuns(async (organisation, hours) => {
    const files = policyWith({ environments: { preview: { protected: true, approvers: [{ github: 'robin' }] } } });
    organisation.sim.control.edit('github.push', { branch: 'main', files });
    await hours(1);
    expect(organisation.runs()).toMatchObject([{ phase: 'awaiting' }, { phase: 'awaiting' }]);
    expect(new Set(leases(organisation))).toEqual(new Set([true]));
  }));

test.each([{ status: 500 }, { status: 401 }, { status: 403, retryAfter: 60 }])(
  'hours of %o from GitHub fail no run',
  (fail) =>
    withTwoRuns(async ({ sim, schedule, runs }, hours) => {
      sim.control.rule({ provider: 'github', on: 'GET /repos/*/*/pulls/*', fail, times: 10_000 });
      await hours(3);
      expect(runs()).toMatchObject([{ phase: 'preparing' }, { phase: 'preparing' }]);
      sim.control.clear();
      await schedule('tick');
      await hours(1);
      expect(runs()).toMatchObject([{ outcome: 'complete' }, { outcome: 'complete' }]);
    }),
);

test('one 5xx from GitHub delays a run by seconds', () =>
  withTwoRuns(async ({ sim, runs }, hours) => {
    sim.control.rule({ provider: 'github', on: 'GET /repos/*/*/pulls/*', fail: { status: 500 }, times: 2 });
    await hours(6 / 3600);
    expect(runs()).toMatchObject([{ outcome: 'complete' }, { outcome: 'complete' }]);
  }));
