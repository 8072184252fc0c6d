import { describe, expect, test } from 'vitest';
import { anyCheckout, sendCommand } from '../../../functions/cli/backends/remote/command.ts';
import { answer, principalOf, putPolicy } from '../../../test/support/harness/approvals.ts';
import { eventsOf } from '../../../test/support/harness/bus-events.ts';
import { stackAs } from '../../../test/support/harness/cli-api.ts';
import {
  commitOf,
  createHarness,
  type Harness,
  type HarnessOptions,
  planOf,
  repository,
} from '../../../test/support/harness/harness.ts';
import {
  acceptedBy,
  entryFor,
  hookSecrets,
  plantHooks,
  slackSaid,
  webhookEvents,
} from '../../../test/support/harness/notifications.ts';
import { commitToChain } from '../../../test/support/harness/promotion.ts';
import { createRollbacks } from '../../../test/support/harness/rollbacks.ts';
import { fire, hour, released, scanned } from '../../../test/support/harness/scans.ts';
import { codedError } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import { commandKey } from '../../table/keys.ts';
import { listUndelivered } from './notifications/notification-failures.ts';

const both = [entryFor('slack'), entryFor('webhook')];
const line = (value: string): object[] => [{ id: 'banner', things: { banner: value } }];

function hooked(options: HarnessOptions = {}): Harness {
  const harness = createHarness('installation', options);
  plantHooks(harness);
  return harness;
}

async function merge(
  harness: Harness,
  commit: string,
  policy: object = { notify: both },
  lines = line(commit),
): Promise<Run> {
  harness.clock.advance(1000);
  commitToChain(harness, commit, policy, planOf(lines));
  const id = await harness.push(commit);
  await harness.quiet();
  return harness.run(id);
}

function preview(
  harness: Harness,
  commit: string,
  notify: readonly object[] = both,
  lines = line(commit),
): Promise<Run> {
  putPolicy(harness, JSON.stringify({ version: 1, notify }));
  return harness.release(7, commit, lines);
}

const typesOf = (harness: Harness): string[] => webhookEvents(harness).map(({ type }) => type);
const outboxOf = ({ memory }: Harness): object[] => memory.items(({ sk }) => sk === 'NOTIFY');
const undelivered = (harness: Harness) => listUndelivered(harness.world(), repository.id);
const refuseWrites = (harness: Harness, message: string): unknown =>
  harness.provider.faults.fail(({ method }) => method !== 'GET', codedError('PROVIDER_INVALID', message), 100);

