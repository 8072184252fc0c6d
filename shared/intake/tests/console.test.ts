import { beforeEach, describe, expect, it } from 'vitest';
import { answer, putPolicy, throughAws } from '../../../test/support/harness/approvals.ts';
import { actInConsole, sendFromConsole } from '../../../test/support/harness/console.ts';
import { commitOf, createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { chainPolicy, createChain } from '../../../test/support/harness/promotion.ts';
import { handleDeadStep } from '../../dispatch/dead-letter.ts';
import { channelsOf } from '../../policy/policy.ts';
import { policyFrom, readPolicy } from '../../policy/read/read.ts';
import { ask, decisionOn, withConsole } from './console.fixture.ts';
import { configure, holdsOf } from './holds.fixture.ts';
import { liveIn, policyWith, release, rollbacksOf } from './rollback-requests.fixture.ts';

let harness: Harness;
beforeEach(() => {
  harness = createHarness('installation');
});

const decisions = () => harness.memory.items((item) => String(item.sk).startsWith('DECISION#'));
const refusal = (code: string, text: string) => ({ problem: { code, message: expect.stringContaining(text) } });

describe('a decision in the console', () => {
  it('is recorded as a verified user on its own channel, in a format that older code stops at', async () => {
    configure(harness, withConsole);
    const run = await ask(harness);
    expect(await actInConsole(harness, 'robin', decisionOn(run, 'approve'))).toEqual({
      texts: [expect.stringMatching(/^Your approval of plan \w{12} was recorded\.$/)],
    });
    expect(await harness.report(run.id)).toMatchObject({
      status: 'complete',
      decisions: [{ person: 'robin', through: 'console', verification: 'verified' }],
    });
    expect(decisions()).toMatchObject([{ format: 4 }]);
  });

  it.each([
    ['lists no channels', {}, 'list `console`'],
    ['lists others', { approval_channels: ['comment'] }, 'does not allow the channel console'],
  ])('is refused where the policy %s [SEC-990]', async (_name, production, why) => {
    configure(harness, production);
    const run = await ask(harness);
    const hold = { verb: 'hold', environment: 'production', reason: 'errors' } as const;
    for (const action of [decisionOn(run, 'approve'), decisionOn(run, 'reject'), hold])
      expect(await actInConsole(harness, 'robin', action)).toMatchObject(refusal('NOT_AN_APPROVER', why));
    expect([(await harness.run(run.id)).phase, decisions(), await holdsOf(harness)]).toEqual(['awaiting', [], []]);
  });

  it('does not count if it was stored without the policy asking for it [SEC-1072]', async () => {
    configure(harness);
    const run = await ask(harness);
    expect((await answer(harness, run, 'approve', { name: 'robin', through: 'console' })).phase).toBe('awaiting');
  });

  it('needs every environment of the run to list the console [SEC-1073]', () => {
    const environments = { production: withConsole, eu: { protected: true } };
    const policy = policyFrom(JSON.stringify({ version: 1, environments }));
    expect(channelsOf(policy, ['eu', 'production'])).toEqual(['aws', 'comment']);
  });

  it.each([
    ['someone who is not an approver', 'sam', 'sam is not an approver'],
    ['the author', 'kim', 'kim wrote the commit'],
    ['an approver whose access GitHub has removed', 'alex', 'alex'],
  ])('is refused for %s, and nothing is stored [SEC-991]', async (_name, login, why) => {
    configure(harness, withConsole);
    harness.code.authors.set(commitOf('one'), ['kim']);
    const run = await ask(harness);
    harness.code.people.delete('alex');
    expect(await actInConsole(harness, login, decisionOn(run, 'approve'))).toMatchObject({
      problem: { message: expect.stringContaining(why), hint: 'Nothing was recorded.' },
    });
    expect([(await harness.run(run.id)).phase, decisions()]).toEqual(['awaiting', []]);
  });

  it('counts a person once, whatever other channel they used [SEC-1074]', async () => {
    configure(harness, { ...withConsole, required: 2 });
    const run = await ask(harness);
    await answer(harness, run, 'approve', throughAws('robin'));
    await actInConsole(harness, 'robin', decisionOn(run, 'approve'));
    expect((await harness.run(run.id)).phase).toBe('awaiting');
    await actInConsole(harness, 'alex', decisionOn(run, 'approve'));
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });

  it('covers only the digest, request and repository that it names [SEC-992]', async () => {
    configure(harness, withConsole);
    const run = await ask(harness);
    for (const other of [{ digest: 'f'.repeat(64) }, { q: 2 }, { run: 'another' }])
      expect(await actInConsole(harness, 'robin', { ...decisionOn(run, 'approve'), ...other })).toMatchObject({
        problem: { code: 'QUESTION_UNKNOWN' },
      });
    expect(await actInConsole(harness, 'robin', decisionOn(run, 'approve'), { ...repository, id: '99' })).toMatchObject(
      {
        problem: { code: 'NOT_FOUND' },
      },
    );
    expect([(await harness.run(run.id)).phase, decisions()]).toEqual(['awaiting', []]);
  });

  it('does not carry over to the plan that replaced the one on screen [SEC-1075]', async () => {
    configure(harness, withConsole);
    await answer(harness, await ask(harness), 'approve', throughAws('alex'));
    const first = await ask(harness, 'two');
    harness.provider.remove('x');
    const second = await answer(harness, first, 'approve', throughAws('alex'));
    expect(await actInConsole(harness, 'robin', decisionOn(first, 'approve'))).toMatchObject(
      refusal('QUESTION_UNKNOWN', 'became stale'),
    );
    expect(await harness.run(first.id)).toMatchObject({ phase: 'awaiting', approval: second.approval });
  });

  it('is refused once the request has expired', async () => {
    configure(harness, { ...withConsole, expires: '1h' });
    const run = await ask(harness);
    harness.clock.advance(3_600_000);
    expect(await actInConsole(harness, 'robin', decisionOn(run, 'approve'))).toMatchObject(
      refusal('QUESTION_UNKNOWN', 'expired'),
    );
    expect((await harness.run(run.id)).outcome).toBe('expired');
  });

  it('gets the same answer when it is repeated after the release', async () => {
    configure(harness, withConsole);
    const action = decisionOn(await ask(harness), 'approve');
    expect(await actInConsole(harness, 'robin', action)).toEqual(await actInConsole(harness, 'robin', action));
  });

  it('keeps a rejection’s reason, without a password', async () => {
    configure(harness, withConsole);
    const run = await ask(harness);
    await actInConsole(harness, 'robin', decisionOn(run, 'reject', 'wrong: postgres://app:CANARY-pw@db/main'));
    expect(await harness.report(run.id)).toMatchObject({
      status: 'rejected',
      decisions: [{ reason: expect.stringContaining('wrong: postgres://app:') }],
    });
    expect(JSON.stringify(harness.memory.items(() => true))).not.toContain('CANARY-pw');
  });

  it('holds the environment if a rejection is read after its request has closed', async () => {
    configure(harness, withConsole);
    const run = await ask(harness);
    const late = await sendFromConsole(harness, 'robin', decisionOn(run, 'reject'));
    harness.queues.take();
    harness.clock.advance(1000);
    await ask(harness, 'two');
    harness.clock.advance(120_000);
    await harness.sweep();
    expect(await late()).toEqual({ texts: [expect.stringContaining('holds production instead')] });
    expect(await holdsOf(harness)).toMatchObject([{ state: 'active', cause: { is: 'rejection' } }]);
  });
});

describe('holds, hotfixes and rollbacks in the console', () => {
  const hold = { verb: 'hold', environment: 'production', reason: 'errors are up' } as const;

  it('sets a hold, and a vote lifts only the hold that was on screen', async () => {
    configure(harness, withConsole);
    await actInConsole(harness, 'robin', hold);
    const [first] = await holdsOf(harness);
    await actInConsole(harness, 'alex', hold);
    await actInConsole(harness, 'robin', { verb: 'unhold', environment: 'production', hold: first?.id ?? '' });
    expect(await holdsOf(harness)).toMatchObject([
      { state: 'ended', cause: { by: { name: 'robin', through: 'console' } } },
      { state: 'active' },
    ]);
  });

  it('refuses a hold without a reason, or from someone who is not an approver [SEC-1076]', async () => {
    configure(harness, withConsole);
    expect(await actInConsole(harness, 'robin', { ...hold, reason: ' ' })).toMatchObject(refusal('USAGE', 'reason'));
    expect(await actInConsole(harness, 'sam', hold)).toMatchObject(refusal('NOT_AN_APPROVER', 'sam'));
    expect(await holdsOf(harness)).toEqual([]);
  });

  it('holds an unprotected environment only if it lists the console, which gets no warning [SEC-1077]', async () => {
    const staging = { ...hold, environment: 'staging' };
    configure(harness, withConsole, { events: { push: ['staging'] } });
    expect(await actInConsole(harness, 'sam', staging)).toMatchObject(refusal('NOT_AN_APPROVER', 'list `console`'));
    const text = JSON.stringify({ version: 1, events: { push: ['staging'] }, environments: { staging: withConsole } });
    putPolicy(harness, text);
    await actInConsole(harness, 'sam', staging);
    expect([await holdsOf(harness, 'staging'), readPolicy(text, 'lockkeeper.yaml')]).toMatchObject([
      [{ state: 'active' }],
      { warnings: [] },
    ]);
  });

  it('starts a rollback that still needs approval, and only of the latest release [SEC-1078]', async () => {
    for (const number of [1, 2, 3]) await release(harness, number, policyWith(withConsole));
    const runOf = (name: string) =>
      String(harness.memory.items((item) => item['item'] === 'run' && item['commit'] === commitOf(name))[0]?.['id']);
    const rollback = (name: string) =>
      actInConsole(harness, 'kim', { verb: 'rollback', environment: 'production', plan: 'main', of: runOf(name) });
    expect(await rollback('v2')).toMatchObject({ problem: { code: 'ROLLBACK_REFUSED' } });
    const started = await rollback('v3');
    const [run] = rollbacksOf(harness);
    expect([started, run?.phase, liveIn(harness)]).toMatchObject([{ run: run?.id }, 'awaiting', 'v3']);
    await actInConsole(harness, 'robin', decisionOn(run as NonNullable<typeof run>, 'approve'));
    expect(liveIn(harness)).toBe('v2');
  });

  it('lets an approver’s hotfix skip the soak, but not the approval, and takes no second one', async () => {
    const approvers = [{ github: 'robin' }];
    const chain = createChain(
      chainPolicy({ ...withConsole, approvers, after: { environment: 'staging', soak: '30m' } }),
    );
    chain.harness.code.repository = { id: repository.id, defaultBranch: 'main' };
    chain.harness.code.people.set('robin', 'write').set('sam', 'write');
    await chain.merge('one');
    const hotfix = async (login: string) => {
      const action = {
        verb: 'hotfix',
        run: chain.runs('production')[0]?.id ?? '',
        reason: 'checkout is down',
      } as const;
      const answered = await sendFromConsole(chain.harness, login, action);
      await chain.settle();
      return answered();
    };
    expect(chain.runs('production')[0]?.progress.problem?.next).toContainEqual(
      expect.objectContaining({ verb: 'hotfix', through: expect.arrayContaining(['console', 'aws']) }),
    );
    expect(await hotfix('sam')).toMatchObject(refusal('NOT_AN_APPROVER', 'sam'));
    expect(await hotfix('robin')).toMatchObject({ run: chain.awaiting()?.id ?? 'a waiting run' });
    expect(chain.commitIn('production')).toBeUndefined();
    const first = chain.awaiting();
    expect(await hotfix('robin')).toMatchObject(refusal('USAGE', `Run ${first?.id.slice(0, 12)} is releasing`));
    expect(chain.awaiting()?.id).toBe(first?.id);
  });

  it('answers a request that was dead-lettered, and does not perform it later', async () => {
    configure(harness, withConsole);
    const answered = await sendFromConsole(harness, 'robin', hold);
    const [{ id } = { id: '' }] = harness.memory.items((item) => item['kind'] === 'console');
    await handleDeadStep(harness.world(), { format: 1, run: String(id), group: repository.id });
    await harness.quiet();
    expect([await answered(), await holdsOf(harness)]).toMatchObject([{ problem: { code: 'INTERNAL' } }, []]);
  });
});
