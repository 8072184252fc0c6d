import { expect, onTestFinished } from 'vitest';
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
