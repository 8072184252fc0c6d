import { beforeEach, describe, expect, it } from 'vitest';
import { parseComment } from '../../../events/comments/comment-commands.ts';
import { sendRetirement } from '../../../functions/cli/backends/remote/backend.ts';
import { holdResult } from '../../../functions/cli/commands/approval/hold.ts';
import { pressed, signed } from '../../../infra/simulator/slack/press.ts';
import { answer, principalOf } from '../../../test/support/harness/approvals.ts';
import { eventsOf, eventTypesOf } from '../../../test/support/harness/bus-events.ts';
import { stackAs } from '../../../test/support/harness/cli-api.ts';
import {
  commitOf,
  createHarness,
  type Harness,
  mona,
  planPath,
  repository,
} from '../../../test/support/harness/harness.ts';
import { lastEphemeral, presses, signingSecret, take } from '../../../test/support/harness/slack.ts';
import type { Run } from '../../model/run/run.ts';
import { always } from '../../ports/table.ts';
import { painter } from '../../render/terminal/paint.ts';
import { listPendingApprovals } from '../../store/approvals/find-request.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { holdKey } from '../../table/keys.ts';
import { isoNow } from '../../time/timestamps.ts';
import { holdAndAnnounce } from '../requests/change-holds.ts';
import { command, configure, holdsOf, members, postsOf, send } from './holds.fixture.ts';

let harness: Harness;
beforeEach(() => {
  harness = createHarness();
  configure(harness);
});

const states = async (environment?: string): Promise<string[]> =>
  (await holdsOf(harness, environment)).map(({ state }) => state);
const refused = { code: 'NOT_AN_APPROVER' };
const chain = { after: { environment: 'staging', soak: '1h' } };

/** Returns the reply. @param at when GitHub says that it was written. */
async function comment(login: string, body: string, at = isoNow(harness.clock)): Promise<string> {
  const id = harness.code.written.size + 1;
  harness.code.written.set(id, { login, body, at });
  const parsed = { pullRequest: 7, id, ...parseComment(body)?.command };
  const sender = { login, type: 'User' };
  await harness.happens({ format: 14, event: 'issue_comment', action: 'created', ...mona, sender, comment: parsed });
  await harness.quiet();
  return [...harness.code.comments.values()].at(-1) ?? '';
}

