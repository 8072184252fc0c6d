import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { anyReader } from '../../../../../shared/advice/reader.ts';
import { say } from '../../../../../shared/advice/sentences.ts';
import { checkScopeHistory } from '../../../../../shared/lifecycle/start/check-commit.ts';
import type { Run } from '../../../../../shared/model/run/run.ts';
import { createDatabase } from '../../../../../shared/platform/sqlite/database.ts';
import { ResponseLost, type Table } from '../../../../../shared/ports/table.ts';
import { createRedactor } from '../../../../../shared/redact/redactor.ts';
import type { Ports } from '../../../../../shared/runtime/ports.ts';
import { keysOf } from '../../../../../shared/secrets/key-ring.ts';
import type { Head } from '../../../../../shared/store/ledger/head.ts';
import { createRun } from '../../../../../shared/store/runs/create-run.ts';
import { queueStep } from '../../../../../shared/store/runs/phase.ts';
import { readRun } from '../../../../../shared/store/runs/run-store.ts';
import { manualClock } from '../../../../../test/support/ports/manual-clock.ts';
import { memoryTable } from '../../../../../test/support/ports/memory-table.ts';
import type { Context } from '../../../model/context.ts';
import { parseStateKey } from '../../state-key.ts';
import { createLocalStore, type LocalStore } from '../state/store.ts';
import { openJobPorts } from '../workers/ports.ts';
import { checkKeys } from './open.ts';
import { attendedUntil, runClaimMs } from './run-claim.ts';
import { type StartedRunner, startRunner } from './runner.ts';
import { takeOverScope } from './take-over.ts';

const progress = { show: () => undefined, clear: () => undefined };
const context: Context = {
  cwd: tmpdir(),
  environment: { LOCKKEEPER_STATE_KEY: 'k'.repeat(32), OTHER: 'visible' },
  reader: anyReader,
  reporter: { note: () => undefined, progress },
  redactor: createRedactor(),
  signal: new AbortController().signal,
  log: () => undefined,
  version: 'test',
};
const repository = { id: 'r', owner: 'acme', name: 'shop', defaultBranch: 'main' };
const place = { repository, environment: 'preview', scope: 'pr-1' };
const keysFrom = (text: string) => keysOf(parseStateKey(text.repeat(32)), randomBytes);

/** One table and clock, and runners that each have their own queues. */
function sharedState() {
  const [clock, { table }] = [manualClock(), memoryTable()];
  const storeOn = (through: Table = table): LocalStore =>
    createLocalStore(createDatabase(':memory:'), context, { table: through, clock });
  function newRunner(through?: Table): StartedRunner {
    const runner = startRunner(storeOn(through), tmpdir(), context);
    onTestFinished(runner.close);
    return runner;
  }
  async function newRun({ store }: StartedRunner, where: object = {}): Promise<Run> {
    const source = { plan: { name: 'main', path: 'release.plan.yaml' }, commit: 'c1', branch: 'topic' };
    const run = { ...place, ...source, purpose: { name: 'apply' }, options: { busy: 'wait' }, ...where } as const;
    return (await readRun(table, await createRun(store, store.ids.fresh(), run))) as Run;
  }
  return { clock, table, storeOn, newRunner, newRun };
}

const queued = async ({ store }: StartedRunner): Promise<string[]> =>
  (await store.queues.receive('control', 10, 60)).map(({ body }) => JSON.parse(body).run);

test('[MUT-405] a runner queues only the jobs of runs that it has claimed', async () => {
  const { newRunner, newRun } = sharedState();
  const [first, second] = [newRunner(), newRunner()];
  const [run, elsewhere] = [await newRun(first), await newRun(first, { environment: 'production' })];
  expect([await first.serve(run), await second.serve(run)]).toEqual([true, false]);
  await Promise.all([queueStep(second.store, run), queueStep(first.store, elsewhere)]);
  expect([await queued(first), await queued(second)]).toEqual([[run.id], []]);
});

test('a claim whose answer is lost still counts, and one that is given up frees the run at once', async () => {
  const { table, clock, newRunner, newRun } = sharedState();
  const write: Table['write'] = async (...args) => {
    await table.write(...args);
    throw new ResponseLost('no answer');
  };
  const [first, second] = [newRunner({ ...table, write }), newRunner()];
  const run = await newRun(second);
  expect(await first.serve(run)).toBe(true);
  expect(await attendedUntil(second.store, run)).toBe(clock.now() + runClaimMs);
  await first.close();
  expect(await second.serve(run)).toBe(true);
});

