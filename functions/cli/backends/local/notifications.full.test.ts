import { expect, onTestFinished, test } from 'vitest';
import { entryFor, hookSecrets } from '../../../../test/support/harness/notifications.ts';
import { startReceiver } from '../../../../test/support/receiver.ts';
import { localProject, planOf } from './project.fixture.ts';

async function project(formats: readonly string[], isListed = true) {
  const receiver = await startReceiver();
  onTestFinished(receiver.close);
  const drift = { enabled: true, notify_after_failures: 2 };
  const settings = { ...(isListed && { private_hosts: [receiver.privateHost] }), drift };
  const notify = formats.map((format) => entryFor(format, { environments: ['preview'] }));
  const policy = JSON.stringify({ version: 1, notify, environments: { preview: settings } });
  const files = { 'release.plan.yaml': planOf('a'), 'lockkeeper.yaml': policy };
  return { receiver, ...(await localProject(files, hookSecrets(receiver.url))) };
}

test('an apply reaches each format before the command ends, and a repeated one and a simulation send nothing [SEC-1007]', async () => {
  const { run, receiver } = await project(['slack', 'teams', 'discord', 'webhook']);
  expect((await run('apply --sim')).report).toMatchObject({ status: 'complete' });
  await expect(run('doctor --sim --send-test', '', [])).rejects.toThrow(/--sim sends no/);
  expect(receiver.requests).toEqual([]);
  await run('apply');
  expect(receiver.requests.map(({ path }) => path.split('/')[1]).sort()).toEqual([
    'discord',
    'slack',
    'teams',
    'webhook',
  ]);
  await run('apply');
  expect(receiver.events).toMatchObject([{ type: 'run.settled', data: { status: 'complete', scope: 'pr-3' } }]);
  expect(receiver.requests).toHaveLength(4);
});

test('a receiver that never answers fails no command, and the next run sends what it missed', async () => {
  const { run, receiver, notes } = await project(['webhook']);
  receiver.status = 'silent';
  expect(await run('apply')).toMatchObject({ exit: 0 });
  expect(notes.join('\n')).toMatch(/will be tried again: webhook env:\/\/HOOK_webhook: the receiver did not answer/);
  expect(((await run('doctor', '', [])).document['checks'] as unknown[]).slice(-2)).toMatchObject([
    { check: 'notify webhook env://HOOK_webhook', ok: true },
    { check: 'undelivered to webhook env://HOOK_webhook', says: expect.stringContaining('1 will be tried again') },
  ]);
  expect(JSON.stringify((await run('doctor', '', [])).document)).toMatch(/sends only a test.*The next apply or scan/);
  receiver.status = 202;
  await run('apply');
  expect(receiver.events).toHaveLength(1);
  expect((await run('doctor', '', [])).document['checks']).toContainEqual(
    expect.objectContaining({ says: 'none in 7 days' }),
  );
});

test('a scan sends new drift once', async () => {
  const { run, receiver, sim } = await project(['webhook']);
  await run('apply', '', []);
  sim.control.edit('clerk.delete', { url: 'https://a.example.test/' });
  for (let times = 0; times < 2; times += 1) await run('drift --env preview', '', []);
  expect(receiver.events.map(({ type }) => type)).toEqual(['run.settled', 'drift.found']);
});

test('scans that keep failing are sent once', async () => {
  const { run, receiver, sim } = await project(['webhook']);
  await run('apply', '', []);
  sim.control.rule({ provider: 'clerk', on: 'GET /redirect_urls', times: 100, fail: { status: 401 } });
  for (let times = 0; times < 3; times += 1) await run('drift --env preview', '', []);
  expect(receiver.events.map(({ type }) => type)).toEqual(['run.settled', 'scan.failed']);
});

test('doctor sends a test, and follows no redirect [SEC-1008]', async () => {
  const { run, receiver } = await project(['webhook']);
  expect(await run('doctor --send-test', '', [])).toMatchObject({ exit: 0 });
  expect(receiver.events).toMatchObject([{ type: 'notification.test' }]);
  expect(await run('doctor --send-test --env production', '', [])).toMatchObject({ exit: 1 });
  receiver.status = 307;
  const { exit, problem, document } = await run('doctor --send-test', '', []);
  expect([exit, problem?.code]).toEqual([1, 'SURFACE_FAILED']);
  expect(JSON.stringify(document)).toContain('answered 307, and redirects are not followed');
  expect(JSON.stringify(document)).not.toContain('canary');
});

test('a private receiver that the policy does not list gets nothing, and its address is not shown [SEC-1009]', async () => {
  const receiver = await startReceiver();
  onTestFinished(receiver.close);
  const policy = JSON.stringify({ version: 1, notify: [entryFor('slack')] });
  for (const [base, why] of [
    [receiver.url, 'not an https:// URL'],
    [receiver.url.replace('http', 'https'), 'its host is not public'],
  ]) {
    const { run, notes } = await localProject(
      { 'release.plan.yaml': planOf('a'), 'lockkeeper.yaml': policy },
      hookSecrets(base),
    );
    expect(await run('apply')).toMatchObject({ exit: 0 });
    expect(notes.join()).toContain(why);
    expect(notes.join()).not.toMatch(/canary|127\.0/);
  }
  expect(receiver.requests).toEqual([]);
});

test('a plan cannot take a receiver’s URL as its API’s address [SEC-1012]', async () => {
  const receiver = await startReceiver();
  onTestFinished(receiver.close);
  const notify = [entryFor('slack', { on: ['released'], url: { secret: 'env://HOOK_URL' } })];
  const policy = { version: 1, notify, environments: { preview: { private_hosts: [receiver.privateHost] } } };
  const api = { base_url: 'https://api.example.test', base_url_env: 'HOOK_URL', auth: { bearer_env: 'API_TOKEN' } };
  const changes = [{ id: 'a', adapter: 'http', op: 'action', api: 'own', trigger: { n: 1 }, request: { path: '/a' } }];
  const files = {
    'release.plan.yaml': JSON.stringify({ version: 1, providers: { http: { own: api } }, changes }),
    'lockkeeper.yaml': JSON.stringify(policy),
  };
  const { run } = await localProject(files, {
    HOOK_URL: `${receiver.url.replace('http', 'https')}/canary`,
    API_TOKEN: 'a-token',
  });
  const { report } = await run('apply');
  expect(report?.problem).toMatchObject({ code: 'POLICY_DENIED', message: expect.stringContaining('`notify`') });
  expect(JSON.stringify(report)).not.toMatch(/canary|127\.0/);
  expect(receiver.requests).toEqual([]);
});