describe('setting a hold', () => {
  it('takes an approver of that environment, and a channel that it allows [SEC-630]', async () => {
    await expect(command(harness, 'sam', 'hold production')).rejects.toMatchObject(refused);
    configure(harness, { approval_channels: ['comment'] });
    await expect(command(harness, 'kim', 'hold production')).rejects.toThrow(/does not allow the channel aws/);
    expect(await states()).toEqual([]);
    expect(await comment('kim', '/lockkeeper hold --env production my own mistake')).toContain('production is held');
    expect(await holdsOf(harness)).toMatchObject([{ authors: ['kim'], cause: { reason: 'my own mistake' } }]);
  });

  it('takes push access in an unprotected environment, and also holds the protected one after it', async () => {
    configure(harness, chain);
    harness.code.people.set('sam', 'read');
    await expect(command(harness, 'sam', 'hold staging')).rejects.toThrow(/does not have write access/);
    harness.code.people.set('sam', 'write');
    await command(harness, 'sam', 'hold staging');
    expect([await states('staging'), await holdsOf(harness)]).toMatchObject([['active'], [{ upstream: 'staging' }]]);
    await expect(command(harness, 'sam', 'unhold production')).rejects.toMatchObject(refused);
  });

  it('covers the plans that apply there, or the named one', async () => {
    const plans = ['web', 'db', 'tools'].map((name) => ({
      name,
      path: `${name}.yaml`,
      events: { push: name === 'tools' ? ['staging'] : ['production'] },
    }));
    configure(harness, {}, { plans });
    const { holds, texts } = await command(harness, 'kim', 'hold production');
    expect([holds.map(({ plan }) => plan), texts[0]]).toEqual([
      ['web', 'db'],
      expect.stringContaining('(plans web, db)'),
    ]);
    await command(harness, 'robin', 'unhold production', { plan: 'db.yaml' });
    expect((await holdsOf(harness)).map(({ plan, state }) => `${plan} ${state}`).sort()).toEqual([
      'db ended',
      'web active',
    ]);
    await expect(command(harness, 'kim', 'hold preview')).rejects.toThrow(/does not stop previews/);
  });

  it('advises a vote that lifts no hold of another plan', async () => {
    configure(harness, {}, { plans: ['web', 'db'].map((name) => ({ name, path: `${name}.yaml` })) });
    const advice = async (more = {}) => (await command(harness, 'kim', 'hold production', more)).texts.at(-1);
    expect(await advice({ plan: 'db.yaml' })).toContain('`lockkeeper env unhold production --plan db`');
    expect(await advice()).toContain('`lockkeeper env unhold production`');
    expect(await comment('kim', '/lockkeeper hold --env production --plan web slow')).toContain(
      '`/lockkeeper unhold --env production --plan web`',
    );
  });

  it.each([
    ['/lockkeeper env hold staging --reason flaky tests', 'flaky tests'],
    ['/lockkeeper env hold staging flaky tests', 'flaky tests'],
    ['/lockkeeper hold Staging --plan main flaky', 'flaky'],
    ['/lockkeeper hold staging\nflaky tests', 'flaky tests'],
    ['/lockkeeper env hold --reason "disk full" staging', 'disk full'],
    ['/lockkeeper hold --plan main staging --reason order', 'order'],
    ['/lockkeeper hold flaky --env staging', 'flaky'],
    ['/lockkeeper env hold --env staging error rate is up', 'error rate is up'],
    ['/lockkeeper hold staging is slow --env staging', 'staging is slow'],
  ])('reads the environment of %j as the command line does', async (body, reason) => {
    configure(harness, {}, { plans: [{ name: 'main', path: planPath, events: { push: ['staging', 'production'] } }] });
    await comment('kim', body);
    expect([await holdsOf(harness, 'staging'), await states()]).toMatchObject([[{ cause: { reason } }], []]);
  });

  it.each([
    ['/lockkeeper env hold stagin --reason flaky', 'ENV_UNKNOWN'],
    ['/lockkeeper hold --plan main stagin --reason flaky', 'ENV_UNKNOWN'],
    ['/lockkeeper env hold staging production --reason both', 'could change its meaning'],
    ['/lockkeeper env hold staging --env production --reason both', 'could change its meaning'],
    ['/lockkeeper hold staging --env production', 'another environment'],
  ])('holds nothing for %j', async (body, reply) => {
    expect(await comment('kim', body)).toContain(reply);
    expect([await states('staging'), await states()]).toEqual([[], []]);
  });

  it('stores and shows no secret, markup, mention or control code of its reason [SEC-631]', async () => {
    const ports = harness.world();
    ports.redactor.register('canary-hold-secret-0001');
    const reason =
      'canary-hold-secret-0001 postgres://a:canary-password@db <!channel> @here <b>x</b> [a](b) \u001b[2J\u202e `lockkeeper destroy`\n# h';
    const place = { repository, policy: await loadPolicy(ports, repository), environment: 'production' };
    await holdAndAnnounce(ports, place, { person: { name: 'kim', through: 'github' }, start: 'one', reason });
    configure(harness, { required: 2 });
    const reply = await comment('robin', '/lockkeeper unhold');
    const flags = { sim: false, local: false, stateDir: '.lockkeeper', installation: 'Lockkeeper' };
    const result = holdResult('production', await command(harness, 'alex', 'unhold production'), flags);
    const terminal = result.text({ paint: painter(false), colour: false, width: 400 });
    const slack = JSON.stringify(harness.slack.state.channels);
    const shown = [reply, terminal, slack];
    for (const text of shown) expect(text).toContain('lockkeeper destroy');
    for (const text of shown)
      for (const bad of ['\u001b', '\u202e', '`lockkeeper destroy']) expect(text).not.toContain(bad);
    expect(reply + slack).not.toMatch(/<!channel>|@here|<b>/);
    expect(JSON.stringify([shown, result.document, harness.memory.items(), eventsOf(harness)])).not.toContain(
      'canary-',
    );
  });
});

