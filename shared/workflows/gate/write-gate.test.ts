import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { wake, writeDecision } from '../../../test/support/harness/approvals.ts';
import { commitOf, maintainer, planOf, repository } from '../../../test/support/harness/harness.ts';
import {
  type Chain,
  chainPolicy,
  commitToChain,
  createChain,
  decide,
  linesOf,
  smoke,
} from '../../../test/support/harness/promotion.ts';
import { hotfixEligibility } from '../../approvals/decisions/find-hotfix.ts';
import { newlyDeclared } from '../../approvals/gate/declared-values.ts';
import { removalMark } from '../../approvals/gate/refused-values.ts';
import { startHotfixRun } from '../../lifecycle/control/hotfix-run.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import type { Person } from '../../model/approval/decision.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { Run } from '../../model/run/run.ts';
import { policyFrom } from '../../policy/read/read.ts';
import { readHolds, setHold, updateHold } from '../../store/holds/holds.ts';
import { undoRun } from '../../store/runs/undo.ts';
import { isoNow } from '../../time/timestamps.ts';

const allow = { rules: [parse('{ name: updates, match: { line: production, action: update }, then: allow }')] };
const direct = (production: object = allow): object => ({ environments: { production } });
const value = (text: string): object[] => linesOf(text, ['production']);
const robin: Person = { ...maintainer, name: 'robin' };

const addressOf = (environment: string) => ({ repository: repository.id, plan: 'main', environment });
const holdsOf = ({ harness }: Chain, environment = 'production') =>
  readHolds(harness.memory.table, addressOf(environment));
const statesOf = async (chain: Chain) => (await holdsOf(chain)).map(({ cause, state }) => `${cause.is} ${state}`);
async function requestOf(chain: Chain) {
  const run = chain.awaiting();
  return run && (await chain.harness.report(run.id)).approvalRequest;
}

/** Production alone, with the value `one`. */
async function released(policy = direct()): Promise<Chain> {
  const chain = createChain(policy);
  chain.harness.code.people.set('robin', 'maintain');
  await chain.merge('one', value('one'));
  await decide(chain);
  return chain;
}

/** An update that the rule would allow is rejected, because it came with a new line. */
async function rejected(): Promise<Chain> {
  const chain = await released();
  await chain.merge('bad', [...value('bad'), { id: 'extra', things: { extra: '1' } }]);
  await decide(chain, 'reject');
  return chain;
}

async function holdByHand({ harness }: Chain, environment = 'production'): Promise<void> {
  const cause = { is: 'person', by: robin, reason: 'Wait for the audit' } as const;
  const hold: Hold = {
    id: 'by-hand',
    plan: 'main',
    environment,
    scope: 'main',
    state: 'active',
    cause,
    at: isoNow(harness.clock),
    authors: [],
    refused: [],
    votes: [],
  };
  await setHold(harness.world(), repository.id, hold);
}

async function approveAs(chain: Chain, person: Person): Promise<void> {
  const run = chain.awaiting() as Run;
  await writeDecision(chain.harness, run, 'approve', person);
  await wake(chain.harness, run);
  await chain.settle();
}

