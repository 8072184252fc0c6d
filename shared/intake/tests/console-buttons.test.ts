import { beforeEach, describe, expect, it } from 'vitest';
import type { ActionOf, ConsoleAction } from '../../../events/console-request.ts';
import { answer, throughAws } from '../../../test/support/harness/approvals.ts';
import { actInConsole, sendFromConsole } from '../../../test/support/harness/console.ts';
import { commitOf, createHarness, type Harness, planOf, repository } from '../../../test/support/harness/harness.ts';
import { chainPolicy, commitToChain, createChain, linesOf } from '../../../test/support/harness/promotion.ts';
import { withConsole } from './console.fixture.ts';
import { editAndScan, manualStep, merge, newestRun, registry, runsIn, stops } from './console-buttons.fixture.ts';
import { holdsOf } from './holds.fixture.ts';
import { liveIn, policyWith, release, send } from './rollback-requests.fixture.ts';

let harness: Harness;
beforeEach(() => {
  harness = createHarness('installation', { registry });
});

const approveNewest = () => answer(harness, newestRun(harness), 'approve', throughAws('kim'));

/** Expects that nothing is stored but the request and its answer. */
async function refusalOf(login: string, action: ConsoleAction): Promise<string> {
  const stored = () => JSON.stringify(harness.memory.items((item) => item['kind'] !== 'console'));
  const before = stored();
  const answered = await actInConsole(harness, login, action);
  expect(stored()).toBe(before);
  return answered && 'problem' in answered ? `${answered.problem.code}: ${answered.problem.message}` : 'accepted';
}

describe.each(['retry', 'cancel', 'confirm', 'repair', 'rollback'] as const)('the button %s', (verb) => {
  it('is refused where the policy does not list the console [SEC-1085]', async () => {
    const action = await stops[verb](harness, { approval_channels: ['aws', 'comment'] });
    expect(await refusalOf('robin', action)).toMatch(/^NOT_AN_APPROVER: .*does not allow the channel console/);
  });

  it('is refused for someone with read access [SEC-1086]', async () => {
    const action = await stops[verb](harness);
    harness.code.people.set('rae', 'read');
    expect(await refusalOf('rae', action)).toMatch(/^NOT_AN_APPROVER: .*rae/);
  });
});

it.each(['cancel', 'confirm', 'repair'] as const)(
  'the button %s needs an approver of a protected environment, as its command does [SEC-1090]',
  async (verb) => expect(await refusalOf('sam', await stops[verb](harness))).toMatch(/^NOT_AN_APPROVER: .*sam/),
);

describe('Request again', () => {
  it('plans the same commit, which needs a new approval, and is not taken twice', async () => {
    const action = await stops.retry(harness);
    const answered = await actInConsole(harness, 'robin', action);
    expect([answered, newestRun(harness), liveIn(harness)]).toMatchObject([
      { run: newestRun(harness).id },
      { phase: 'awaiting', commit: commitOf('v2'), request: { triggeredBy: 'robin' } },
      'v1',
    ]);
    expect(await refusalOf('robin', action)).toMatch(/^STALE: Run .* has taken the place/);
  });

  it('stays possible while the next commit is only soaking in staging', async () => {
    const after = { environment: 'staging', soak: '30m' };
    const chain = createChain(chainPolicy({ ...withConsole, approvers: [{ github: 'robin' }], after, expires: '1h' }));
    chain.harness.code.repository = { id: repository.id, defaultBranch: 'main' };
    chain.harness.code.people.set('robin', 'write');
    await chain.merge('one');
    await chain.pass(120);
    const { id: run, outcome } = chain.runs('production').at(-1) ?? expect.fail('no run');
    await chain.merge('two');
    await sendFromConsole(chain.harness, 'robin', { verb: 'retry', run, round: 1 });
    await chain.settle();
    expect([outcome, chain.awaiting()?.commit]).toEqual(['expired', commitOf('one')]);
  });

  it('does not bring back a commit that a newer one has replaced [SEC-1087]', async () => {
    const action = await stops.retry(harness);
    await merge(harness, 'v3', withConsole);
    expect(await refusalOf('robin', action)).toMatch(/^STALE: Run .* has taken the place/);
  });
});

describe('Retry', () => {
  it('does not repeat an old destroy on a newer release [SEC-1091]', async () => {
    await release(harness, 1, policyWith(withConsole));
    await send(harness, 'kim', { intent: 'destroy', branch: 'main', commit: commitOf('v1') });
    await harness.quiet();
    const { id: run, kind } = newestRun(harness);
    await actInConsole(harness, 'robin', { verb: 'cancel', run });
    await release(harness, 2, policyWith(withConsole));
    expect([kind, liveIn(harness)]).toEqual(['destroy', 'v2']);
    expect(await refusalOf('robin', { verb: 'retry', run, round: 1 })).toMatch(/^STALE: .*has taken the place/);
  });

  it('does not repeat a rollback after a newer release', async () => {
    await actInConsole(harness, 'robin', await stops.rollback(harness));
    const { id: run } = await answer(harness, newestRun(harness), 'reject', throughAws('kim'));
    await release(harness, 4, policyWith(withConsole));
    expect(await refusalOf('robin', { verb: 'retry', run, round: 1 })).toMatch(/^STALE: .*has taken the place/);
  });
});