describe('what is sent', () => {
  test('a release is sent once when it asks and once when it is applied, although every message arrives twice', async () => {
    const harness = hooked({
      overridePorts: ({ queues }) => ({
        consoleUrl: 'https://console.example.test/',
        queues: {
          ...queues,
          control: (...sent) =>
            queues.control(...sent).then(() => ('key' in sent[0] ? queues.control(...sent) : undefined)),
        },
      }),
    });
    const run = await answer(harness, await merge(harness, 'one', { notify: [...both, ...both] }));
    await harness.sweep();
    expect(slackSaid(harness)).toEqual(['Waiting for approval: 1 to create', 'Released: 1 created']);
    const page = `https://console.example.test/r/${repository.id}/#`;
    expect(webhookEvents(harness)).toMatchObject([
      { type: 'approval.requested', data: { url: `${page}/approvals/${run.approval.request?.digest}` } },
      { type: 'approval.approved', data: { decisions: [{ person: 'kim' }] } },
      { type: 'run.settled', data: { status: 'complete', plan: 'main', url: `${page}/runs/${run.id}` } },
    ]);
    expect(
      webhookEvents(harness)
        .slice(0, 2)
        .map(({ data }) => data),
    ).toEqual(eventsOf(harness).map(({ detail }) => detail));
    expect(acceptedBy(harness, 'slack')[1]).toContain(`<${page}/runs/${run.id}|Open the run>`);
  });

  test('without a console, a message links to the run’s check', async () => {
    const harness = hooked();
    await preview(harness, 'one');
    expect(webhookEvents(harness)[0]?.data['url']).toMatch(/\/runs\/\d+$/);
  });

  test('a release without changes, a plan and a destroy send nothing, and a superseded request only asked', async () => {
    const harness = hooked();
    await merge(harness, 'one');
    await answer(harness, await merge(harness, 'two'));
    await merge(harness, 'three', undefined, line('two'));
    await harness.command({ commit: 'three', intent: 'plan' });
    await harness.quiet();
    expect(typesOf(harness)).toEqual(['approval.requested', 'approval.requested', 'approval.approved', 'run.settled']);
    await preview(harness, 'four', both, [{ id: 'own', things: { own: '1' } }]);
    await harness.close(7, 'four');
    expect(slackSaid(harness).slice(3)).toEqual(['Released: 1 created']);
  });

  test('a rejection and an expiry close the request, and are no failures', async () => {
    const harness = hooked();
    const policy = {
      notify: [entryFor('slack', { on: ['approval'] }), entryFor('webhook', { on: ['failed', 'released'] })],
    };
    await answer(harness, await merge(harness, 'one', policy), 'reject');
    await merge(harness, 'two', policy);
    await harness.sweep(8 * 24 * 60);
    expect(slackSaid(harness).map((text) => text.split(/[:,]/)[0])).toEqual([
      'Waiting for approval',
      'Rejected',
      'Waiting for approval',
      'Expired without approval',
    ]);
    expect(acceptedBy(harness, 'slack')[1]).toContain('kim rejected plan');
    expect(typesOf(harness)).toEqual([]);
  });

  test('a rollback and a partial release say what they are', async () => {
    const world = createRollbacks();
    plantHooks(world.harness);
    world.policy = {
      ...world.policy,
      notify: [entryFor('slack', { on: ['released'] }), entryFor('webhook', { on: ['released'] })],
    };
    await world.release('one', line('1'));
    await world.release('two', line('2'));
    await world.rollBack();
    expect(slackSaid(world.harness)[2]).toMatch(/^Rolled back/);
    expect(webhookEvents(world.harness)[2]?.data).toMatchObject({
      commit: commitOf('one'),
      rollsBack: commitOf('two'),
    });
    const harness = hooked();
    putPolicy(harness, JSON.stringify({ version: 1, notify: both }));
    harness.pull(7, 'one', [...line('1'), { id: 'other', things: { other: '1' } }]);
    await harness.command({ commit: 'one', options: { busy: 'fail', selection: { only: ['banner'] } } });
    await harness.quiet();
    expect(slackSaid(harness)).toEqual(['Released: 1 created (partial release)']);
    expect(webhookEvents(harness)[0]?.data['only']).toEqual(['banner']);
  });

  test('a failure names its line and the provider’s error, without the run’s secrets', async () => {
    const harness = hooked();
    refuseWrites(harness, 'No access for token-of-the-example-provider.');
    await preview(harness, 'one');
    expect(acceptedBy(harness, 'slack')).toEqual([expect.stringContaining('banner: No access for')]);
    expect(webhookEvents(harness)).toMatchObject([{ type: 'run.settled', data: { status: 'failed', pullRequest: 7 } }]);
    expect(JSON.stringify([harness.receivers.posted, outboxOf(harness)])).not.toContain('token-of-the');
  });

  test('a destroy that keeps failing is sent once', async () => {
    const harness = hooked();
    await preview(harness, 'one', [entryFor('slack', { on: ['failed'] })]);
    refuseWrites(harness, 'Not now.');
    const { id } = await harness.close(7, 'one');
    await harness.sweep(120);
    expect((await harness.run(id)).round).toBeGreaterThan(1);
    expect(slackSaid(harness)).toEqual([expect.stringMatching(/^Removal failed/)]);
  });

  test('an invalid plan is a failure', async () => {
    const harness = hooked();
    await merge(harness, 'one', undefined, [{ id: 'a', adapter: 'nobody' }]);
    expect(slackSaid(harness)).toEqual([expect.stringMatching(/^Apply failed/)]);
  });

  test('a run that an invalid policy stops is a failure, if `notify` itself is valid', async () => {
    const harness = hooked();
    commitToChain(harness, 'one', { notify: both, unknown: true }, planOf(line('1')));
    await harness.command({ commit: 'one' });
    await harness.quiet();
    expect(acceptedBy(harness, 'slack')).toEqual([expect.stringContaining('unknown')]);
  });

  test('drift is sent when it is new, and again after it was gone', async () => {
    const harness = hooked();
    await released(harness, 'c1', {
      ...scanned,
      notify: [entryFor('slack', { on: ['drift'] }), entryFor('webhook', { on: ['drift'] })],
    });
    // The bus's refusals make each scan report the drift again.
    harness.bus.refuses = Infinity;
    const counts: number[] = [];
    for (const value of ['canary-by-hand', 'canary-by-hand', 'one', 'canary-by-hand']) {
      harness.provider.edit('a', value);
      harness.clock.advance(hour);
      await fire(harness);
      counts.push(slackSaid(harness).length);
    }
    expect(counts).toEqual([1, 1, 1, 2]);
    expect(slackSaid(harness)[0]).toBe('New drift in preview: 1 resource');
    expect(typesOf(harness)).toEqual(['drift.found', 'drift.found']);
    expect(harness.receivers.posted.map(({ body }) => body).join()).not.toContain('canary');
  });

  test('another environment’s runs, and a policy without `notify`, write nothing', async () => {
    const harness = hooked();
    await preview(harness, 'one', [entryFor('slack', { environments: ['production'] })]);
    await preview(harness, 'two', [], [{ id: 'a', adapter: 'nobody' }]);
    expect([harness.receivers.posted, outboxOf(harness)]).toEqual([[], []]);
  });
});

