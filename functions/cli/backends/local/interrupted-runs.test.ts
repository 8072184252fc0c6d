import { beforeEach, expect, it } from 'vitest';
import { anyReader } from '../../../../shared/advice/reader.ts';
import { say } from '../../../../shared/advice/sentences.ts';
import { grantLease } from '../../../../shared/store/lease/lease.ts';
import { createRun } from '../../../../shared/store/runs/create-run.ts';
import { readRun, saveRun } from '../../../../shared/store/runs/run-store.ts';
import { countingIds } from '../../../../test/support/ports/counting-ids.ts';
import { manualClock } from '../../../../test/support/ports/manual-clock.ts';
import { memoryObjects } from '../../../../test/support/ports/memory-objects.ts';
import { memoryQueues } from '../../../../test/support/ports/memory-queues.ts';
import { memoryTable } from '../../../../test/support/ports/memory-table.ts';
import type { Store } from '../../../queries/reader.ts';
import type { Note } from '../../model/context.ts';
import type { RecoverableSession } from '../../model/session.ts';
import { listActiveRuns } from '../../runs/poll-run.ts';
import { chooseBusyPolicy, resumeInterruptedRuns } from './interrupted-runs.ts';

const clock = manualClock();
const scope = 'r#main#preview#pr-1';
const timing = { leaseTtl: 300_000, skew: 0, functionTimeout: 30_000, storeTimeout: 5_000, httpTimeout: 20_000 };
const quiet = { info: () => undefined, warn: () => undefined, error: () => undefined };

let store: Store;
let queues: ReturnType<typeof memoryQueues>;
let notes: string[];
beforeEach(() => {
  queues = memoryQueues(clock);
  notes = [];
  store = {
    mode: 'folder',
    table: memoryTable().table,
    objects: memoryObjects().objects,
    queues: queues.queues,
    ids: countingIds(),
    clock,
    timing,
    log: quiet,
  };
});

/** A session that starts now. */
function session(holds: boolean): RecoverableSession {
  clock.advance(1_000);
  const current = { holds, store, since: clock.now() };
  return { current: () => current };
}

function start(): Promise<string> {
  const repository = { id: 'r', owner: 'o', name: 'n', defaultBranch: 'main' };
  const plan = { name: 'main', path: 'release.plan.yaml' };
  return createRun(store, store.ids.fresh(), {
    purpose: { name: 'apply' },
    repository,
    plan,
    environment: 'preview',
    scope: 'pr-1',
    commit: 'c',
    branch: 'b',
    options: { busy: 'fail' },
  });
}

async function end(id: string): Promise<void> {
  const run = await readRun(store.table, id);
  if (run) await saveRun(store, run, { phase: 'done', status: 'complete', outcome: 'complete' }, ['since']);
}

const note: Note = (...advice) => void notes.push(say(anyReader, ...advice));
const polling = { progress: { show: () => undefined, clear: () => undefined }, signal: new AbortController().signal };

it('lists a run as active until it pauses or finishes', async () => {
  const id = await start();
  expect((await listActiveRuns(store)).map((run) => run.id)).toEqual([id]);
  await end(id);
  expect(await listActiveRuns(store)).toEqual([]);
});

it('announces, wakes and waits for an interrupted run', async () => {
  const id = await start();
  const sessions = session(true);
  const before = queues.sent.length;
  const finishing = resumeInterruptedRuns(sessions, polling, note);
  await expect.poll(() => queues.sent.length).toBeGreaterThan(before);
  await end(id);
  await finishing;
  expect(notes).toEqual([
    `Resuming interrupted run ${id.slice(0, 12)} (apply of preview, pr-1) first. If it was killed, its jobs restart within 35 s.`,
  ]);
});

it('resumes nothing while attached to another process', async () => {
  await start();
  await resumeInterruptedRuns(session(false), polling, note);
  expect(notes).toEqual([]);
});

it('does not wait for a free lease', async () => {
  expect(await chooseBusyPolicy(session(true), scope, note)).toBe('fail');
});

it('waits for a lease older than the session, and wakes its holder', async () => {
  const id = await start();
  await grantLease(store, scope, id);
  await end(id);
  const before = queues.sent.length;
  expect(await chooseBusyPolicy(session(true), scope, note)).toBe('wait');
  expect(notes.join()).toContain('ended without releasing its lease');
  expect(queues.sent.slice(before)).toMatchObject([{ queue: 'control', message: { run: id } }]);
});

it('does not wait for a lease that a live command holds', async () => {
  const sessions = session(true);
  clock.advance(1);
  await grantLease(store, scope, await start());
  expect(await chooseBusyPolicy(sessions, scope, note)).toBe('fail');
  expect(await chooseBusyPolicy(session(false), scope, note)).toBe('fail');
});

it('does not wait for an expired lease', async () => {
  await grantLease(store, scope, await start());
  clock.advance(timing.leaseTtl + 1);
  expect(await chooseBusyPolicy(session(true), scope, note)).toBe('fail');
});

it('reports an interrupted run that then fails', async () => {
  const id = await start();
  const fail = async () => {
    const run = await readRun(store.table, id);
    if (run) await saveRun(store, run, { phase: 'done', status: 'failed', outcome: 'failed' }, ['since']);
  };
  await resumeInterruptedRuns(
    session(true),
    { ...polling, everyMs: 1, progress: { ...polling.progress, show: () => void fail() } },
    note,
  );
  expect(notes[1]).toMatch(new RegExp(`^The interrupted run failed.*lockkeeper run receipt ${id.slice(0, 12)}`));
});
