import { describe, expect, test } from 'vitest';
import { answer, putPolicy, runAwaitingApproval, wake } from '../../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, type Harness, repository } from '../../../../test/support/harness/harness.ts';
import { enableSlackApprovals } from '../../../../test/support/harness/slack.ts';
import type { Queued } from '../../../../test/support/ports/memory-queues.ts';
import { recordHotfix } from '../../../intake/requests/record-hotfix.ts';
import type { Run } from '../../../model/run/run.ts';
import { policyPath } from '../../../policy/policy.ts';
import { withdrawDecision } from '../../../store/approvals/decision.ts';
import { oldestApprovalRequestSeconds } from '../../../store/approvals/oldest-request.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { claimStep, freeStep } from '../../../store/runs/run-store.ts';

const plan = [{ id: 'a', things: { x: '1' } }];
const hour = 3_600_000;
/** The clock starts on Thursday at 00:00 UTC. */
const monday = { windows: [{ allow: 'Mon', zone: 'UTC' }] };
const opening = Date.UTC(2026, 0, 5);
const robin = { name: 'robin', through: 'github' } as const;

const configure = (harness: Harness, environments: object): void =>
  putPolicy(harness, JSON.stringify({ version: 1, environments }));

async function waiting(more: object = {}): Promise<{ harness: Harness; run: Run }> {
  const harness = createHarness();
  enableSlackApprovals(harness, { ...monday, ...more });
  return { harness, run: await runAwaitingApproval(harness, plan) };
}

async function at(harness: Harness, time: number, { id }: Run): Promise<Run> {
  harness.clock.set(time);
  harness.states.expire();
  await harness.sweepOnce();
  await harness.quiet();
  return harness.run(id);
}

async function hotfix(harness: Harness, { id }: Run, name = 'robin'): Promise<void> {
  const ports = harness.world();
  const request = { person: { ...robin, name }, reason: 'outage', start: name, at: '2026-01-01T00:00:00.000Z' };
  await recordHotfix(ports, await loadPolicy(ports, repository), await harness.run(id), request);
  await harness.quiet();
}

test('a hotfix gives way to a running step, and then does not wait for its claim to expire', async () => {
  const { harness, run } = await waiting();
  await answer(harness, run);
  const claimed = await claimStep(harness.world(), await harness.run(run.id));
  await expect(hotfix(harness, run)).rejects.toMatchObject({ because: 'claimed' });
  await freeStep(harness.world(), claimed);
  expect((await harness.run(run.id)).progress.step?.until).toBe(0);
  await hotfix(harness, run);
  expect((await harness.run(run.id)).outcome).toBe('complete');
});

describe('a closed window', () => {
  test('holds an approved run, whatever the commit’s own policy file says [SEC-342]', async () => {
    const { harness, run } = await waiting();
    harness.code.commit(commitOf('one'), policyPath, 'version: 1');
    expect((await answer(harness, run)).phase).toBe('awaiting');
    expect(harness.provider.writes).toEqual([]);
  });

  test('that is added after planning is found by the approval check [MUT-343]', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, plan);
    configure(harness, { production: monday });
    expect(await answer(harness, run)).toMatchObject({ phase: 'awaiting', approval: { freeze: { window: {} } } });
  });

  test('holds a run of an unprotected environment [MUT-344]', async () => {
    const harness = createHarness();
    configure(harness, { preview: monday });
    const run = await harness.release(7, 'one', plan);
    expect(harness.provider.writes).toEqual([]);
    expect((await at(harness, opening, run)).outcome).toBe('complete');
  });

  test('does not make an unprotected run plan for ever if it keeps becoming stale (I11)', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', plan);
    configure(harness, { preview: monday });
    const { id } = await harness.release(7, 'two', [{ id: 'a', things: { x: '2' } }]);
    harness.clock.set(opening);
    await harness.sweepOnce();
    for (let step = 0; step < 300 && harness.queues.waiting().length > 0; step += 1) {
      for (const { pk, sk } of harness.memory.items((item) => item.sk === 'LEDGER#a'))
        await harness.memory.table.write({ pk, sk }, { set: { version: `other ${step}` } }, { is: 'always' });
      await harness.deliver(harness.queues.takeAt(0) as Queued);
    }
    expect((await harness.run(id)).outcome).toBe('failed');
    expect((await harness.report(id)).problem?.code).toBe('STALE');
    expect([harness.provider.names(), [...harness.states.open]]).toEqual([['x=1'], []]);
  });

  test('keeps the approval past the execution’s timeout, with no alarm and no messages [MUT-345]', async () => {
    const { harness, run } = await waiting({ expires: '5m' });
    await answer(harness, run);
    expect((await at(harness, opening - 2 * hour, run)).phase).toBe('awaiting');
    expect([harness.states.waiting(), harness.queues.waiting()]).toEqual([[], []]);
    expect(await oldestApprovalRequestSeconds(harness.world())).toBe(0);
    expect((await at(harness, opening - hour / 6, run)).outcome).toBe('complete');
    expect(harness.clock.now() - opening).toBeLessThan(60_000);
  });

  test('does not keep a request alive once its approval is withdrawn [MUT-346]', async () => {
    const { harness, run } = await waiting();
    const { approval } = await answer(harness, run);
    const request = { run: run.id, q: 1, digest: approval.request?.digest ?? '' };
    await withdrawDecision(harness.world(), request, { name: 'kim', through: 'github' }, '2026-01-01T01:00:00.000Z');
    expect((await at(harness, opening - hour, run)).outcome).toBe('expired');
  });

  test('keeps the approval while the policy is invalid', async () => {
    const { harness, run } = await waiting();
    await answer(harness, run);
    putPolicy(harness, 'version: [');
    expect((await at(harness, opening - hour, run)).phase).toBe('awaiting');
    enableSlackApprovals(harness, monday);
    expect((await at(harness, opening, run)).outcome).toBe('complete');
  });

  test('that never overlaps another environment’s says so, and lets the request expire', async () => {
    const harness = createHarness();
    configure(harness, { production: monday, preview: { windows: [{ allow: 'Tue', zone: 'UTC' }] } });
    const run = await harness.release(7, 'one', [{ ...plan[0], environment: 'production' }]);
    expect((await answer(harness, run)).approval.freeze?.reason).toContain('never open at the same time');
    const ended = await at(harness, opening, run);
    expect([ended.outcome, ended.progress.problem?.hint]).toEqual(['expired', expect.stringContaining('`windows`')]);
  });

  test('does not stop a run that started writing and had to plan again', async () => {
    const harness = createHarness();
    configure(harness, { production: { windows: [{ allow: 'Thu 00:00-01:00', zone: 'UTC' }] } });
    const lines = (x: string) => [
      ...['a', 'b'].map((id) => ({ id, things: { [id]: x }, depends_on: id === 'b' ? ['a'] : [] })),
    ];
    await answer(harness, await runAwaitingApproval(harness, lines('1')));
    const run = await runAwaitingApproval(harness, lines('2'), 'two');
    harness.provider.remove('b');
    const again = await answer(harness, run);
    expect([again.approval.request?.q, harness.provider.names()]).toEqual([2, ['a=2']]);
    harness.clock.advance(2 * hour);
    expect((await answer(harness, again)).outcome).toBe('complete');
  });
});