describe('a rejection', () => {
  test('holds later commits, whole or in part, until a release is approved anew [SEC-600]', async () => {
    const chain = await rejected();
    await chain.merge('next', value('next'));
    expect((await requestOf(chain))?.heldBy).toMatchObject([
      { cause: 'rejection', text: expect.stringContaining('kim rejected commit') },
    ]);
    const partial = await chain.apply('production', 'next', { selection: { only: ['production'] } });
    expect([partial.phase, chain.commitIn('production')]).toEqual(['awaiting', 'one']);
    await decide(chain, 'approve', partial);
    expect(await statesOf(chain)).toEqual(['rejection active']);

    await chain.merge('whole', value('whole'));
    await decide(chain);
    await chain.merge('routine', value('routine'));
    expect([chain.commitIn('production'), await statesOf(chain)]).toEqual(['routine', ['rejection ended']]);
  });

  test('outlasts the empty release of its revert [SEC-601]', async () => {
    const chain = await rejected();
    const [{ refused = [] } = {}] = await holdsOf(chain);
    await chain.merge('revert', value('one'));
    expect(chain.runs('production').at(-1)?.outcome).toBe('complete');
    expect(await holdsOf(chain)).toMatchObject([{ state: 'active', refused }]);
    await chain.merge('next', value('next'));
    expect(chain.commitIn('production')).toBe('one');
  });

  test('keeps its value from rules after the hold, until a person approves that value [SEC-602]', async () => {
    const chain = await rejected();
    await chain.merge('next', value('next'));
    await decide(chain);
    await chain.merge('again', value('bad'));
    expect([chain.commitIn('production'), (await requestOf(chain))?.cautions]).toEqual([
      'next',
      [expect.stringContaining('repeats a change that was rejected')],
    ]);
    await decide(chain);
    await chain.merge('away', value('away'));
    await chain.merge('back', value('bad'));
    expect(chain.commitIn('production')).toBe('bad');
  });

  test('is neither released nor lifted by its author’s approval [SEC-603]', async () => {
    const chain = await released();
    chain.harness.code.authors.set(commitOf('bad'), ['robin']);
    await chain.merge('bad', [...value('bad'), { id: 'extra', things: { extra: '1' } }]);
    await decide(chain, 'reject');
    await chain.merge('readme', value('bad'));
    await approveAs(chain, robin);
    expect(chain.commitIn('production')).toBe('one');
    await chain.merge('revert', value('one'));
    await chain.merge('next', value('next'));
    await approveAs(chain, robin);
    expect([chain.commitIn('production'), await statesOf(chain)]).toEqual(['next', ['rejection active']]);
  });

  test('of a live commit’s second release refuses only what that release would write', async () => {
    const chain = createChain(direct());
    await chain.merge('one', [{ id: 'production', things: { production: 'one', other: '1' } }]);
    await decide(chain);
    chain.harness.provider.remove('production');
    await decide(chain, 'reject', await chain.apply('production', 'one'));
    expect(await holdsOf(chain)).toMatchObject([{ state: 'active', refused: [expect.any(String)] }]);
  });

  test('does not make an author of whoever started the commit again', async () => {
    const chain = await released();
    await chain.merge('two', [...value('two'), { id: 'extra', things: { extra: '1' } }]);
    chain.harness.clock.advance(1000);
    const again = {
      intent: 'follow',
      commit: 'two',
      environment: 'production',
      scope: 'main',
      branch: 'main',
    } as const;
    const id = await chain.harness.command({ ...again, triggeredBy: 'robin' });
    await chain.settle();
    await decide(chain, 'reject', await chain.harness.run(id));
    expect(await holdsOf(chain)).toMatchObject([{ authors: expect.not.arrayContaining(['robin']) }]);
  });

  test('counts even if a newer commit replaces its request first', async () => {
    const chain = await released();
    await chain.merge('bad', [...value('bad'), { id: 'extra', things: { extra: '1' } }]);
    await writeDecision(chain.harness, chain.awaiting() as Run, 'reject');
    await chain.merge('smaller', value('bad'));
    expect([chain.commitIn('production'), await statesOf(chain)]).toEqual(['one', ['rejection active']]);
  });

  test.each(['crash', 'done', 'never'] as const)('sets one hold after a crash or a lost response: %s', async (kind) => {
    const chain = await released();
    await chain.merge('bad', [...value('bad'), { id: 'extra', things: { extra: '1' } }]);
    const run = chain.awaiting() as Run;
    await writeDecision(chain.harness, run, 'reject');
    const { faults } = chain.harness.memory;
    const isHold = (call: object) => /"write".*"HOLD#/.test(JSON.stringify(call));
    if (kind === 'crash') faults.fail(isHold, new Error('died'));
    else faults.loseResponse(isHold, kind);
    await wake(chain.harness, run);
    await wake(chain.harness, run);
    await chain.pass(31);
    expect([(await chain.harness.run(run.id)).outcome, await statesOf(chain)]).toEqual([
      'rejected',
      ['rejection active'],
    ]);
  });
});