describe('delivery', () => {
  test('a receiver that is down delays neither the release nor another receiver, and gets its message later', async () => {
    const harness = hooked();
    harness.receivers.answer = ({ pathname }) => ({ status: pathname.startsWith('/slack') ? 500 : 200 });
    expect(await preview(harness, 'one')).toMatchObject({ outcome: 'complete' });
    expect(await undelivered(harness)).toMatchObject([{ receiver: 'slack env://HOOK_slack', isFinal: false }]);
    harness.receivers.answer = () => ({ status: 200 });
    await harness.sweep(60);
    await harness.sweep(60);
    expect(acceptedBy(harness, 'slack')).toEqual([expect.stringContaining('delayed, from')]);
    expect([typesOf(harness), await undelivered(harness)]).toEqual([['run.settled'], []]);
  });

  test('a webhook’s attempts have one id and body, and end after a day', async () => {
    const harness = hooked();
    harness.receivers.answer = () => ({ status: 404 });
    await preview(harness, 'one', [entryFor('webhook')]);
    for (let hours = 0; hours < 30; hours += 1) await harness.sweep(60);
    const { posted } = harness.receivers;
    expect(posted.length).toBeGreaterThan(5);
    expect(posted.length).toBeLessThan(15);
    expect(new Set(posted.map(({ headers, body }) => `${headers['webhook-id']}${body}`)).size).toBe(1);
    expect(await undelivered(harness)).toMatchObject([{ isFinal: true, why: expect.stringContaining('24 hours') }]);
    expect(outboxOf(harness)).toEqual([expect.not.objectContaining({ status: 'unsent' })]);
  });

  test.each([
    ['slack', 404, 'no_service', 'the receiver answered 404 (no_service)'],
    ['slack', 410, 'channel_is_archived', 'the receiver answered 410 (channel_is_archived)'],
    ['discord', 404, '{"code":10015}', 'the receiver answered 404'],
    ['teams', 302, '', 'the receiver answered 302, and redirects are not followed'],
    ['webhook', 410, '', 'the receiver answered 410'],
  ])('%s’s answer %i is final', async (format, status, text, why) => {
    const harness = hooked();
    harness.receivers.answer = () => ({ status, text });
    await preview(harness, 'one', [entryFor(format)]);
    await harness.sweep(60);
    expect(harness.receivers.posted).toHaveLength(1);
    expect(await undelivered(harness)).toMatchObject([{ why, isFinal: true }]);
  });

  test.each([1, 7200])('a rate limit of %i s is waited out', async (seconds) => {
    const harness = hooked();
    const times: number[] = [];
    harness.receivers.answer = () =>
      times.push(harness.clock.now()) === 1
        ? { status: 429, headers: { 'retry-after': String(seconds) } }
        : { status: 204 };
    await preview(harness, 'one', [entryFor('discord')]);
    for (let hours = 0; hours < 3; hours += 1) await harness.sweep(60);
    expect(times).toHaveLength(2);
    expect(Number(times[1]) - Number(times[0])).toBeGreaterThanOrEqual(seconds * 1000);
    expect(harness.receivers.posted[1]?.url).toMatch(/\?wait=true$/);
  });

  test('only Discord gets the User-Agent that it demands', async () => {
    const harness = hooked();
    await preview(harness, 'one', [entryFor('discord'), entryFor('slack')]);
    const sent = harness.receivers.posted.map(({ headers, status }) => `${status} ${headers['user-agent']}`);
    expect(sent.sort()).toEqual([expect.stringMatching(/^200 DiscordBot \(https:\S+, \d\)$/), '200 lockkeeper']);
  });

  test('one receiver’s rate limit does not delay the retries of another', async () => {
    const harness = hooked();
    const limited = { status: 429, headers: { 'retry-after': '7200' } };
    harness.receivers.answer = ({ pathname }) => (pathname.startsWith('/slack') ? { status: 500 } : limited);
    await preview(harness, 'one');
    harness.receivers.answer = () => ({ status: 200 });
    await harness.sweep(60);
    expect([slackSaid(harness).length, typesOf(harness)]).toEqual([1, []]);
    await harness.sweep(120);
    expect([slackSaid(harness).length, typesOf(harness)]).toEqual([1, ['run.settled']]);
  });

  test('a request that was answered meanwhile is not posted late', async () => {
    const harness = hooked();
    harness.secrets.delete('HOOK_slack');
    await answer(harness, await merge(harness, 'one'));
    plantHooks(harness);
    await harness.sweep(120);
    expect([slackSaid(harness), await undelivered(harness)]).toEqual([['Released: 1 created'], []]);
  });

  test('a receiver that left the policy gets nothing more', async () => {
    const harness = hooked();
    harness.receivers.answer = () => ({ status: 500 });
    await preview(harness, 'one');
    harness.receivers.answer = () => ({ status: 200 });
    putPolicy(harness, 'version: 1');
    await harness.sweep(60);
    expect([slackSaid(harness), typesOf(harness)]).toEqual([[], []]);
  });
});