describe('a vote', () => {
  it('counts once for a person on any channel, and only while they are an approver [SEC-632]', async () => {
    configure(harness, { required: 2, allow_self: true });
    await command(harness, 'kim', 'hold production');
    await command(harness, 'robin', 'unhold production');
    await presses(harness, members.robin, 'Lift hold');
    expect(await comment('ROBIN', '/lockkeeper unhold')).toContain('1 more approver');
    const approvers = ['kim', 'alex'].map((github) => ({ github }));
    configure(harness, { required: 2, allow_self: true, approvers });
    expect(await comment('alex', '/lockkeeper unhold')).toContain('alex voted to lift it. It needs 1 more approver');
    expect(await states()).toEqual(['active']);
    await comment('kim', '/lockkeeper unhold');
    expect(await holdsOf(harness)).toMatchObject([{ state: 'ended', lifted: { by: ['alex', 'kim'] } }]);
  });

  it('does not count for the author of a held commit, or of one that was merged since [SEC-633]', async () => {
    configure(harness, { required: 2 });
    await command(harness, 'robin', 'hold production');
    await command(harness, 'alex', 'unhold production');
    configure(harness, { required: 2 }, {}, 'alex');
    for (const author of ['kim', 'alex'])
      await expect(command(harness, author, 'unhold production')).rejects.toThrow(/may not lift it/);
    const { holds } = await command(harness, 'robin', 'unhold production');
    expect(holds).toMatchObject([{ lifted: false, votes: ['robin'], missing: 1 }]);
  });

  it('covers no hold that was set after it was cast, or that its button did not show [SEC-634]', async () => {
    await command(harness, 'kim', 'hold production');
    const before = isoNow(harness.clock);
    const click = pressed(harness.slack.state, { user: members.robin, button: 'Lift hold' });
    await command(harness, 'alex', 'hold production');
    await take(harness, signed(click, signingSecret, harness.clock.now()));
    await harness.quiet();
    expect(await states()).toEqual(['ended', 'active']);
    expect(lastEphemeral(harness, members.robin)).not.toContain('no longer held');
    expect(await comment('robin', '/lockkeeper unhold', before)).toContain('This vote does not cover it');
    expect(await states()).toEqual(['ended', 'active']);
  });

  it('counts in Slack only for a linked approver, and if the policy allows that channel [SEC-635]', async () => {
    await command(harness, 'kim', 'hold production');
    await presses(harness, members.sam, 'Lift hold');
    expect(lastEphemeral(harness, members.sam)).toContain('sam is not an approver');
    const elsewhere = pressed(harness.slack.state, { user: members.robin, button: 'Lift hold', team: 'T0OTHER' });
    await take(harness, signed(elsewhere, signingSecret, harness.clock.now()));
    await harness.quiet();
    configure(harness, { approvers: [{ github: 'robin' }] });
    await presses(harness, members.robin, 'Lift hold');
    expect(lastEphemeral(harness, members.robin)).toContain('not linked to an approver');
    configure(harness, { approval_channels: ['aws'] });
    await presses(harness, members.robin, 'Lift hold');
    expect(lastEphemeral(harness, members.robin)).toContain('does not allow the channel slack');
    expect(await holdsOf(harness)).toMatchObject([{ state: 'active', votes: [] }]);
  });

  it('is not lost if another is cast at the same time', async () => {
    configure(harness, { required: 2 });
    await command(harness, 'kim', 'hold production');
    for (const login of ['robin', 'alex']) await send(harness, login, 'unhold production');
    await Promise.all([0, 1].flatMap(() => harness.queues.take() ?? []).map(harness.deliver));
    expect(await holdsOf(harness)).toMatchObject([{ state: 'ended', lifted: { by: ['alex', 'robin'] } }]);
  });

  it('lifts a hold whose record is damaged', async () => {
    const key = holdKey({ repository: repository.id, plan: 'main', environment: 'production' }, 'broken');
    await harness.memory.table.write(key, { put: { format: 1, state: 7 } }, always);
    expect((await command(harness, 'robin', 'unhold production')).holds).toMatchObject([
      { id: 'broken', lifted: true },
    ]);
  });

  it('needs --env in a comment if environments are held for different causes', async () => {
    configure(harness, {}, { events: { push: ['staging', 'production'] } });
    for (const environment of ['staging', 'production']) await command(harness, 'kim', `hold ${environment}`);
    expect(await comment('robin', '/lockkeeper unhold')).toContain('again with --env');
    expect(await states()).toEqual(['active']);
  });
});