test('an undo holds while it waits for approval, and again if that hold is lifted', async () => {
  const chain = await released();
  await chain.merge('bad', [...value('bad'), { id: 'extra', things: { extra: '1' } }]);
  await decide(chain);
  await undoRun(chain.harness.world(), chain.runs('production').at(-1) as Run, { restore: true });
  await chain.settle();
  expect([chain.awaiting()?.kind, await statesOf(chain)]).toEqual(['prune', ['undo active']]);
  const [{ id }] = (await holdsOf(chain)) as [Hold];
  await updateHold(chain.harness.world(), addressOf('production'), id, () => ({ state: 'ended' }));
  chain.harness.clock.advance(1000);
  await decide(chain);
  expect(await statesOf(chain)).toEqual(['undo ended', 'undo active']);
});

test('undos of one release share a hold, even if the first takes nothing back', async () => {
  const chain = await released();
  const { harness } = chain;
  await chain.merge('bad', value('bad'));
  const release = chain.runs('production').at(-1) as Run;
  const plain = await undoRun(harness.world(), release);
  await chain.settle();
  expect([(await harness.run(plain)).progress.warnings, await statesOf(chain)]).toMatchObject([
    [{ code: 'ENV_HELD', next: [{ verb: 'undo', run: release.id, flags: { restore: true } }] }],
    ['undo active'],
  ]);
  const restore = await undoRun(harness.world(), release, { restore: true });
  await chain.settle();
  expect([(await harness.run(restore)).outcome, await statesOf(chain)]).toEqual(['complete', ['undo active']]);
});

test('an undo holds its value, and its author cannot approve it again alone [SEC-604]', async () => {
  const chain = await released();
  const { harness } = chain;
  harness.code.authors.set(commitOf('bad'), ['robin']);
  await chain.merge('bad', value('bad'));
  await undoRun(harness.world(), chain.runs('production').at(-1) as Run, { restore: true });
  await chain.settle();
  if (chain.awaiting()) await decide(chain);
  await chain.merge('readme', value('bad'));
  await approveAs(chain, robin);
  expect([chain.commitIn('production'), await statesOf(chain)]).toEqual(['one', ['undo active']]);
  await decide(chain);
  expect([chain.commitIn('production'), await statesOf(chain)]).toEqual(['bad', ['undo ended']]);
});

test.each([
  [{ everyPlan: true } as const, 'one'],
  [{}, 'two'],
])('a hold of another plan binds a newer one only if it named none: %o [SEC-622]', async (reach, live) => {
  const chain = await released();
  await holdByHand(chain, 'staging');
  const [hold] = (await holdsOf(chain, 'staging')) as [Hold];
  const general = { ...hold, plan: 'older', environment: 'production', cause: { ...hold.cause, ...reach } };
  await setHold(chain.harness.world(), repository.id, general);
  await chain.merge('two', value('two'));
  expect([chain.commitIn('production'), (await holdsOf(chain)).length]).toEqual([live, live === 'one' ? 1 : 0]);
});

test('a value that another plan’s release was rejected for needs a person, once', async () => {
  const [hold] = (await holdsOf(await rejected())) as [Hold];
  const chain = await released();
  await setHold(chain.harness.world(), repository.id, { ...hold, plan: 'other' });
  await chain.merge('good', value('good'));
  await chain.merge('bad', value('bad'));
  expect([chain.commitIn('production'), (await requestOf(chain))?.heldBy]).toEqual(['good', undefined]);
  await decide(chain);
  await chain.merge('better', value('better'));
  await chain.merge('back', value('bad'));
  expect([chain.commitIn('production'), chain.awaiting()]).toEqual(['bad', undefined]);
  const [other] = await readHolds(chain.harness.memory.table, { ...addressOf('production'), plan: 'other' });
  expect(other?.state).toBe('active');
});