test('[MUT-406] a runner that was taken for dead stops when it finds out', async () => {
  const { clock, table, newRunner, newRun } = sharedState();
  const renewed = Promise.withResolvers<void>();
  let isPaused = false;
  const get: Table['get'] = async (key) => {
    // The read that follows the refused renewal.
    if (isPaused && key.sk === 'RUNNER') setImmediate(renewed.resolve);
    return table.get(key);
  };
  const [first, second] = [newRunner({ ...table, get }), newRunner()];
  const run = await newRun(first);
  await first.serve(run);
  clock.advance(runClaimMs + 1);
  isPaused = true;
  expect(await second.serve(run)).toBe(true);
  await renewed.promise;
  expect([first.failure(), first.claimed()]).toMatchObject([{ code: 'LOCK_LOST' }, []]);
});

test('[MUT-407] a takeover cancels only a run of its own scope and environment whose claim has expired', async () => {
  const { clock, table, newRunner, newRun } = sharedState();
  const [dead, live, next] = [newRunner(), newRunner(), newRunner()];
  const places = [{}, { scope: 'pr-2' }, { environment: 'production' }, { repository: { ...repository, id: 's' } }];
  const runs = await Promise.all(places.map((where) => newRun(dead, where)));
  clock.advance(runClaimMs + 1);
  const [attended, starting] = [await newRun(live), await newRun(live)];
  await live.serve(attended);
  // No workers run here, so the wait for the cancelled run is cut short.
  const stop = new AbortController();
  const runner = { serve: (run: Run) => next.serve(run).finally(() => stop.abort()) };
  const sessions = { current: () => ({ store: next.store, holds: true, since: 0, runner }) };
  const takeover = takeOverScope(sessions, { ...place, intent: 'plan' }, { progress, signal: stop.signal }, () => 0);
  await expect(takeover).rejects.toThrow('interrupted');
  const after = await Promise.all([...runs, attended, starting].map(({ id }) => readRun(table, id)));
  expect(after.filter((run) => run?.progress.stopping).map((run) => run?.id)).toEqual([runs[0]?.id]);
});

const handovers = {
  forget: { name: 'forget' },
  move: { name: 'move', to: { plan: { name: 'data', path: 'data.plan.yaml' } } },
};

test.each([
  ['destroy', 'Finishing', 'forget'],
  ['destroy', 'Finishing', 'move'],
  ['prune', 'Finishing', 'forget'],
  ['clean-up', 'Finishing', 'move'],
  ['follow', 'Finishing', 'move'],
  ['apply', 'Cancelling', 'move'],
] as const)('%s begins by %s the %s of a stopped runner', async (intent, action, word) => {
  const { clock, table, newRunner, newRun } = sharedState();
  const [dead, next] = [newRunner(), newRunner()];
  const { id } = await newRun(dead, { purpose: handovers[word] });
  clock.advance(runClaimMs + 1);
  const stop = new AbortController();
  const runner = { serve: (run: Run) => next.serve(run).finally(() => stop.abort()) };
  const sessions = { current: () => ({ store: next.store, holds: true, since: 0, runner }) };
  const notes: string[] = [];
  const polling = { progress, signal: stop.signal };
  const takeover = takeOverScope(sessions, { ...place, intent }, polling, (...advice) =>
    notes.push(say(anyReader, ...advice)),
  );
  await expect(takeover).rejects.toThrow('interrupted');
  expect(notes).toEqual([expect.stringContaining(`(${word} of c1) has stopped. ${action} that run first.`)]);
  expect((await readRun(table, id))?.progress.stopping?.cause).toBe(action === 'Cancelling' ? 'cancelled' : undefined);
});

test('[MUT-408] of two runners with different keys on a new state, one is refused', async () => {
  const { storeOn } = sharedState();
  const results = await Promise.allSettled(['a', 'b'].map((text) => checkKeys(storeOn(), keysFrom(text), 'write')));
  expect(results).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'KEY_CHANGED' } }]);
});

test('[MUT-409] a job sees the runner’s variables, except those of the state', async () => {
  const postgres = { url: 'postgres://owner@127.0.0.1/state', side: 'single', keys: keysFrom('k') } as const;
  const options = { folder: `${tmpdir()}/no-state`, gitFolder: tmpdir(), sim: false, postgres };
  const ports = await openJobPorts(sharedState().storeOn(), options, context);
  onTestFinished(ports.close);
  expect(['OTHER', 'LOCKKEEPER_STATE_KEY'].map((name) => ports.create().variable?.(name))).toEqual([
    'visible',
    undefined,
  ]);
});

test('[MUT-410] a job is stale if the applied commit was pushed after its own', async () => {
  const { table, newRunner, newRun } = sharedState();
  const codeHost = { ancestry: async () => 'unknown', newerCommit: async () => 'c2' };
  const head = { history: [{ sha: 'c2' }], openRuns: [] } as unknown as Head;
  const verdict = await checkScopeHistory({ table, codeHost } as unknown as Ports, await newRun(newRunner()), head);
  expect(verdict).toMatchObject({ is: 'stale' });
});
