import { describe, expect, test } from 'vitest';
import {
  answer,
  configureApprovers,
  localUser,
  principalOf,
  putPolicy,
  runAwaitingApproval,
  throughAws,
  wake,
  writeDecision,
} from '../../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, type Harness } from '../../../../test/support/harness/harness.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import { readLog } from '../../../store/runs/run-log.ts';

const changes = [{ id: 'a', things: { x: '1' } }];

/** An installation with mapped users and their GitHub roles. */
function deployed(production?: readonly string[]): Harness {
  const harness = createHarness('installation');
  configureApprovers(harness, ['ada', 'bob', 'mona', 'kim'], production);
  harness.code.people.set('ada', 'admin').set('mona', 'maintain').set('bob', 'write').set('kim', 'admin');
  return harness;
}

const ignored = async (harness: Harness, run: string) =>
  (await readLog(harness.memory, run)).filter(({ event }) => event === 'decision ignored').map(({ detail }) => detail);

describe('on an installation', () => {
  test.each(['ada', 'mona'])('a maintainer or admin can approve: %s', async (login) => {
    const harness = deployed();
    const run = await answer(harness, await runAwaitingApproval(harness, changes), 'approve', throughAws(login));
    expect(run.outcome).toBe('complete');
    expect((await harness.report(run.id)).decisions).toMatchObject([{ person: login, verification: 'verified' }]);
  });

  test.each([
    ['a user with write access', throughAws('bob')],
    ['an unmapped principal', throughAws('ada', principalOf('stranger'))],
    ['a principal that policy maps to somebody else', throughAws('ada', principalOf('bob'))],
    ['a name at a machine', localUser],
    ['an admin’s name at a machine', { name: 'ada', through: 'machine' } as const],
  ])('%s cannot approve, and the reason is logged once [SEC-12] [SEC-108] [MUT-3]', async (_, person) => {
    const harness = deployed();
    const run = await answer(harness, await runAwaitingApproval(harness, changes), 'approve', person);
    expect(run.phase).toBe('awaiting');
    for (let times = 0; times < 3; times += 1) await harness.sweep();
    expect((await harness.run(run.id)).phase).toBe('awaiting');
    expect(harness.provider.writes).toEqual([]);
    expect(await ignored(harness, run.id)).toHaveLength(1);
    expect((await answer(harness, run, 'approve', throughAws('mona'))).outcome).toBe('complete');
  });

  test('an unauthorized rejection leaves the request open', async () => {
    const harness = deployed();
    const run = await runAwaitingApproval(harness, changes);
    for (const person of [throughAws('bob'), localUser])
      expect((await answer(harness, run, 'reject', person)).phase).toBe('awaiting');
  });

  test('an approver list excludes all other users', async () => {
    const harness = deployed(['Bob']);
    harness.code.people.set('bob', 'read');
    const run = await runAwaitingApproval(harness, changes);
    expect((await answer(harness, run, 'approve', throughAws('ada'))).phase).toBe('awaiting');
    expect((await answer(harness, run, 'approve', throughAws('bob', principalOf('Bob')))).outcome).toBe('complete');
  });

  test('authors and initiators can reject but not approve [SEC-11] [MUT-5]', async () => {
    for (const own of ['author', 'trigger']) {
      const harness = deployed(['kim', 'ada']);
      if (own === 'author') harness.code.authors.set(commitOf('one'), ['web', 'Kim']);
      const run = await runAwaitingApproval(harness, changes, 'one', own === 'trigger' ? { triggeredBy: 'KIM' } : {});
      expect((await answer(harness, run, 'approve', throughAws('kim'))).phase).toBe('awaiting');
      expect((await answer(harness, run, 'reject', throughAws('kim'))).outcome).toBe('rejected');
    }
  });

  test('a preview line that changes production needs production approvers [SEC-17] [MUT-11]', async () => {
    const harness = deployed(['bob']);
    const run = await runAwaitingApproval(
      harness,
      [{ id: 'a', things: { x: '1' }, environment: 'production' }],
      'one',
      {
        environment: 'preview',
        scope: 'branch-x',
      },
    );
    expect(run).toMatchObject({ phase: 'awaiting', settings: { protects: ['production'] } });
    expect((await answer(harness, run, 'approve', throughAws('ada'))).phase).toBe('awaiting');
    expect((await answer(harness, run, 'approve', throughAws('bob'))).outcome).toBe('complete');
  });

  test('the request stays open until an invalid policy is fixed', async () => {
    const harness = deployed();
    const run = await runAwaitingApproval(harness, changes);
    putPolicy(harness, '{ version: 1, environments: [');
    expect((await answer(harness, run, 'approve', throughAws('ada'))).phase).toBe('awaiting');
    configureApprovers(harness, ['ada']);
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });

  test('a decision made during a GitHub outage counts afterwards', async () => {
    const harness = deployed();
    const run = await runAwaitingApproval(harness, changes);
    const silentUntil = harness.clock.now() + 20 * 60_000;
    harness.code.onAsk = (question) => {
      if (question === 'permission' && harness.clock.now() < silentUntil)
        throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'no' });
    };
    expect(await answer(harness, run, 'approve', throughAws('ada'))).toMatchObject({ phase: 'awaiting' });
    for (let sweeps = 0; sweeps < 3; sweeps += 1) await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });

  test('losing the role before the approval check voids the approval without looping [MUT-12]', async () => {
    const harness = deployed();
    const run = await runAwaitingApproval(harness, changes);
    let asked = 0;
    harness.code.onAsk = (question) => {
      if (question === 'permission' && ++asked === 2) harness.code.people.set('ada', 'write'); // The second lookup is the approval check.
    };
    const back = await answer(harness, run, 'approve', throughAws('ada'));
    expect(back).toMatchObject({
      phase: 'awaiting',
      round: 1,
      approval: { request: { q: 1, digest: run.approval.request?.digest } },
    });
    expect(harness.provider.writes).toEqual([]);
    expect(harness.memory.items().find((item) => item.sk === 'LEASE')).toMatchObject({ released: true });
    expect([...harness.states.open.values()]).toEqual(['ask']);
    for (let times = 0; times < 3; times += 1) await harness.sweep();
    expect(asked).toBeLessThan(10);
    expect((await answer(harness, back, 'approve', throughAws('mona'))).outcome).toBe('complete');
    expect(harness.states.open.size).toBe(0);
  });

  test('a newly protected environment also needs its approvers, without looping', async () => {
    const harness = deployed();
    const run = await runAwaitingApproval(harness, [
      { id: 'a', things: { x: '1' }, environment: 'staging' },
      { id: 'b', things: { y: '1' } },
    ]);
    const aws = principalOf('mona');
    const environments = {
      staging: { protected: true, approvers: [{ github: 'mona', aws }] },
      other: { approvers: [{ github: 'ada', aws: principalOf('ada') }] },
    };
    putPolicy(harness, JSON.stringify({ version: 1, environments }));
    const back = await answer(harness, run, 'approve', throughAws('ada'));
    expect(back).toMatchObject({ phase: 'awaiting', settings: { protects: ['production', 'staging'] } });
    for (let times = 0; times < 3; times += 1) await harness.sweep();
    expect((await harness.run(run.id)).phase).toBe('awaiting');
    expect((await answer(harness, back, 'approve', throughAws('mona'))).outcome).toBe('complete');
  });
});

