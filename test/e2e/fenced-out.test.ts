import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { isPausedOrDone } from '../../functions/demo/harness/harness.ts';
import { reportOf } from '../../functions/demo/harness/queries.ts';
import { advanceUntil } from '../../functions/demo/harness/until.ts';
import type { Template } from '../../infra/template.ts';
import type { Run } from '../../shared/model/run/run.ts';
import {
  callback,
  chain,
  closeAndRun,
  db,
  deliverPull,
  deliverPush,
  env,
  isManaged,
  openAndRun,
  openPull,
  type Pull,
  planOf,
  pushAndRun,
  pushTo,
  stateOf,
  whole,
} from './harness/actions.ts';
import { type Frozen, freezable, freezeNext, restore } from './harness/freeze.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { expectChain, expectCleanState } from './harness/invariants.ts';
import { withVariables } from './harness/template.ts';

let harness: EmulatorHarness;
afterEach(() => expectCleanState(harness));
afterAll(async () => {
  restore();
  await harness?.stop();
});

describe('a worker that stalls until another run takes its lease', () => {
  const stood: Record<'create' | 'update' | 'delete', { frozen: Frozen; pull: Pull; first: Run }> = {} as never;

  /** Half the visibility time-out: the lease expires before the frozen worker's message is redelivered. */
  const brief = (template: Template): Template =>
    ['run-controller', 'line-worker', 'dead-letter'].reduce(
      (made, entry) => withVariables(made, entry, { LEASE_TTL_SECONDS: '300' }),
      template,
    );

  // Stall all three workers together, and let their leases expire and be taken over.
  beforeAll(async () => {
    harness = await openEmulatorHarness({ template: brief, handlers: freezable });
    const updated = await openAndRun(harness, 'fenced-update', chain('fenced-update'));
    const removed = await openAndRun(harness, 'fenced-delete', chain('fenced-delete'));

    const create = freezeNext((method, path) => method === 'POST' && path.endsWith('/branches'));
    const made = openPull(harness, 'fenced-create', chain('fenced-create'));
    await deliverPull(harness, made, 'opened');
    await create.reached;
    const update = freezeNext((method) => method === 'PATCH');
    const second = pushTo(
      harness,
      updated.pull,
      planOf(db('fenced-update'), env('fenced-update', 'second'), callback('fenced-update', '[env]')),
    );
    await deliverPush(harness, second, updated.pull.sha);
    await update.reached;
    const remove = freezeNext((method, path) => method === 'DELETE' && path.includes('/branches/'));
    harness.sim.control.edit('github.close', { number: removed.pull.number });
    await deliverPull(harness, removed.pull, 'closed');
    await remove.reached;

    const firstOf = (pull: Pull, kind: 'apply' | 'destroy') => harness.runOf(pull.sha, (run) => run.kind === kind);
    const firsts = [
      await firstOf(made, 'apply'),
      await firstOf(second, 'apply'),
      await firstOf(removed.pull, 'destroy'),
    ] as const;

    const takesCreate = pushTo(harness, made, chain('fenced-create'), { 'notes.md': 'next' });
    await deliverPush(harness, takesCreate, made.sha);
    const takesUpdate = pushTo(
      harness,
      second,
      planOf(db('fenced-update'), env('fenced-update', 'third'), callback('fenced-update', '[env]')),
    );
    await deliverPush(harness, takesUpdate, second.sha);
    harness.sim.control.edit('github.reopen', { number: removed.pull.number });
    const takesDelete = pushTo(harness, removed.pull, chain('fenced-delete'), { 'notes.md': 'next' });
    await deliverPull(harness, takesDelete, 'reopened');
    for (const [at, pull] of [takesCreate, takesUpdate, takesDelete].entries()) {
      const run = await harness.runOf(pull.sha, isPausedOrDone);
      expect(run).toMatchObject({ outcome: 'complete', progress: { tookOver: firsts[at]?.id } });
    }
    Object.assign(stood, {
      create: { frozen: create, pull: takesCreate, first: firsts[0] },
      update: { frozen: update, pull: takesUpdate, first: firsts[1] },
      delete: { frozen: remove, pull: takesDelete, first: firsts[2] },
    });
  });
  /** Resumes the worker and waits for its run to end on redelivery. */
  async function goOn(
    { frozen, first }: { frozen: Frozen; first: Run },
    then: () => void = () => undefined,
  ): Promise<{ status: number; run: Run }> {
    const status = await frozen.thaw();
    then();
    const run = await advanceUntil(harness.emulator, 'the end of the fenced-out run', async () =>
      (await harness.runs()).find((one) => one.id === first.id && one.phase === 'done'),
    );
    await harness.emulator.idle({ ignoreDelayed: true });
    return { status, run };
  }

  it('before a create: it records nothing, and one resource remains, in the ledger of the run that took over', async () => {
    const { pull, first } = stood.create;
    const before = await stateOf(harness, pull);

    const { status, run } = await goOn(stood.create);

    expect(status).toBe(409);
    expect(run).toMatchObject({ outcome: 'fenced-out' });
    expect((await reportOf(harness, run)).problem).toMatchObject({ code: 'LOCK_LOST' });
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject(whole('fenced-create'));
    expect(after.entries).toEqual(before.entries);
    expect(after.entries.some((entry) => entry.run === first.id)).toBe(false);
    expect((await expectChain(harness, pull)).map((receipt) => receipt.run)).not.toContain(first.id);
  });

  it('before an update: its late write is not recorded, and the next run reports drift [SEC-56]', async () => {
    const { pull } = stood.update;
    const before = await stateOf(harness, pull);

    const { status, run } = await goOn(stood.update);

    expect(status).toBe(200);
    expect(run).toMatchObject({ outcome: 'fenced-out' });
    expect((await stateOf(harness, pull)).entries).toEqual(before.entries);

    const next = await pushAndRun(
      harness,
      pull,
      planOf(db('fenced-update'), env('fenced-update', 'third'), callback('fenced-update', '[env]')),
      {
        'notes.md': 'look',
      },
    );
    expect(next.run.outcome).toBe('failed');
    expect((await stateOf(harness, next.pull)).comments[0]?.body).toContain('**DRIFT_CHANGED**');
  });

  it('before a delete: the next run finds the resource missing and recreates it', async () => {
    const { pull } = stood.delete;
    const before = await stateOf(harness, pull);
    expect(before).toMatchObject(whole('fenced-delete'));

    const { status, run } = await goOn(stood.delete);

    expect(status).toBe(200);
    expect(run).toMatchObject({ outcome: 'fenced-out', kind: 'destroy' });
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({ ...whole('fenced-delete'), branches: [] });
    expect(after.entries).toEqual(before.entries);

    const next = await pushAndRun(harness, pull, chain('fenced-delete'), { 'notes.md': 'look' });
    expect(next.run.outcome).toBe('complete');
    expect((await reportOf(harness, next.run)).drift.filter(isManaged)).toMatchObject([
      { kind: 'missing', line: 'db' },
    ]);
    expect(await stateOf(harness, next.pull)).toMatchObject(whole('fenced-delete'));
    expect((await closeAndRun(harness, next.pull)).outcome).toBe('complete');
    expect(await stateOf(harness, next.pull)).toMatchObject({
      branches: [],
      variables: [],
      redirects: [],
      entries: [],
    });
  });

  it('before a create, resuming mid-takeover: its ledger write fails and the new holder records the resource', async () => {
    const frozen = freezeNext((method, path) => method === 'POST' && path.endsWith('/branches'));
    const pull = openPull(harness, 'fenced-early', planOf(db('fenced-early')));
    await deliverPull(harness, pull, 'opened');
    await frozen.reached;
    const first = await harness.runOf(pull.sha, (run) => run.phase === 'applying');
    harness.sim.control.rule({ provider: 'neon', on: 'GET /projects/*/branches', hold: true });
    const next = pushTo(harness, pull, planOf(db('fenced-early')), { 'notes.md': 'next' });
    await deliverPush(harness, next, pull.sha);

    // The new holder has fenced the scope but not yet written, so the ledger line still has the version that the old holder read.
    await advanceUntil(harness.emulator, 'the takeover', () => harness.sim.control.held() || undefined);
    const { status, run } = await goOn({ frozen, first }, () => harness.sim.control.release());

    expect(status).toBe(201);
    expect(run).toMatchObject({ outcome: 'fenced-out' });
    const second = await harness.runOf(next.sha);
    expect(second).toMatchObject({ outcome: 'complete', progress: { tookOver: first.id } });
    expect(await stateOf(harness, next)).toMatchObject({
      branches: ['fenced-early'],
      entries: [{ createdBy: 'lockkeeper', run: second.id, fence: 2 }],
    });
    expect((await expectChain(harness, pull)).map((receipt) => receipt.run)).toEqual([second.id]);
  });
});