describe('a hotfix', () => {
  test('is refused from an author or anyone else who may not approve [SEC-343]', async () => {
    const { harness, run } = await waiting();
    harness.code.authors.set(commitOf('one'), ['alex']);
    harness.code.people.set('eve', 'admin');
    for (const name of ['alex', 'eve'])
      await expect(hotfix(harness, run, name)).rejects.toMatchObject({ code: 'NOT_AN_APPROVER' });
  });

  test('counts for nothing once its approver has lost access [SEC-344]', async () => {
    const { harness, run } = await waiting();
    await hotfix(harness, run);
    harness.code.people.set('robin', 'none');
    expect((await answer(harness, run)).phase).toBe('awaiting');
    expect(harness.provider.writes).toEqual([]);
  });

  test('is no approval, and does not override a rule that denies [SEC-345]', async () => {
    const { harness, run } = await waiting();
    await hotfix(harness, run);
    expect((await harness.run(run.id)).phase).toBe('awaiting');
    const rules = '[{ name: nothing new, match: { action: create }, then: deny }]';
    putPolicy(harness, `{ version: 1, environments: { production: { rules: ${rules} } } }`);
    expect((await answer(harness, run, 'approve', robin)).progress.problem?.code).toBe('RULE_DENIED');
    expect(harness.provider.writes).toEqual([]);
  });

  test('does not cover the next commit, nor one that was pushed after the comment [SEC-346]', async () => {
    const harness = createHarness();
    enableSlackApprovals(harness, monday);
    const lines = [{ ...plan[0], environment: 'production' }];
    await hotfix(harness, await harness.release(7, 'one', lines));
    const body = '/lockkeeper hotfix outage';
    harness.code.written.set(1, { login: 'robin', body, at: '2026-01-01T00:00:00Z' });
    harness.clock.advance(60_000);
    const next = await harness.release(7, 'two', lines);
    const comment = { pullRequest: 7, id: 1, hotfix: {} };
    const sender = { login: 'robin', type: 'User' } as const;
    await harness.happens({ format: 13, event: 'issue_comment', action: 'created', repository, sender, comment });
    await harness.quiet();
    expect((await answer(harness, next)).phase).toBe('awaiting');
    expect(harness.provider.writes).toEqual([]);
  });

  test('is recorded and posted once, if its command is repeated or a response is lost', async () => {
    const { harness, run } = await waiting();
    await answer(harness, run);
    harness.fates.plan(0, 'lost', (call) => call === 'table.write');
    await hotfix(harness, run);
    await hotfix(harness, run);
    await wake(harness, run);
    await harness.quiet();
    expect((await harness.report(run.id)).hotfixes).toMatchObject([{ by: 'robin', skipped: ['window'] }]);
    expect(JSON.stringify(harness.slack.state).match(/\*Hotfix in production/g)).toHaveLength(1);
  });

  test('is left out of the receipt if the window opened before the approval', async () => {
    const { harness, run } = await waiting({ expires: '7d' });
    await hotfix(harness, run);
    await at(harness, opening, run);
    expect((await answer(harness, run)).outcome).toBe('complete');
    expect((await harness.report(run.id)).hotfixes).toBeUndefined();
  });
});