/** An installation with extra production settings. */
function governed(production: object): Harness {
  const harness = deployed();
  const people = ['ada', 'bob', 'mona', 'kim'].map((github) => ({ github, aws: principalOf(github) }));
  putPolicy(harness, JSON.stringify({ version: 1, environments: { staging: { approvers: people }, production } }));
  return harness;
}

const onGithub = (name: string) => ({ name, through: 'github' }) as const;
const check = (harness: Harness) =>
  [...harness.code.checks.values()].map(({ text = '', summary }) => `${summary} ${text}`).join(' ');

describe('with several required approvals', () => {
  test('the run waits for the second and the receipt names both [MUT-6]', async () => {
    const harness = governed({ required: 2 });
    const run = await runAwaitingApproval(harness, changes);
    const half = await answer(harness, run, 'approve', throughAws('ada'));
    expect(half).toMatchObject({ phase: 'awaiting', approval: { partial: { q: 1, by: ['ada'], required: 2 } } });
    expect(harness.provider.writes).toEqual([]);
    expect(check(harness)).toContain('1 of 2 (ada)');
    for (let times = 0; times < 3; times += 1) await harness.sweep();
    expect((await harness.run(run.id)).phase).toBe('awaiting');
    const whole = await answer(harness, run, 'approve', throughAws('mona'));
    expect(whole.outcome).toBe('complete');
    expect((await harness.report(run.id)).decisions?.map(({ person }) => person).sort()).toEqual(['ada', 'mona']);
  });

  test('one user in two channels counts once [SEC-13]', async () => {
    const harness = governed({ required: 2 });
    const run = await runAwaitingApproval(harness, changes);
    await answer(harness, run, 'approve', throughAws('ada'));
    expect((await answer(harness, run, 'approve', onGithub('ADA'))).approval.partial?.by).toHaveLength(1);
    expect((await answer(harness, run, 'approve', onGithub('mona'))).outcome).toBe('complete');
  });

  test('one rejection overrides any approvals', async () => {
    const harness = governed({ required: 2 });
    const run = await runAwaitingApproval(harness, changes);
    await answer(harness, run, 'approve', throughAws('ada'));
    expect((await answer(harness, run, 'reject', throughAws('mona'))).outcome).toBe('rejected');
    expect(harness.provider.writes).toEqual([]);
  });

  test('an approver who loses the role stops counting', async () => {
    const harness = governed({ required: 2 });
    const run = await runAwaitingApproval(harness, changes);
    await answer(harness, run, 'approve', throughAws('ada'));
    harness.code.people.set('ada', 'read');
    const back = await answer(harness, run, 'approve', throughAws('mona'));
    expect(back).toMatchObject({ phase: 'awaiting', approval: { partial: { by: ['mona'], required: 2 } } });
    expect((await answer(harness, run, 'approve', throughAws('kim'))).outcome).toBe('complete');
  });

  test('a raised requirement applies to waiting runs', async () => {
    const harness = governed({});
    const run = await runAwaitingApproval(harness, changes);
    await writeDecision(harness, run, 'approve', throughAws('ada'));
    putPolicy(
      harness,
      JSON.stringify({
        version: 1,
        environments: { production: { required: 2 }, x: { approvers: [{ github: 'ada', aws: principalOf('ada') }] } },
      }),
    );
    await wake(harness, run);
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({
      phase: 'awaiting',
      approval: { partial: { by: ['ada'], required: 2 } },
    });
  });
});

