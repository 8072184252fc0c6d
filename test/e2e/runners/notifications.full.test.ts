import { expect, onTestFinished } from 'vitest';
import { faultsOfEvent } from '../../support/harness/event-schema.ts';
import { entryFor, hookSecrets } from '../../support/harness/notifications.ts';
import { startReceiver } from '../../support/receiver.ts';
import { digestOf, onStateServer, planFile, planOf, startRunners } from './runners.ts';

const { test, server } = onStateServer();

test('jobs send each event once, and two that start together send what an earlier one could not', async () => {
  const { push, run, start, items } = await startRunners(server());
  const receiver = await startReceiver();
  onTestFinished(receiver.close);
  const settings = { private_hosts: [receiver.privateHost] };
  const policy = {
    version: 1,
    notify: [entryFor('webhook')],
    environments: { preview: settings, production: settings },
  };
  push('main', { [planFile]: planOf('app'), 'lockkeeper.yaml': JSON.stringify(policy) });
  const job = 'https://ci.example.test/jobs/1';
  const variables = { ...hookSecrets(receiver.url), CI_JOB_URL: job };
  const digest = digestOf(await run('apply --env production', { variables }));
  expect(await start(`approve ${digest}`, { variables }).ended).toMatchObject({ exit: 0 });
  expect(receiver.events.map(({ type, data }) => [type, data['url']])).toEqual([
    ['approval.requested', job],
    ['approval.approved', job],
    ['run.settled', job],
  ]);

  for (const on of ['pr-1', 'pr-2']) push(on, {});
  receiver.status = 500;
  expect(await run('apply', { on: 'pr-1', variables })).toMatchObject({ exit: 0 });
  receiver.status = 200;
  await Promise.all(['pr-1', 'pr-2'].map((on) => run('apply', { on, variables })));
  expect(
    receiver.events
      .slice(3)
      .map(({ data }) => data['scope'])
      .sort(),
  ).toEqual(['pr-1', 'pr-2']);
  expect(await run('doctor --send-test', { variables })).toMatchObject({ exit: 0 });
  expect(receiver.events.at(-1)?.type).toBe('notification.test');
  expect(JSON.stringify(await items())).not.toMatch(/canary-path|whsec_/);
});

async function subscribed() {
  const runners = await startRunners(server());
  const receiver = await startReceiver();
  onTestFinished(receiver.close);
  const settings = { private_hosts: [receiver.privateHost] };
  const notify = [entryFor('webhook', { on: ['failed'] })];
  const policy = { version: 1, notify, environments: { preview: settings, production: settings } };
  runners.push('main', { [planFile]: planOf('app'), 'lockkeeper.yaml': JSON.stringify(policy) });
  return { ...runners, receiver, policy, variables: hookSecrets(receiver.url) };
}

test('a release job with an invalid plan notifies once, and a pull request’s job or a terminal never [SEC-1013]', async () => {
  const { push, run, receiver, variables, statuses } = await subscribed();
  const commit = push('main', { [planFile]: 'version: 1\nchanges: [{ id: x, adapter: nope, op: a }]' });
  push('pr-1', {});
  const fails = (line: string, options = {}) => expect(run(line, { variables, ...options })).rejects.toThrow(/nope/);
  await fails('apply --env production', { on: 'pr-1' });
  await fails('apply --env production', { variables: { ...variables, CI: undefined } });
  await fails('plan --env production');
  expect(receiver.requests).toEqual([]);
  receiver.status = 500;
  await fails('apply --env production');
  receiver.status = 200;
  for (let times = 0; times < 2; times += 1) await fails('apply --env production');
  await expect(run('apply --env production --plan gone.yaml', { variables })).rejects.toThrow(/not found/);
  expect(receiver.events).toMatchObject([
    { type: 'job.failed', data: { commit, environment: 'production', code: 'ADAPTER_UNKNOWN' } },
    { type: 'job.failed', data: { code: 'PLAN_MISSING' } },
  ]);
  expect(
    faultsOfEvent({ source: 'lockkeeper', 'detail-type': 'job.failed', detail: { ...receiver.events[0]?.data } }),
  ).toEqual([]);
  expect(await statuses()).toEqual([]);
});

test('a private receiver hears at once that the policy is invalid', async () => {
  const { push, run, receiver, variables, policy } = await subscribed();
  push('main', { 'lockkeeper.yaml': JSON.stringify({ ...policy, unknown: true }) });
  await run('apply --env production', { variables });
  expect(receiver.events).toMatchObject([{ type: 'run.settled', data: { status: 'failed' } }]);
});

test('a job that is cancelled while its run writes says so before it exits', async () => {
  const { run, start, sim, receiver, variables } = await subscribed();
  const asked = await run('apply --env production', { variables });
  sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
  const { child, ended } = start(`approve ${digestOf(asked)}`, { variables });
  await sim.control.untilHeld();
  child.kill('SIGINT');
  expect(await ended).toMatchObject({ exit: 130 });
  expect(receiver.events).toMatchObject([
    { type: 'job.failed', data: { code: 'INTERRUPTED', run: asked.report?.run } },
  ]);
});