describe('Cancel', () => {
  it('ends the run on screen', async () => {
    await actInConsole(harness, 'robin', await stops.cancel(harness));
    expect([newestRun(harness).outcome, liveIn(harness)]).toEqual(['cancelled', 'v1']);
  });

  it('leaves alone the run that has replaced it [SEC-1092]', async () => {
    const action = await stops.cancel(harness);
    await merge(harness, 'v3', withConsole);
    expect(await refusalOf('robin', action)).toMatch(/^RUN_OVER/);
  });
});

describe('Confirm', () => {
  it('finishes the run that waited for the step', async () => {
    const action = await stops.confirm(harness);
    expect(newestRun(harness).phase).toBe('waiting');
    await actInConsole(harness, 'robin', action);
    expect(newestRun(harness)).toMatchObject({ commit: commitOf('v2'), outcome: 'complete' });
  });

  it('does not confirm the instructions of a second run that waits on the line [SEC-1093]', async () => {
    const first = (await stops.confirm(harness)) as ActionOf<'confirm'>;
    commitToChain(harness, 'v3', policyWith(withConsole), planOf([...linesOf('v2'), manualStep('Press Delete.')]));
    await send(harness, 'robin', {
      intent: 'apply',
      branch: 'main',
      commit: commitOf('v3'),
      selection: { only: ['invite'] },
    });
    await harness.quiet();
    const second = await approveNewest();
    await actInConsole(harness, 'robin', first);
    expect([second.phase, (await harness.run(second.id)).outcome]).toEqual(['waiting', 'partial']);
  });

  it('does not confirm instructions that were not on screen [SEC-1094]', async () => {
    const action = await stops.confirm(harness);
    await merge(harness, 'v3', withConsole, [manualStep('Press Delete.')]);
    const { id, phase } = await approveNewest();
    expect(phase).toBe('waiting');
    for (const outdated of [action, { ...action, run: id }])
      expect(await refusalOf('robin', outdated)).toMatch(/^STALE: .*no longer waiting for these instructions/);
  });
});

describe('Repair', () => {
  it('reverts the edit once its plan is approved', async () => {
    await actInConsole(harness, 'robin', await stops.repair(harness));
    expect([newestRun(harness).phase, liveIn(harness)]).toEqual(['awaiting', 'by hand']);
    await approveNewest();
    expect(liveIn(harness)).toBe('v1');
  });

  it('releases no newer commit, and leaves its request open', async () => {
    await release(harness, 1, policyWith(withConsole));
    const added = { id: 'new', things: { added: 'yes' }, environments: ['production'] };
    const waiting = await merge(harness, 'v1', withConsole, [added], 'later');
    await actInConsole(harness, 'robin', await editAndScan(harness, 'v1'));
    await approveNewest();
    expect([harness.provider.names(), (await harness.run(waiting.id)).phase]).toEqual([['production=v1'], 'awaiting']);
  });

  it('returns to the rolled-back values after a rollback, whose hold stays', async () => {
    await actInConsole(harness, 'robin', await stops.rollback(harness));
    await approveNewest();
    await actInConsole(harness, 'robin', await editAndScan(harness, 'v1'));
    await approveNewest();
    expect([liveIn(harness), await holdsOf(harness)]).toMatchObject(['v1', [{ state: 'active' }]]);
  });

  it('covers only the line, the commit and the state that the scan showed [SEC-1095]', async () => {
    const action = (await stops.repair(harness)) as ActionOf<'repair'>;
    expect(await refusalOf('robin', { ...action, line: 'staging' })).toMatch(/^STALE: .*found no drift/);
    expect(await refusalOf('robin', { ...action, commit: commitOf('v0') })).toMatch(/^STALE: .*no longer has commit/);
    await actInConsole(harness, 'robin', action);
    await approveNewest();
    harness.provider.edit('production', 'by hand again');
    expect(await refusalOf('robin', action)).toMatch(/^STALE: A run has written line production since/);
  });
});

describe('Roll back to this', () => {
  it('returns to the release that the dialog named', async () => {
    await actInConsole(harness, 'robin', await stops.rollback(harness));
    expect([liveIn(harness), (await approveNewest()).outcome, liveIn(harness)]).toEqual(['v3', 'complete', 'v1']);
  });

  it('does not take back a release that came after the dialog [SEC-1096]', async () => {
    const action = await stops.rollback(harness);
    await merge(harness, 'v4', withConsole);
    await approveNewest();
    expect([await refusalOf('robin', action), runsIn(harness).length]).toEqual([
      expect.stringMatching(/^ROLLBACK_REFUSED: production has changed since/),
      4,
    ]);
  });
});
