import { describe, expect, test } from 'vitest';
import {
  commitOf,
  createHarness,
  type Harness,
  planOf,
  repository,
  scopeOf,
} from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { watchOwners } from '../../../test/support/invariants/owners.ts';
import { things } from '../../../test/support/ports/example-op.ts';
import { step } from '../../adapters/manual/step.ts';
import { createRegistry } from '../../adapters/registry.ts';
import type { Op } from '../../model/op/op.ts';
import { grantLease } from '../../store/lease/lease.ts';
import { ensureHead, readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { verifyChain } from '../../store/receipts/verify-chain.ts';
import { ledgerKey, scopePath } from '../../table/keys.ts';

const lines = [
  { id: 'a', things: { x: '1', y: '1' } },
  { id: 'b', things: { z: { from: 'a.id' } } },
];
const old = scopeOf('branch-feat-7');
const path = (scope: string) => scopePath({ repository: repository.id, plan: 'main', environment: 'preview', scope });

/** Applies these lines to branch `feat-7` from the CLI. */
async function withBranch(changes: readonly object[] = lines, branch = 'feat-7'): Promise<Harness> {
  const harness = createHarness();
  harness.code.tips.set(branch, commitOf('zero'));
  harness.code.commit(commitOf('zero'), 'release.plan.yaml', planOf(changes));
  await harness.command({ commit: 'zero', branch, scope: `branch-${branch}` });
  await harness.quiet();
  return harness;
}

const held = async (harness: Harness, scope: string) =>
  (await readLedger(harness.memory.table, scope))
    .flatMap((line) =>
      line.entries.filter(({ use }) => !use).map(({ key, createdBy }) => `${line.line} ${key.slice(6)} ${createdBy}`),
    )
    .sort();
const there = (harness: Harness) => harness.provider.names().map((name) => name[0]);
const deletes = (harness: Harness) =>
  harness.provider.writes.filter(({ method }) => method === 'DELETE').map(({ name }) => name);

describe('a pull request whose head branch had a scope of its own', () => {
  test('takes over its resources without provider writes and destroys each once (I8)', async () => {
    const harness = await withBranch();
    const writes = harness.provider.writes.length;
    expect((await harness.release(7, 'one', lines)).outcome).toBe('complete');
    expect(harness.provider.writes).toHaveLength(writes);
    expect([await held(harness, old), await held(harness, scopeOf(7))]).toEqual([
      [],
      ['a x lockkeeper', 'a y lockkeeper', 'b z lockkeeper'],
    ]);
    expect(consistencyViolations(harness)).toEqual([]);
    await harness.close(7, 'one');
    expect([there(harness), deletes(harness).sort()]).toEqual([[], ['x', 'y', 'z']]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('can update them and still detects drift', async () => {
    const harness = await withBranch();
    expect((await harness.release(7, 'one', [{ id: 'a', things: { x: '2', y: '1' } }])).outcome).toBe('complete');
    expect(harness.provider.find('x')?.value).toBe('2');
    harness.provider.edit('x', 'by hand');
    const run = await harness.release(7, 'two', [{ id: 'a', things: { x: '3', y: '1' } }]);
    expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('DRIFT_CHANGED');
  });

  test('keeps adopted resources adopted and orphans undeclared ones', async () => {
    const harness = createHarness();
    harness.provider.edit('x', '1');
    harness.code.commit(commitOf('zero'), 'release.plan.yaml', planOf(lines));
    await harness.command({ commit: 'zero', branch: 'feat-7', scope: 'branch-feat-7' });
    await harness.quiet();
    const run = await harness.release(7, 'one', lines.slice(0, 1));
    expect(await held(harness, scopeOf(7))).toEqual(['a x adopted', 'a y lockkeeper', 'b z lockkeeper']);
    expect((await harness.report(run.id)).drift.map(({ kind, line }) => `${kind} ${line}`)).toEqual(['orphan b']);
    await harness.close(7, 'one');
    expect(there(harness)).toEqual(['x']);
  });

  test('records the successor in the head and an unbroken receipt chain (I6)', async () => {
    const harness = await withBranch();
    const run = await harness.release(7, 'one', lines);
    expect(await readHead(harness.memory.table, old)).toMatchObject({
      supersededBy: { scope: 'pr-7', run: run.id, hasReceipt: true },
    });
    const chain = await verifyChain(harness.bucket.objects, path('branch-feat-7'));
    expect(chain).toMatchObject({
      links: 2,
      latest: { supersededBy: 'pr-7', status: 'superseded', scope: 'branch-feat-7', managed: 0, ledger: [{}, {}] },
    });
    expect(chain).not.toHaveProperty('broken');
  });

  test('defers the transfer to the next run if the branch scope is busy (P4)', async () => {
    const harness = await withBranch();
    await grantLease(harness.world(), old, 'an active run on the branch');
    expect((await harness.release(7, 'one', lines)).outcome).toBe('complete');
    expect([await held(harness, old), await held(harness, scopeOf(7))]).toEqual([
      ['a x lockkeeper', 'a y lockkeeper', 'b z lockkeeper'],
      [],
    ]);
    harness.clock.advance(60_000);
    await harness.release(7, 'two', lines);
    expect([await held(harness, old), (await held(harness, scopeOf(7))).length]).toEqual([[], 3]);
  });

  test('cannot change or destroy the resources of a busy branch scope (I5)', async () => {
    const harness = await withBranch();
    await grantLease(harness.world({ leaseTtl: 3_600_000 }), old, 'an active run on the branch');
    const run = await harness.release(7, 'one', [{ id: 'a', things: { x: '2' } }]);
    expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('OWNED_BY_OTHER_SCOPE');
    await harness.close(7, 'one');
    expect(there(harness)).toEqual(['x', 'y', 'z']);
  });

  test('takes over again what a later run of the branch made', async () => {
    const harness = await withBranch();
    await harness.release(7, 'one', lines);
    harness.code.commit(commitOf('later'), 'release.plan.yaml', planOf([...lines, { id: 'c', things: { w: '1' } }]));
    await harness.command({ commit: 'later', branch: 'feat-7', scope: 'branch-feat-7' });
    await harness.quiet();
    expect(await held(harness, old)).toEqual(['c w lockkeeper']);
    await harness.release(7, 'two', lines);
    expect([await held(harness, old), (await held(harness, scopeOf(7))).length]).toEqual([[], 4]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('ends the waiting run of the branch (P4, I11)', async () => {
    const harness = createHarness('installation', { registry: createRegistry([things as Op, step as Op]) });
    const waiting = [
      ...lines,
      { id: 'invite', adapter: 'manual', op: 'step', title: 'Invite the bot', instructions: 'Press Invite.' },
    ];
    harness.code.tips.set('feat-7', commitOf('zero'));
    harness.code.commit(commitOf('zero'), 'release.plan.yaml', planOf(waiting));
    const branch = await harness.command({ commit: 'zero', branch: 'feat-7', scope: 'branch-feat-7' });
    await harness.quiet();
    expect((await harness.run(branch)).phase).toBe('waiting');
    const run = await harness.release(7, 'one', waiting);
    expect(await harness.run(branch)).toMatchObject({
      phase: 'done',
      outcome: 'superseded',
      progress: { problem: { message: `Superseded by run ${run.id}.` } },
    });
    expect((await readHead(harness.memory.table, old))?.openRuns).toEqual([]);
    expect((await harness.run(run.id)).phase).toBe('waiting');
  });

  test('is planned as the owner, without transferring anything (I4)', async () => {
    const harness = await withBranch();
    harness.pull(7, 'one', [{ id: 'a', things: { x: '2', y: '1', w: '1' } }]);
    const before = harness.memory
      .items()
      .filter((item) => item.pk.startsWith('SCOPE#') || item.pk.startsWith('CLAIM#'));
    const id = await harness.command({
      commit: 'one',
      intent: 'plan',
      pullRequest: 7,
      branch: 'feat-7',
      scope: 'pr-7',
    });
    await harness.quiet();
    const [line] = (await harness.report(id)).lines;
    expect(line?.changes.map(({ key, kind }) => `${kind} ${key}`).sort()).toEqual([
      'create thing:w',
      'unchanged thing:y',
      'update thing:x',
    ]);
    expect(
      harness.memory.items().filter((item) => item.pk.startsWith('SCOPE#') || item.pk.startsWith('CLAIM#')),
    ).toEqual(before);
  });

  test('transfers before planning if approval is required (P7)', async () => {
    const harness = await withBranch();
    harness.code.tips.set('main', commitOf('policy'));
    harness.code.commit(
      commitOf('policy'),
      'lockkeeper.yaml',
      'version: 1\nenvironments: { preview: { protected: true } }\n',
    );
    const run = await harness.release(7, 'one', [{ id: 'a', things: { x: '2', y: '1' } }]);
    expect(run).toMatchObject({ phase: 'awaiting' });
    expect([await held(harness, old), (await held(harness, scopeOf(7))).length]).toEqual([[], 3]);
    expect(harness.provider.find('x')?.value).toBe('1');
  });
});

describe('an ownership transfer (P4)', () => {
  test('leaves every resource exactly one owner at each of its writes [MUT-17]', async () => {
    const harness = await withBranch();
    watchOwners(harness, ['x', 'y', 'z']);
    expect((await harness.release(7, 'one', lines)).outcome).toBe('complete');
    expect(await held(harness, old)).toEqual([]);
  });

  test('starts no step that could end after one of the two leases [MUT-18]', async () => {
    const harness = await withBranch();
    const { write } = harness.memory.table;
    const late: string[] = [];
    let copied = false;
    harness.memory.table.write = async (key, change, when) => {
      const lease = (scope: string) =>
        harness.memory.items().find((item) => item.pk === `SCOPE#${scope}` && item.sk === 'LEASE');
      const alive = [old, scopeOf(7)].every(
        (scope) => (lease(scope)?.['expiresAt'] as number) > harness.clock.now() && lease(scope)?.['released'] !== true,
      );
      if (key.pk.startsWith('CLAIM#') && !alive) late.push(key.pk);
      const answer = await write.call(harness.memory.table, key, change, when);
      if (
        !copied &&
        key.pk === `SCOPE#${scopeOf(7)}` &&
        key.sk === 'LEDGER#a' &&
        (change as { set?: { entries?: unknown[] } }).set?.entries?.length
      ) {
        copied = true;
        harness.clock.advance(20_000);
      }
      return answer;
    };
    expect((await harness.release(7, 'one', lines)).outcome).toBe('complete');
    expect([copied, late, await held(harness, old)]).toEqual([true, [], []]);
  });

  test('that crashes between copy and claim leaves a copy that a destroy only drops [MUT-19]', async () => {
    const harness = await withBranch();
    const item = harness.memory.items().find(({ pk, sk }) => pk === `SCOPE#${old}` && sk === 'LEDGER#a');
    const at = { repository: repository.id, plan: 'main', environment: 'preview', scope: 'pr-7' };
    await ensureHead(harness.world(), at, { fence: 0, deadline: 0 });
    await harness.memory.table.write(
      { pk: `SCOPE#${scopeOf(7)}`, sk: 'LEDGER#a' },
      { put: { ...item, fence: 0 } },
      { is: 'always' },
    );
    const id = await harness.command({
      commit: 'one',
      intent: 'destroy',
      scope: 'pr-7',
      branch: 'feat-7',
      pullRequest: 7,
    });
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
    expect([there(harness), (await held(harness, old)).length, await held(harness, scopeOf(7))]).toEqual([
      ['x', 'y', 'z'],
      3,
      [],
    ]);
  });
});

describe('nothing is inherited', () => {
  test('by a pull request from a fork, though its branch has the name of one that is here', async () => {
    const harness = await withBranch();
    harness.pull(7, 'one', lines);
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, head: { ...pull.head, fork: true } });
    const id = await harness.command({
      commit: 'one',
      intent: 'apply',
      pullRequest: 7,
      branch: 'feat-7',
      scope: 'pr-7',
    });
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
    expect([(await held(harness, old)).length, await held(harness, scopeOf(7))]).toEqual([3, []]);
  });

  test.each(['main', 'trunk'])('by one whose head is the default branch %s', async (branch) => {
    const harness = await withBranch(lines, branch);
    harness.code.repository = { defaultBranch: branch };
    harness.pull(7, 'one', lines);
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, head: { ...pull.head, branch } });
    await harness.event('opened', 7, 'one');
    await harness.quiet();
    expect([(await held(harness, scopeOf(`branch-${branch}`))).length, await held(harness, scopeOf(7))]).toEqual([
      3,
      [],
    ]);
  });

  test('when GitHub reports a different head branch than the run', async () => {
    const harness = await withBranch();
    harness.pull(7, 'one', lines);
    const id = await harness.command({
      commit: 'one',
      intent: 'apply',
      pullRequest: 7,
      branch: 'feat-7',
      scope: 'pr-7',
    });
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, head: { ...pull.head, branch: 'another' } });
    await harness.quiet();
    expect([(await harness.run(id)).outcome, (await held(harness, old)).length]).toEqual(['complete', 3]);
  });
});

test.each([0, 1])('a pull request does not take over a branch whose line has only %i of its entries', async (left) => {
  const harness = await withBranch();
  const key = ledgerKey(old, 'a');
  const entries = ((await harness.memory.table.get(key))?.['entries'] as object[] | undefined)?.slice(0, left) ?? [];
  await harness.memory.table.write(key, { set: { entries } }, { is: 'always' });
  expect((await harness.report((await harness.release(7, 'one', lines)).id)).problem).toMatchObject({
    code: 'LEDGER_LOST',
    next: [{ verb: 'recover', scope: { branch: 'feat-7' } }],
  });
  const options = { busy: 'fail', confirmed: true } as const;
  await harness.command({ intent: 'recover', commit: 'zero', branch: 'feat-7', scope: 'branch-feat-7', options });
  await harness.quiet();
  expect((await harness.release(7, 'two', lines)).outcome).toBe('complete');
  await harness.close(7, 'two');
  expect(there(harness)).toEqual([]);
});