test('a value that is rejected elsewhere after its approval needs a new one', async () => {
  const [hold] = (await holdsOf(await rejected())) as [Hold];
  const chain = await released(direct({}));
  await chain.merge('bad', value('bad'));
  await writeDecision(chain.harness, chain.awaiting() as Run, 'approve');
  await setHold(chain.harness.world(), repository.id, { ...hold, state: 'ended', commit: undefined });
  await chain.pass(16);
  expect([chain.commitIn('production'), (await requestOf(chain))?.cautions]).toEqual([
    'one',
    [expect.stringContaining('repeats a change that was rejected')],
  ]);
  await decide(chain);
  expect(chain.commitIn('production')).toBe('bad');
});

test('a failed check refuses a value that a partial release brought to staging', async () => {
  const chain = createChain(chainPolicy(allow));
  await chain.merge('one');
  await chain.pass(31);
  await decide(chain);
  commitToChain(
    chain.harness,
    'bad',
    chain.policy,
    planOf([smoke, ...linesOf('bad')], { environments: ['staging', 'production'] }),
  );
  await chain.apply('staging', 'bad', { selection: { only: ['staging'] } });
  chain.commands.next = ['apply-failed'];
  await chain.merge('readme', [smoke, ...linesOf('bad')]);
  await chain.merge('fix');
  await chain.pass(31);
  await decide(chain);
  await chain.merge('again', [smoke, ...linesOf('bad')]);
  await chain.pass(31);
  expect([chain.commitIn('staging'), chain.commitIn('production')]).toEqual(['bad', 'fix']);
});

test('a rejection refuses the removal of what a partial release added', async () => {
  const chain = await released();
  const having = (...names: string[]) => [
    { id: 'production', things: Object.fromEntries(names.map((one) => [one, 'one'])) },
  ];
  const commit = (name: string, lines: object[]) => commitToChain(chain.harness, name, chain.policy, planOf(lines));
  commit('more', having('production', 'b'));
  await decide(chain, 'approve', await chain.apply('production', 'more', { selection: { only: ['production'] } }));
  commit('less', having('production'));
  const refused = await newlyDeclared(
    chain.harness.world(),
    chain.runs('production')[0] as Run,
    commitOf('less'),
    'production',
  );
  expect(refused.filter((one) => one.startsWith(removalMark))).toHaveLength(1);
});

test('a value that failed upstream is refused in another plan too', async () => {
  const failing = createChain(chainPolicy(allow));
  await failing.merge('one');
  await failing.pass(31);
  failing.commands.next = ['apply-failed'];
  await failing.merge('bad');
  await failing.pass(16);
  const [hold] = (await holdsOf(failing)) as [Hold];
  const chain = await released();
  await setHold(chain.harness.world(), repository.id, { ...hold, plan: 'other' });
  for (const next of ['good', 'bad']) await chain.merge(next, value(next));
  expect(chain.commitIn('production')).toBe('good');
});