it('follows a plan that is renamed [SEC-637]', async () => {
  const release = async (commit: string, name: string): Promise<void> => {
    const policy = { version: 1, plans: [{ name, path: planPath }] };
    harness.code.commit(commitOf(commit), 'lockkeeper.yaml', JSON.stringify(policy));
    await harness.push(commit, [{ id: 'a', things: { a: commit } }]);
    await harness.quiet();
  };
  harness.code.people.set('kim', 'maintain');
  await release('one', 'main');
  const [pending] = await listPendingApprovals(harness.world(), repository.id);
  await answer(harness, pending?.run as Run);
  await comment('kim', '/lockkeeper hold --env production errors are up');
  await release('two', 'shop');
  expect((await holdsOf(harness)).map(({ plan, state }) => `${plan} ${state}`)).toEqual(['main active', 'shop active']);
});

it('is offered in Slack once when a soak begins, even if Slack’s answer is lost', async () => {
  configure(harness, chain);
  const policy = await harness.code.host.file(repository, 'lockkeeper.yaml', harness.code.tips.get('main') ?? '');
  harness.code.commit(commitOf('one'), 'lockkeeper.yaml', Buffer.from(policy as Uint8Array).toString());
  harness.fates.plan(0, 'lost', (call) => call === 'chat.post');
  await harness.push('one', [{ id: 'a', things: { a: '1' } }], { environments: ['staging', 'production'] });
  await harness.quiet();
  await harness.sweep();
  expect([harness.fates.met(), postsOf(harness)]).toEqual([
    expect.stringContaining('chat.post'),
    [expect.stringContaining('is soaking in staging')],
  ]);
  await presses(harness, members.robin, 'Hold');
  expect(await holdsOf(harness)).toMatchObject([{ commit: commitOf('one'), cause: { by: { through: 'slack' } } }]);
});

it('ends when its repository is retired', async () => {
  await command(harness, 'kim', 'hold production');
  harness.code.host.repository = async () => undefined;
  await sendRetirement(stackAs(harness.world(), principalOf('admin')), repository.id, 'destroy');
  await harness.quiet();
  const [item] = harness.memory.items(({ sk }) => sk.startsWith('HOLD#'));
  expect(item).toMatchObject({ state: 'ended', lifted: { by: [principalOf('admin')] }, ttl: expect.any(Number) });
});

it('announces a hold and its end once each, also if Slack and the bus refuse at first', async () => {
  harness.bus.refuses = 1;
  harness.slack.answer = () => 'hang';
  await command(harness, 'kim', 'hold production');
  expect([await states(), postsOf(harness)]).toEqual([['active'], []]);
  harness.slack.answer = undefined;
  await harness.sweep();
  await presses(harness, members.robin, 'Lift hold');
  expect(lastEphemeral(harness, members.robin)).toContain('production is no longer held. No commit is waiting.');
  expect(eventTypesOf(harness)).toEqual(['hold.set', 'hold.lifted']);
  expect(postsOf(harness)).toEqual([
    'production (acme/storefront) was held',
    'A hold on production (acme/storefront) was lifted',
  ]);
  expect(JSON.stringify(harness.slack.state.channels)).not.toContain('Lift hold');
});