describe('with an approver team', () => {
  const releases = { approvers: [{ team: 'acme/releases' }] };

  test('only current members can approve [SEC-14]', async () => {
    const harness = governed(releases);
    harness.code.teams.set('acme/releases', ['Bob']);
    const run = await runAwaitingApproval(harness, changes);
    expect((await answer(harness, run, 'approve', throughAws('ada'))).phase).toBe('awaiting');
    harness.code.teams.set('acme/releases', []);
    expect((await answer(harness, run, 'approve', throughAws('bob'))).phase).toBe('awaiting');
    harness.code.teams.set('acme/releases', ['Mona']);
    expect((await answer(harness, run, 'approve', onGithub('mona'))).outcome).toBe('complete');
  });

  test('a hidden team is refused with the missing App permission', async () => {
    const harness = governed(releases);
    const run = await runAwaitingApproval(harness, changes);
    expect((await answer(harness, run, 'approve', throughAws('bob'))).phase).toBe('awaiting');
    expect((await ignored(harness, run.id)).join(' ')).toContain(
      'the App needs the organization permission Members (read)',
    );
    expect(harness.provider.writes).toEqual([]);
  });

  test('a decision made during a GitHub outage counts afterwards', async () => {
    const harness = governed(releases);
    harness.code.teams.set('acme/releases', ['bob']);
    const run = await runAwaitingApproval(harness, changes);
    const silentUntil = harness.clock.now() + 20 * 60_000;
    harness.code.onAsk = (question) => {
      if (question === 'inTeam' && harness.clock.now() < silentUntil)
        throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'no' });
    };
    expect((await answer(harness, run, 'approve', throughAws('bob'))).phase).toBe('awaiting');
    for (let sweeps = 0; sweeps < 4; sweeps += 1) await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });
});