describe('a hold that is set later', () => {
  test('voids an approval, and the next request shows it [SEC-605]', async () => {
    const chain = await released(direct({}));
    await chain.merge('two', value('two'));
    await holdByHand(chain);
    await decide(chain);
    expect([chain.commitIn('production'), await requestOf(chain)]).toMatchObject([
      'one',
      { q: 2, heldBy: [{ text: expect.stringContaining('Wait for the audit') }] },
    ]);
    await decide(chain);
    expect([chain.commitIn('production'), await statesOf(chain)]).toEqual(['two', ['person ended']]);
  });

  test('voids an approval even if it is lifted before the run’s next step [SEC-625]', async () => {
    const chain = await released(direct({}));
    await chain.merge('two', value('two'));
    await writeDecision(chain.harness, chain.awaiting() as Run, 'approve');
    await holdByHand(chain);
    const at = isoNow(chain.harness.clock);
    const lifted = {
      state: 'ended',
      votes: [{ person: robin, at }],
      lifted: { at, by: ['robin'] },
    } satisfies Partial<Hold>;
    await updateHold(chain.harness.world(), addressOf('production'), 'by-hand', () => lifted);
    await chain.pass(16);
    expect([chain.commitIn('production'), chain.awaiting()?.approval.request?.q]).toEqual(['one', 2]);
    await decide(chain);
    expect(chain.commitIn('production')).toBe('two');
  });

  test('stops an unprotected apply that waits for the lease, until it is lifted [SEC-606]', async () => {
    const chain = createChain({ events: { push: ['staging'] }, environments: { staging: {} } });
    const { harness } = chain;
    await chain.merge('one', linesOf('one', ['staging']));
    commitToChain(harness, 'two', chain.policy, planOf(linesOf('two', ['staging'])));
    await harness.push('two');
    const { query } = harness.memory.table;
    // The hold arrives just after the run has first looked for one.
    let isSet = false;
    harness.memory.table.query = async (pk, prefix, ...rest) => {
      const found = await query(pk, prefix, ...rest);
      if (!isSet && prefix?.startsWith('HOLD#')) {
        isSet = true;
        await holdByHand(chain, 'staging');
      }
      return found;
    };
    await chain.settle();
    const run = chain.awaiting('staging') as Run;
    expect([chain.commitIn('staging'), run?.phase]).toEqual(['one', 'awaiting']);
    await updateHold(harness.world(), addressOf('staging'), 'by-hand', () => ({ state: 'ended' }));
    await wake(harness, run);
    await chain.settle();
    expect(chain.commitIn('staging')).toBe('two');
  });

  test('voids the approvals that an unrelated merge would carry over [SEC-614]', async () => {
    const chain = await released(direct({ approve_on_pull_request: true, plan_on_pull_request: true }));
    chain.policy = direct({ approve_on_pull_request: true, plan_on_pull_request: true, required: 2 });
    await holdByHand(chain);
    await chain.merge('two', value('two'));
    await decide(chain);
    await chain.merge('readme', value('two'));
    await approveAs(chain, robin);
    expect([chain.commitIn('production'), chain.awaiting()?.approval.partial?.by]).toEqual(['one', ['robin']]);
  });

  test.each([
    ['main', 'one'],
    ['branch-x', undefined],
  ])('voids the approval of a removal only in the default branch’s scope: %s [SEC-621]', async (scope, left) => {
    const chain = createChain(direct({}));
    const target = { commit: 'one', environment: 'production', scope, branch: 'main' };
    commitToChain(chain.harness, 'one', chain.policy, planOf(value('one')));
    for (const intent of ['apply', 'destroy'] as const) {
      await chain.harness.command({ ...target, intent });
      await chain.settle();
      if (intent === 'destroy') await holdByHand(chain);
      await decide(chain);
    }
    expect(chain.commitIn('production')).toBe(left);
    if (chain.awaiting()) await decide(chain);
    expect([chain.commitIn('production'), await statesOf(chain)]).toEqual([undefined, ['person active']]);
  });
});

