import { describe, expect, test } from 'vitest';
import { wake, writeDecision } from '../../../test/support/harness/approvals.ts';
import { commandLine } from '../../../test/support/harness/commands.ts';
import { commitOf, maintainer, planOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import {
  type Chain,
  chainPolicy,
  commitToChain,
  createChain,
  decide,
  linesOf,
  smoke,
} from '../../../test/support/harness/promotion.ts';
import { startHotfixRun } from '../../lifecycle/control/hotfix-run.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import type { Run } from '../../model/run/run.ts';
import { policyFrom } from '../../policy/read/read.ts';
import { always } from '../../ports/table.ts';
import { readStatus } from '../../reporting/status/read-status.ts';
import { runKey } from '../../table/keys.ts';

/** A chain in which commit `one` has just been applied to staging. */
async function soaking(policy?: object): Promise<Chain> {
  const chain = createChain(policy);
  await chain.merge('one');
  return chain;
}

async function soaked(policy?: object): Promise<Chain> {
  const chain = await soaking(policy);
  await chain.pass(31);
  return chain;
}

async function hotfix(chain: Chain, environment: string): Promise<void> {
  const held = chain.runs(environment).at(-1) as Run;
  const record = { person: maintainer, reason: 'outage', skips: ['order'], at: '', start: `fix ${held.id}` } as const;
  await startHotfixRun(chain.harness.world(), held, record);
  await chain.settle();
}

/** What `status` says of the last commit that is on its way. */
async function waitOf(chain: Chain, environment: string) {
  const policy = policyFrom(JSON.stringify({ version: 1, ...chain.policy }));
  const all = await readStatus(chain.harness.world(), repository.id, policy);
  const last = all.find((one) => one.environment === environment)?.next.at(-1);
  return last && { commit: last.commit, for: last.waits[0]?.reason };
}

describe('evidence', () => {
  test('production waits for the whole soak, and no function runs meanwhile [SEC-335] [MUT-335]', async () => {
    const chain = await soaking();
    const sent = chain.harness.queues.sent.length;
    await chain.pass(29);
    // The only message is the delayed one that ends the soak.
    expect(chain.harness.queues.sent.length - sent).toBeLessThanOrEqual(1);
    expect(chain.harness.queues.waiting()).toHaveLength(chain.harness.queues.sent.length - sent);
    expect(await waitOf(chain, 'production')).toMatchObject({ for: 'soak', commit: commitOf('one') });
    expect((await chain.apply('production', 'one')).progress.problem?.code).toBe('PROMOTION_PENDING');
    await chain.pass(2);
    const run = await decide(chain);
    const [applied, verified] = chain.runs('staging');
    expect((await chain.harness.report(run.id)).promotion?.from).toMatchObject({
      run: applied?.id,
      receipt: applied?.progress.report,
      checks: [{ receipt: applied?.progress.report }, { receipt: verified?.progress.report }],
    });
    expect([chain.commitIn('production'), await waitOf(chain, 'production')]).toEqual(['one', undefined]);
  });

  test('one commit’s soak is no evidence for another with the same plan file [MUT-336]', async () => {
    const chain = await soaked();
    commitToChain(chain.harness, 'two', chain.policy, planOf([smoke, ...linesOf('one')]));
    expect((await chain.apply('production', 'two')).progress.problem?.code).toBe('PROMOTION_PENDING');
  });

  test('an uncommitted plan file needs a soak of its own, even at the commit that production has', async () => {
    const chain = await soaked();
    await decide(chain);
    await chain.harness.bucket.objects.put('plans/edited', planOf(linesOf('edited')), { ifAbsent: true });
    const plan = { name: 'main', path: 'release.plan.yaml', object: 'plans/edited' };
    const id = await chain.harness.command({ commit: 'one', environment: 'production', scope: 'main', plan });
    await chain.settle();
    expect((await chain.harness.run(id)).progress.problem?.message).toContain('with a different plan file');
  });

  test('a partial apply starts no soak [MUT-337]', async () => {
    const chain = createChain(chainPolicy({ after: { environment: 'staging' } }));
    commitToChain(chain.harness, 'one', chain.policy, planOf(linesOf('one')));
    expect((await chain.apply('staging', 'one', { selection: { only: ['staging'] } })).outcome).toBe('complete');
    expect((await chain.apply('production', 'one')).outcome).toBe('failed');
  });

  test.each([{}, { on_failure: 'continue' }] as const)('a failed apply starts no soak: %o', async (more) => {
    const chain = createChain(chainPolicy({ after: { environment: 'staging' } }));
    chain.commands.next = ['apply-failed'];
    await chain.merge('one', [smoke, ...linesOf('one')], more);
    await chain.pass(60);
    expect([chain.runs('staging')[0]?.outcome, chain.awaiting()]).toEqual(['failed', undefined]);
  });

  test('without `soak` and `verify`, production follows the apply at once, unless it failed [MUT-338]', async () => {
    const chain = createChain(chainPolicy({ after: { environment: 'staging' } }));
    chain.commands.next = ['apply-failed'];
    await chain.merge('bad');
    expect(chain.awaiting()).toBeUndefined();
    await chain.merge('one');
    expect(chain.runs('production').filter(({ phase }) => phase === 'awaiting')).toHaveLength(1);
    await decide(chain);
    expect([chain.commitIn('production'), chain.awaiting()]).toEqual(['one', undefined]);
  });

  test('the approval check applies the policy as it is then [SEC-336] [MUT-339]', async () => {
    const chain = await soaked();
    const longer = chainPolicy({ after: { environment: 'staging', soak: '2h', verify: ['smoke'] } });
    commitToChain(chain.harness, 'two', longer, planOf([smoke, ...linesOf('two')]));
    expect((await decide(chain)).progress.problem?.message).toContain('a shorter soak');
    expect(chain.commitIn('production')).toBeUndefined();
  });

  test('a line of another environment cannot write to production [SEC-337]', async () => {
    const chain = createChain();
    commitToChain(chain.harness, 'one', chain.policy, planOf([]));
    const run = await chain.harness.release(7, 'pull', [{ id: 'sly', things: { x: '1' }, environment: 'production' }]);
    expect(run.progress.problem).toMatchObject({
      code: 'PROMOTION_PENDING',
      hint: expect.stringContaining('environments: [production]'),
    });
    expect([run.outcome, chain.harness.provider.names()]).toEqual(['failed', []]);
  });

  test('production can apply the commit that it has again, but no other [MUT-340]', async () => {
    const chain = await soaking({ events: { push: ['production'] } });
    await decide(chain);
    commitToChain(chain.harness, 'two', chainPolicy(), planOf([smoke, ...linesOf('two')]));
    expect((await chain.apply('production', 'one')).outcome).toBe('complete');
    expect((await chain.apply('production', 'two')).outcome).toBe('failed');
  });
});

describe('health', () => {
  test('a failed check at the end of the soak stops the commit [SEC-338] [MUT-341]', async () => {
    const chain = await soaking();
    await chain.pass(10);
    await chain.merge('two');
    chain.commands.next = ['apply-failed'];
    await chain.pass(22);
    expect([chain.awaiting(), chain.commitIn('staging')]).toEqual([undefined, 'two']);
  });

  test('a verification is not retried once staging has another commit [MUT-3351]', async () => {
    const chain = await soaking();
    chain.commands.next = ['apply-failed'];
    await chain.pass(31);
    const failed = chain.runs('staging').at(-1) as Run;
    await chain.merge('two');
    const id = await retryRun(chain.harness.world(), failed);
    await chain.settle();
    expect([(await chain.harness.run(id)).outcome, chain.commands.ran().length]).toEqual(['superseded', 3]);
  });

  test('a damaged verification stops its commit, and the next commit is promoted', async () => {
    const chain = await soaking();
    const { harness } = chain;
    harness.clock.advance(31 * 60_000);
    await harness.sweepOnce();
    while (chain.runs('staging').length < 2) await harness.deliver(harness.queues.take() as never);
    const verifier = chain.runs('staging').at(-1) as Run;
    await harness.memory.table.write(runKey(verifier.id), { set: { repository: null } }, always);
    await chain.pass(30);
    expect(await waitOf(chain, 'production')).toMatchObject({ for: 'unhealthy' });
    await chain.merge('two');
    await chain.pass(31);
    expect(chain.awaiting()?.commit).toBe(commitOf('two'));
  });

  test('a partial apply of another commit voids the soak [MUT-3352]', async () => {
    const chain = await soaking();
    commitToChain(chain.harness, 'two', chain.policy, planOf([smoke, ...linesOf('two')]));
    await chain.apply('staging', 'two', { selection: { only: ['staging'] } });
    expect(await waitOf(chain, 'production')).toMatchObject({ for: 'unhealthy' });
    await chain.pass(60);
    expect(chain.awaiting()).toBeUndefined();
  });

  test('a write without a receipt, as after a crash, voids the soak [MUT-3353]', async () => {
    const chain = await soaking(chainPolicy({ after: { environment: 'staging', soak: '30m' } }));
    const [line] = chain.harness.memory.items((item) => item.sk === 'LEDGER#staging');
    await chain.harness.memory.table.write(
      { pk: line?.pk ?? '', sk: 'LEDGER#staging' },
      { set: { version: 'other' } },
      always,
    );
    await chain.pass(31);
    expect([chain.awaiting(), (await waitOf(chain, 'production'))?.for]).toEqual([undefined, 'unhealthy']);
  });

  test('repairing staging restarts the soak, with a new first check', async () => {
    const chain = await soaking();
    await chain.pass(20);
    chain.harness.provider.remove('staging');
    await chain.apply('staging', 'one');
    await chain.pass(25);
    expect([chain.awaiting(), chain.commands.ran().length]).toEqual([undefined, 2]);
    await chain.pass(7);
    expect([chain.awaiting()?.commit, chain.commands.ran().length]).toEqual([commitOf('one'), 3]);
  });

  test('a check runs after every other line, and waits while one does', async () => {
    const chain = createChain();
    const late = { id: 'late', things: { late: { from: 'staging.url' } }, environments: ['staging'] };
    await chain.merge('one', [smoke, ...linesOf('one'), late]);
    expect([chain.runs('staging')[0]?.phase, chain.commands.ran()]).toEqual(['waiting', []]);
    await chain.merge('two');
    await chain.harness.deployed('one', 'success');
    await chain.settle();
    expect([chain.runs('staging')[0]?.outcome, chain.commands.ran()]).toEqual(['complete', ['./smoke']]);
    expect(chain.commitIn('staging')).toBe('one');
  });

  test('a protected check needs approval, and its repetition writes nothing else [SEC-339] [MUT-3354]', async () => {
    const chain = createChain(chainPolicy({}, { protected: true }));
    const check = commandLine('smoke', { repeatable: true, environments: ['staging'], depends_on: ['staging'] });
    await chain.merge('one', [check, ...linesOf('one')]);
    await decide(chain, 'approve', chain.awaiting('staging'));
    await chain.merge('same plan', [check, ...linesOf('one')]);
    chain.harness.provider.remove('staging');
    await chain.pass(31);
    expect([chain.commitIn('staging'), chain.commands.ran().length]).toEqual([undefined, 2]);
    expect((await chain.harness.statuses(chain.awaiting('staging')?.id ?? ''))['smoke']).toBe('run');
  });
});

describe('turns', () => {
  test('staging holds its candidate, then takes the newest commit [MUT-3355]', async () => {
    const chain = await soaking();
    await chain.merge('two');
    await chain.merge('three');
    expect(await waitOf(chain, 'staging')).toMatchObject({ commit: commitOf('three'), for: 'soak' });
    expect(chain.commitIn('staging')).toBe('one');
    await chain.pass(31);
    expect([chain.commitIn('staging'), chain.awaiting()?.commit]).toEqual(['three', commitOf('one')]);
    expect(chain.awaiting()?.request.triggeredBy).toBe('mona');
  });

  test('a request stays open for an hour, and is then replaced by the newest soaked commit [MUT-3356]', async () => {
    const chain = await soaked();
    await chain.merge('two');
    await chain.pass(31);
    expect(chain.awaiting()?.commit).toBe(commitOf('one'));
    expect(await waitOf(chain, 'production')).toMatchObject({ commit: commitOf('two'), for: 'upstream' });
    await chain.pass(45);
    expect(chain.runs('production').flatMap((run) => (run.phase === 'awaiting' ? run.commit : []))).toEqual([
      commitOf('two'),
    ]);
  });

  test('a request with an approval is not replaced, and a rejection lets the next commit in', async () => {
    const chain = await soaked(chainPolicy({ required: 2 }));
    const first = await decide(chain);
    await chain.merge('two');
    await chain.pass(180);
    expect(chain.awaiting()?.id).toBe(first.id);
    chain.harness.code.people.set('robin', 'maintain');
    await writeDecision(chain.harness, first, 'reject', { name: 'robin', through: 'github' });
    await wake(chain.harness, first);
    await chain.settle();
    expect(chain.awaiting()?.commit).toBe(commitOf('two'));
  });

  test('retrying an older soaked commit is superseded by the newest [MUT-3357]', async () => {
    const chain = await soaked();
    const rejected = await decide(chain, 'reject');
    await chain.merge('two');
    await chain.pass(31);
    await decide(chain, 'reject');
    const id = await retryRun(chain.harness.world(), rejected);
    await chain.settle();
    expect((await chain.harness.run(id)).outcome).toBe('superseded');
  });

  test('a force push withdraws a soaked commit and ends the hold [SEC-340] [MUT-3358]', async () => {
    const chain = await soaked();
    const pending = chain.awaiting();
    await chain.merge('two');
    chain.harness.code.history.length = 0;
    await chain.merge('rewritten');
    expect(chain.commitIn('staging')).toBe('rewritten');
    expect((await decide(chain, 'approve', pending)).outcome).toBe('superseded');
    await chain.pass(31);
    await decide(chain);
    expect(chain.commitIn('production')).toBe('rewritten');
  });

  test('an older soaked commit never overwrites a hotfix [SEC-341] [MUT-3359]', async () => {
    const chain = await soaking();
    await chain.merge('fix');
    await hotfix(chain, 'production');
    await chain.merge('three');
    await decide(chain);
    await chain.pass(31);
    expect([chain.commitIn('production'), chain.awaiting()]).toEqual(['fix', undefined]);
    expect(chain.runs('production').at(-1)?.outcome).toBe('stale');
  });

  test('an older soaked commit does not replace a hotfix that awaits approval', async () => {
    const chain = await soaking();
    await chain.merge('fix');
    await hotfix(chain, 'production');
    const pending = chain.awaiting();
    await chain.pass(120);
    expect((await decide(chain, 'approve', pending)).outcome).toBe('complete');
    expect([chain.commitIn('production'), chain.awaiting()]).toEqual(['fix', undefined]);
  });

  test('a hotfix to staging replaces its candidate', async () => {
    const chain = await soaking();
    await chain.merge('fix');
    await hotfix(chain, 'staging');
    await chain.pass(32);
    expect(chain.awaiting()?.commit).toBe(commitOf('fix'));
  });

  test('a policy that loses `after` frees both environments', async () => {
    const chain = await soaked();
    const pending = chain.awaiting();
    await chain.merge('two');
    chain.policy = chainPolicy({ after: undefined });
    await chain.merge('three');
    expect([chain.commitIn('staging'), chain.awaiting()?.commit]).toEqual(['three', commitOf('three')]);
    expect((await chain.harness.run(pending?.id ?? '')).outcome).toBe('superseded');
    await chain.pass(45);
    expect(chain.harness.memory.items((item) => item['item'] === 'stage' && 'since' in item)).toEqual([]);
  });
});

describe('chains', () => {
  test('a commit passes three environments in order, the unprotected one without approval', async () => {
    const names = ['dev', 'staging', 'production'];
    const middle = { after: { environment: 'dev', soak: '10m' } };
    const chain = createChain({ ...chainPolicy({}, middle), events: { push: names } });
    Object.assign((chain.policy as { environments: object }).environments, { dev: {} });
    const seen = () => names.map(chain.commitIn);
    await chain.merge('one', [smoke, ...linesOf('one', names)]);
    expect(seen()).toEqual(['one', undefined, undefined]);
    await chain.pass(11);
    await chain.merge('two', [smoke, ...linesOf('two', names)]);
    await chain.pass(11);
    expect(seen()).toEqual(['two', 'one', undefined]);
    await chain.pass(20);
    await decide(chain);
    expect(seen()).toEqual(['two', 'two', 'one']);
  });

  test('each plan soaks by itself, and a renamed plan soaks again', async () => {
    const plans = (name: string) => [
      { name: 'main', path: 'release.plan.yaml' },
      { name, path: 'dns.yaml' },
    ];
    const dns = planOf([{ id: 'dns', things: { dns: '1' }, environments: ['production'] }], {
      environments: ['staging', 'production'],
    });
    const chain = createChain({ ...chainPolicy(), plans: plans('dns') });
    for (const commit of ['one', 'two']) chain.harness.code.commit(commitOf(commit), 'dns.yaml', dns);
    await chain.merge('one');
    await chain.pass(10);
    chain.policy = { ...chainPolicy(), plans: plans('zone') };
    await chain.merge('two');
    const awaiting = () => chain.runs('production').flatMap((run) => (run.phase === 'awaiting' ? run.plan.name : []));
    await chain.pass(22);
    expect(awaiting()).toEqual(['main']);
    await chain.pass(10);
    expect(awaiting()).toEqual(['main', 'zone']);
  });
});

test('`status` warns of an open release whose commit no longer meets the policy', async () => {
  const chain = await soaked();
  const longer = chainPolicy({ after: { environment: 'staging', soak: '2h', verify: ['smoke'] } });
  const policy = policyFrom(JSON.stringify({ version: 1, ...longer }));
  const all = await readStatus(chain.harness.world(), repository.id, policy);
  expect(all.find(({ environment }) => environment === 'production')?.next[0]?.waits[0]?.text).toMatch(
    /a shorter soak.* This release is refused unless the commit passes staging again first\.$/,
  );
});

test('a `verify` line of another plan is found although a third plan’s file is missing', async () => {
  const plans = [planPath, 'missing.yaml', 'checks.yaml'].map((path, at) => ({
    name: at ? `other${at}` : 'main',
    path,
  }));
  const chain = createChain({ ...chainPolicy(), plans });
  chain.harness.code.commit(commitOf('one'), 'checks.yaml', planOf([smoke]));
  commitToChain(chain.harness, 'one', chain.policy, planOf(linesOf('one')));
  expect((await chain.apply('staging', 'one')).outcome).toBe('complete');
});