describe('self-approval', () => {
  test('is allowed for authors and initiators when policy permits it', async () => {
    for (const own of ['author', 'trigger']) {
      const harness = governed({ allow_self: true });
      if (own === 'author') harness.code.authors.set(commitOf('one'), ['kim']);
      const run = await runAwaitingApproval(harness, changes, 'one', own === 'trigger' ? { triggeredBy: 'kim' } : {});
      expect((await answer(harness, run, 'approve', throughAws('kim'))).outcome).toBe('complete');
    }
  });

  test('includes the user who triggered a bot commit', async () => {
    const harness = governed({});
    harness.code.authors.set(commitOf('one'), ['renovate[bot]']);
    const run = await runAwaitingApproval(harness, changes, 'one', { triggeredBy: 'kim' });
    expect((await answer(harness, run, 'approve', throughAws('kim'))).phase).toBe('awaiting');
    expect((await answer(harness, run, 'approve', throughAws('ada'))).outcome).toBe('complete');
  });
});

describe('on the local emulator', () => {
  test('the local user can approve their own run without a lookup', async () => {
    const harness = createHarness('local');
    configureApprovers(harness, ['ada'], ['ada']);
    const run = await runAwaitingApproval(harness, changes, 'one', { triggeredBy: 'kim' });
    harness.code.onAsk = (question) => {
      if (question === 'permission' || question === 'authorsOf') throw new Error('unexpected user lookup');
    };
    expect((await answer(harness, run)).outcome).toBe('complete');
    expect((await harness.report(run.id)).decisions).toMatchObject([
      { person: 'kim', verification: 'unverified, self' },
    ]);
  });

  test('AWS principals are still verified', async () => {
    const harness = createHarness();
    configureApprovers(harness, ['ada', 'bob'], ['ada']);
    const run = await runAwaitingApproval(harness, changes);
    expect((await answer(harness, run, 'approve', throughAws('bob'))).phase).toBe('awaiting');
    expect((await answer(harness, run, 'approve', throughAws('ada'))).outcome).toBe('complete');
  });
});

describe('approvals and rejections that race', () => {
  test.each([
    ['an approval first', ['approve', 'reject']],
    ['a rejection first', ['reject', 'approve']],
  ] as const)('a rejection wins until the approval is consumed: %s', async (_, verdicts) => {
    const harness = deployed();
    const run = await runAwaitingApproval(harness, changes);
    const people = [throughAws('ada'), throughAws('mona')];
    for (const [at, verdict] of verdicts.entries()) await writeDecision(harness, run, verdict, people[at]);
    await wake(harness, run);
    await harness.quiet();
    expect((await harness.run(run.id)).outcome).toBe('rejected');
    expect(harness.provider.writes).toEqual([]);
    expect(harness.states.open.size).toBe(0);
  });

  test('two approvals apply once', async () => {
    const harness = deployed();
    const run = await runAwaitingApproval(harness, changes);
    await writeDecision(harness, run, 'approve', throughAws('ada'));
    await wake(harness, run);
    await writeDecision(harness, run, 'approve', throughAws('mona'));
    await wake(harness, run);
    await harness.quiet();
    expect((await harness.run(run.id)).outcome).toBe('complete');
    expect(harness.provider.writes).toHaveLength(1);
    expect(harness.states.open.size).toBe(0);
  });
});