describe('in a chain', () => {
  test('a rejection in a protected staging holds production too [SEC-618]', async () => {
    const chain = createChain(chainPolicy(allow, { protected: true }));
    await chain.merge('bad');
    await decide(chain, 'reject', chain.awaiting('staging'));
    expect(await holdsOf(chain)).toMatchObject([{ state: 'active', upstream: 'staging' }]);
  });

  const three = {
    environments: {
      staging: { commands: {} },
      canary: { after: { environment: 'staging', soak: '30m', verify: ['smoke'] } },
      eu: { after: { environment: 'canary' } },
      production: { after: { environment: 'eu', soak: '10m' }, ...allow },
    },
  };
  const everywhere = (commit: string) => [smoke, ...linesOf(commit, Object.keys(three.environments))];

  test('a failed check holds production for the fix too, and an older release does not lift that [SEC-607]', async () => {
    const chain = createChain(chainPolicy(allow));
    await chain.merge('one');
    await chain.pass(31);
    chain.commands.next = ['apply-failed'];
    await chain.merge('bad');
    await chain.pass(16);
    await decide(chain);
    expect([chain.commitIn('production'), await statesOf(chain)]).toEqual(['one', ['failed-check active']]);
    await chain.merge('fix');
    await chain.pass(31);
    expect([chain.commitIn('production'), (await requestOf(chain))?.heldBy?.[0]?.text]).toEqual([
      'one',
      expect.stringContaining('failed the check smoke in staging'),
    ]);
  });

  test('Slack offers no hold for a commit that a hotfix has released before its soak', async () => {
    const chain = createChain(chainPolicy({ slack: { channel: 'C0RELEASES' } }));
    chain.harness.code.people.set('robin', 'maintain');
    await chain.merge('one');
    await chain.merge('two');
    const hotfix = { person: robin, reason: 'It is down', skips: ['order'], at: '', start: 'fix' } as const;
    await startHotfixRun(chain.harness.world(), chain.runs('production').at(-1) as Run, hotfix);
    await chain.settle();
    await decide(chain);
    await chain.pass(46);
    const posts = chain.harness.slack.state.channels.flatMap(({ messages }) => messages.map(({ text }) => text));
    expect([chain.commitIn('staging'), chain.commitIn('production')]).toEqual(['two', 'two']);
    expect(posts.filter((text) => text.includes('is soaking'))).toHaveLength(1);
  });

  test('a retry that fails again adds neither a hold nor an author', async () => {
    const chain = createChain(chainPolicy(allow));
    chain.commands.next = ['apply-failed', 'apply-failed'];
    await chain.merge('bad');
    const held = await holdsOf(chain);
    await retryRun(chain.harness.world(), chain.runs('staging')[0] as Run, 'again', 'robin');
    await chain.settle();
    expect(chain.runs('staging').map(({ outcome }) => outcome)).toEqual(['failed', 'failed']);
    expect([held.length, await holdsOf(chain)]).toEqual([1, held]);
  });

  test('the fix of a rejected plan does not repeat it by running the same check', async () => {
    const chain = createChain(chainPolicy({}, { protected: true }));
    await chain.merge('one');
    await decide(chain, 'approve', chain.awaiting('staging'));
    await chain.pass(31);
    await chain.merge('bad');
    await decide(chain, 'reject', chain.awaiting('staging'));
    await chain.merge('fix');
    const { approvalRequest } = await chain.harness.report(String(chain.awaiting('staging')?.id));
    expect(approvalRequest?.heldBy).toHaveLength(1);
    expect(String(approvalRequest?.cautions)).not.toContain('plan repeats');
  });

  test('a hotfix that skipped an environment needs a person further down, who is told [SEC-608]', async () => {
    const chain = createChain(three);
    await chain.merge('one', everywhere('one'));
    await chain.pass(45);
    await decide(chain);
    await chain.merge('rushed', everywhere('rushed'));
    const hotfix = { person: robin, reason: 'To debug it', skips: ['order'], at: '', start: 'fix' } as const;
    chain.harness.code.people.set('robin', 'maintain');
    await startHotfixRun(chain.harness.world(), chain.runs('canary').at(-1) as Run, hotfix);
    await chain.pass(16);
    expect([chain.commitIn('eu'), chain.commitIn('production')]).toEqual(['rushed', 'one']);
    expect((await requestOf(chain))?.cautions).toEqual([
      expect.stringContaining('reached canary as a hotfix by robin, without passing staging (To debug it)'),
    ]);
  });
});