describe('secrets', () => {
  test('no URL or signing key is stored or logged, whatever goes wrong [SEC-1000]', async () => {
    const harness = hooked();
    harness.secrets.set('HOOK_teams', 'http://canary-host.example.test/canary-path');
    harness.secrets.set('HOOK_KEY', 'canary-short');
    harness.receivers.answer = (url) => {
      if (url.pathname.startsWith('/discord'))
        throw codedError('POLICY_DENIED', `The certificate of ${url.host} is not trusted.`);
      return { status: 400, text: `Cannot POST ${url.href}` };
    };
    await preview(
      harness,
      'one',
      ['slack', 'teams', 'discord', 'webhook'].map((format) => entryFor(format)),
    );
    expect((await undelivered(harness)).map(({ why }) => why).sort()).toEqual([
      expect.stringMatching(/^env:\/\/HOOK_KEY must be `whsec_`/),
      'the certificate of … is not trusted',
      'the receiver answered 400',
      expect.stringMatching(/^the secret is not an https/),
    ]);
    const objects = harness.bucket.keys().flatMap(harness.bucket.bodies);
    expect(JSON.stringify([harness.memory.items(), objects, harness.logged])).not.toContain('canary');
  });

  test('an installation reads a preview’s receiver from production’s secrets, and ignores the pull request’s policy [SEC-1001]', async () => {
    const asked: string[] = [];
    const harness = hooked({
      overridePorts: ({ secrets }) => ({
        secrets: {
          resolve(environment, reference) {
            asked.push(`${environment}/${'name' in reference && reference.name}`);
            return secrets.resolve(environment, reference);
          },
        },
      }),
    });
    harness.code.commit(
      commitOf('one'),
      'lockkeeper.yaml',
      JSON.stringify({ version: 1, notify: [entryFor('teams')] }),
    );
    await preview(harness, 'one', [entryFor('slack')]);
    expect(asked.filter((name) => name.includes('HOOK'))).toEqual(['production/HOOK_slack']);
    expect(harness.receivers.posted.map(({ url }) => url)).toEqual([hookSecrets()['HOOK_slack']]);
  });

  test.each(['HOOK_webhook', 'HOOK_KEY'])('a pull request’s plan cannot use %s [SEC-1002]', async (name) => {
    const harness = hooked();
    const run = await preview(harness, 'one', both, [{ id: 'a', things: { a: { secret: `env://${name}` } } }]);
    expect(run.progress.problem).toMatchObject({ code: 'POLICY_DENIED', message: expect.stringContaining('`notify`') });
    expect(harness.provider.writes).toEqual([]);
  });
});

test('the installation sends a test for a caller with write access, and for nobody else [SEC-1003]', async () => {
  const harness = hooked();
  const approvers = ['kim', 'reader'].map((github) => ({ github, aws: principalOf(github) }));
  putPolicy(harness, JSON.stringify({ version: 1, notify: both, environments: { production: { approvers } } }));
  harness.code.repository = repository;
  harness.code.people.set('reader', 'read');
  harness.receivers.answer = ({ pathname }) => ({ status: pathname.startsWith('/slack') ? 403 : 200 });
  async function testAs(login: string): Promise<unknown> {
    const request = {
      ...anyCheckout,
      owner: 'acme',
      name: 'storefront',
      intent: 'notify-test',
      environment: '*',
      notifyTest: {},
    } as const;
    const id = await sendCommand(stackAs(harness.world(), principalOf(login)), request);
    await harness.quiet();
    await harness.deliver({ queue: 'control', message: { format: 1, run: id, group: repository.id }, at: 0 });
    return harness.memory.table.get(commandKey(id));
  }
  expect(await testAs('reader')).toMatchObject({
    problem: { code: 'NOT_AN_APPROVER', message: expect.stringContaining('write access') },
  });
  expect(await testAs('stranger')).toMatchObject({ problem: { code: 'APPROVER_NOT_A_PERSON' } });
  expect(await testAs('kim')).toMatchObject({
    format: 10,
    tested: [
      { receiver: 'slack env://HOOK_slack', why: 'the receiver answered 403' },
      { receiver: 'webhook env://HOOK_webhook' },
    ],
  });
  expect(typesOf(harness)).toEqual(['notification.test']);
});