describe('after a vote has lifted a hold', () => {
  test('a removal that asked during the hold still needs its approval', async () => {
    const rules = allow.rules.map((rule) => ({ ...rule, match: { line: 'production' } }));
    const chain = await released(direct({ rules }));
    await holdByHand(chain);
    await chain.harness.command({
      intent: 'destroy',
      commit: 'one',
      environment: 'production',
      scope: 'main',
      branch: 'main',
    });
    await chain.settle();
    await liftAll(chain);
    await chain.pass(16);
    expect([chain.commitIn('production'), chain.awaiting()?.kind]).toEqual(['one', 'destroy']);
  });

  test('a restore needs a person while a value is refused', async () => {
    const chain = await rejected();
    await liftAll(chain);
    await chain.merge('three', value('three'));
    await undoRun(chain.harness.world(), chain.runs('production').at(-1) as Run, { restore: true });
    await chain.settle();
    expect([chain.commitIn('production'), chain.awaiting()?.kind]).toEqual(['three', 'prune']);
  });

  async function soaking(): Promise<Chain> {
    const chain = createChain(chainPolicy(allow));
    await chain.merge('one');
    await chain.pass(31);
    await decide(chain);
    return chain;
  }

  async function liftAll(chain: Chain): Promise<void> {
    const lifted = { at: isoNow(chain.harness.clock), by: ['robin'] };
    for (const { id } of await holdsOf(chain))
      await updateHold(chain.harness.world(), addressOf('production'), id, () => ({
        state: 'ended',
        lifted,
        commit: commitOf('two'),
      }));
  }

  test.each([
    ['an unrelated commit', 'two', 'two'],
    ['its revert', 'one', 'one'],
  ])('a rule releases the held commit only if it still stands: after %s [SEC-615]', async (_what, newest, live) => {
    const chain = await soaking();
    await chain.merge('two');
    await holdByHand(chain);
    await chain.merge('later', [smoke, ...linesOf(newest)]);
    await liftAll(chain);
    await chain.pass(31);
    expect(chain.commitIn('production')).toBe(live);
  });

  test('a value that failed its check needs a person when it returns, and other values do not [SEC-620]', async () => {
    const chain = await soaking();
    chain.commands.next = ['apply-failed'];
    await chain.merge('two');
    await liftAll(chain);
    const releaseOf = async (commit: string, text: string) => {
      await chain.merge(commit, [smoke, ...linesOf(text)]);
      await chain.pass(31);
      return chain.commitIn('production');
    };
    const live = [await releaseOf('revert', 'one'), await releaseOf('good', 'good'), await releaseOf('again', 'two')];
    expect(live).toEqual(['one', 'good', 'good']);
    expect((await requestOf(chain))?.cautions).toEqual([
      expect.stringContaining('repeats a change that failed a check'),
    ]);
  });

  test('a change that failed its check needs a person, even if a later commit passes [SEC-616]', async () => {
    const chain = await soaking();
    chain.commands.next = ['apply-failed'];
    await chain.merge('two');
    await liftAll(chain);
    await chain.merge('readme', [smoke, ...linesOf('two')]);
    await chain.pass(31);
    expect(chain.commitIn('production')).toBe('one');
    await decide(chain);
    await chain.merge('three');
    await chain.pass(31);
    expect(chain.commitIn('production')).toBe('three');
  });
});

describe('a rule', () => {
  test('does not release a request that was waiting when it was merged', async () => {
    const other = { rules: allow.rules.map((rule) => ({ ...rule, match: { line: 'other' } })) };
    const chain = createChain(chainPolicy(other));
    for (const commit of ['one', 'two']) {
      if (chain.awaiting()) await decide(chain);
      await chain.merge(commit);
      await chain.pass(31);
    }
    chain.policy = chainPolicy(allow);
    await chain.merge('rule', [smoke, ...linesOf('two')]);
    await chain.pass(16);
    expect([chain.commitIn('production'), chain.awaiting()?.commit]).toEqual(['one', commitOf('two')]);
  });

  test('does not allow a former tip whose line was changed again, and the newer request stays open [SEC-619]', async () => {
    const chain = await released();
    await holdByHand(chain);
    await chain.merge('old', value('old'));
    await chain.merge('revert', [...value('one'), { id: 'extra', things: { extra: '1' } }]);
    const newest = chain.awaiting() as Run;
    await updateHold(chain.harness.world(), addressOf('production'), 'by-hand', () => ({ state: 'ended' }));
    expect((await chain.apply('production', 'old')).phase).toBe('awaiting');
    expect((await chain.harness.run(newest.id)).phase).toBe('awaiting');
  });

  test('does not allow the release that takes its environment out of the chain [SEC-617]', async () => {
    const chain = createChain(chainPolicy(allow));
    await chain.merge('one');
    await chain.pass(31);
    await decide(chain);
    chain.policy = direct();
    await chain.merge('own', value('own'));
    expect([chain.commitIn('production'), chain.awaiting()?.commit]).toEqual(['one', commitOf('own')]);
  });

  test('does not allow a commit that was never the tip, but one that was [SEC-609]', async () => {
    const chain = await released();
    const { harness } = chain;
    await holdByHand(chain);
    await chain.merge('was-tip', value('was-tip'));
    commitToChain(harness, 'inner', chain.policy, planOf(value('inner')));
    commitToChain(harness, 'tip', chain.policy, planOf(value('was-tip')));
    await updateHold(harness.world(), addressOf('production'), 'by-hand', () => ({ state: 'ended' }));
    expect((await chain.apply('production', 'was-tip')).outcome).toBe('complete');
    expect((await chain.apply('production', 'inner')).phase).toBe('awaiting');
    expect((await requestOf(chain))?.cautions).toEqual([expect.stringContaining('not known to have been the tip')]);
  });

  test('does not allow the release that adds it, even after a later merge [SEC-610]', async () => {
    const chain = await released(direct({}));
    chain.policy = direct();
    await chain.merge('own', value('own'));
    await chain.merge('readme', value('own'));
    expect(chain.commitIn('production')).toBe('one');
    await decide(chain);
    await chain.merge('later', value('later'));
    expect(chain.commitIn('production')).toBe('later');
  });

  test('does not come into force by an empty apply of an inner commit [SEC-611]', async () => {
    const chain = await released(direct({}));
    chain.policy = direct();
    commitToChain(chain.harness, 'rule', chain.policy, planOf(value('one')));
    await chain.merge('own', value('own'));
    expect((await chain.apply('production', 'rule')).outcome).toBe('complete');
    await chain.apply('production', 'own');
    expect(chain.commitIn('production')).toBe('one');
  });
});

test('a force push withdraws an approved commit that a user chose [SEC-612]', async () => {
  const chain = await released(direct({}));
  const { harness } = chain;
  commitToChain(harness, 'removed', chain.policy, planOf(value('removed')));
  const run = await chain.apply('production', 'removed', { wasOnBranch: true });
  harness.code.tips.set('main', commitOf('one'));
  expect([(await decide(chain, 'approve', run)).outcome, chain.commitIn('production')]).toEqual(['superseded', 'one']);
});

test('the author of an earlier unreleased change cannot hotfix a colleague’s commit [SEC-613]', async () => {
  const chain = await released(direct({}));
  await chain.merge('readme', value('two'));
  const eligibility = (person: Person) =>
    hotfixEligibility(chain.harness.world(), chain.awaiting() as Run, policyFrom('version: 1'), {
      person,
      earlierAuthors: [['Robin']],
    });
  expect([await eligibility(robin), await eligibility(maintainer)]).toMatchObject([
    { code: 'NOT_AN_APPROVER' },
    { allowed: true },
  ]);
});
