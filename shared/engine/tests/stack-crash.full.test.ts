import { expect, test } from 'vitest';
import type { LineMessage } from '../../../events/line-message.ts';
import type { PortFault } from '../../../test/support/faults/injector.ts';
import { answer } from '../../../test/support/harness/approvals.ts';
import { deliverUntil } from '../../../test/support/harness/deliver-until.ts';
import { commitOf, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { createStackHarness, type StackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { handleDeadLine } from '../../dispatch/dead-letter.ts';
import { stackEntriesIn } from '../../model/kinds/stack.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';

const lines = [
  stackLine('net', { a: '1', b: '2' }, { outputs: ['a'] }),
  { id: 'app', things: { x: { from: 'net.a' } } },
];

/** A stack with a slow tool that reports overlapping jobs. */
function watched(): StackHarness & { readonly broken: string[] } {
  const self = createStackHarness();
  const broken: string[] = [];
  const { tool } = self.harness.runner;
  self.harness.runner.forgets = true;
  self.harness.runner.tool = (work, at) => {
    const writing = self.harness.runner.processes().filter((one) => one.at === 'working' && one.purpose === 'apply');
    if (writing.length > 1) broken.push(`${writing.map(({ job }) => job)} are running concurrently`);
    return at.step < 2 ? 'works' : tool(work, at);
  };
  return Object.assign(self, { broken });
}

const ledgerOf = async ({ memory }: Harness, scope: string): Promise<LedgerLine | undefined> =>
  readLedgerLine(memory.table, scope, 'net');

async function expectApplied(
  { harness, broken, jobs, state }: ReturnType<typeof watched>,
  scope: string,
): Promise<void> {
  expect([...state().live]).toEqual([
    ['thing.a', '1'],
    ['thing.b', '2'],
  ]);
  expect(jobs().filter((did) => did !== 'plan')).toHaveLength(1);
  const ledger = await ledgerOf(harness, scope);
  expect(ledger?.external?.ended).toBeDefined();
  expect(stackEntriesIn(ledger)[0]?.record).toMatchObject({ state: { serial: state().serial } });
  expect(stackEntriesIn(ledger)[0]?.record).not.toHaveProperty('begun');
  expect(harness.provider.names()).toEqual(['x=1']);
  expect(broken).toEqual([]);
}

/** Lost provider responses may fail a run and are tested elsewhere. */
const isChange = (name: string): boolean => /write|put|control|lines|start|stop|succeed/.test(name);

type Watched = ReturnType<typeof watched>;

/** Runs the scenario with each fault at each write. Returns the violations. */
async function sweep(
  fates: readonly PortFault[],
  begin: (self: Watched) => Promise<string>,
  goOn: (self: Watched, run: string) => Promise<void>,
): Promise<string[]> {
  const baseline = watched();
  const first = await begin(baseline);
  const before = baseline.harness.fates.calls.length;
  await goOn(baseline, first);
  const wrong: string[] = [];
  for (const [at, { name }] of baseline.harness.fates.calls.slice(before).entries()) {
    if (!isChange(name)) continue;
    for (const fate of fates) {
      const self = watched();
      const run = await begin(self);
      self.harness.fates.plan(at, fate);
      await goOn(self, run).catch((error: unknown) =>
        wrong.push(`${self.harness.fates.met()}: ${error instanceof Error ? error.message.slice(0, 300) : error}`),
      );
    }
  }
  return wrong;
}

/** Sweeps until the run ends. */
async function untilOver({ harness }: Watched, run: string): Promise<void> {
  for (let times = 0; times < 4 && (await harness.run(run)).phase !== 'done'; times += 1) await harness.sweep();
  expect((await harness.run(run)).outcome).toBe('complete');
}

test('an unprotected stack is applied once despite any single fault (P9, I2, I9, I11)', async () => {
  const wrong = await sweep(
    ['before', 'lost'],
    async ({ harness }) => {
      harness.pull(7, 'one', lines);
      return harness.event('opened', 7, 'one');
    },
    async (self, run) => {
      await self.harness.quiet();
      await untilOver(self, run);
      await expectApplied(self, scopeOf(7));
    },
  );
  expect(wrong).toEqual([]);
});

test('an approved stack plan is applied once despite any single fault (P7, P9, I7, I11)', async () => {
  const wrong = await sweep(
    ['before'],
    async ({ harness }) => {
      harness.clock.advance(1000);
      harness.pull(7, 'one', [lines[0] as object]);
      const run = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
      await harness.quiet();
      return run;
    },
    async (self, run) => {
      await answer(self.harness, await self.harness.run(run));
      await untilOver(self, run);
      expect([...self.state().live]).toHaveLength(2);
      expect(self.jobs()).toEqual(['plan', 'apply']);
      expect(self.broken).toEqual([]);
    },
  );
  expect(wrong).toEqual([]);
});

test('a line stalled until a newer run has finished does no harm (P9, I9)', async () => {
  const wrong: string[] = [];
  for (let at = 0; ; at += 1) {
    const self = watched();
    const { harness } = self;
    harness.pull(7, 'one', [stackLine('net', { a: '1' })]);
    await harness.event('opened', 7, 'one');
    for (let next = harness.queues.nextAt(); next !== undefined; next = harness.queues.nextAt()) {
      harness.clock.set(Math.max(next, harness.clock.now()));
      const message = harness.queues.takeAt(0);
      if (!message) break;
      if (message.queue === 'lines') {
        harness.queues.deliver(message);
        break;
      }
      await harness.deliver(message);
    }
    harness.fates.plan(at, 'frozen');
    const still = harness.fates.frozen().then(() => true);
    const first = harness.quiet().then(() => false);
    if (!(await Promise.race([still, first]))) break;
    const name = harness.fates.met();
    harness.clock.advance(60_000);
    harness.pull(7, 'two', [stackLine('net', { a: '2' })]);
    const second = await harness.event('synchronize', 7, 'two');
    await harness.quiet();
    await harness.sweep();
    harness.fates.thaw();
    await first.catch(() => undefined);
    await harness.quiet();
    await harness.sweep(2);
    const { outcome } = await harness.run(second);
    const live = [...self.state().live].map(String);
    if (outcome !== 'complete' || String(live) !== 'thing.a,2')
      wrong.push(`${at} ${name?.slice(0, 120)}: ${outcome}, ${live}`);
    wrong.push(...self.broken);
  }
  expect(wrong).toEqual([]);
});

/** Without a cause, a dead-lettered line waits for its tool. */
const cannotGoOn = { code: 'INTERNAL', message: 'The line cannot be queued.' } as const;

test('a run with a dead-lettered line stops its tool before rolling back (P9, I2, I11)', async () => {
  const self = watched();
  const { harness } = self;
  harness.runner.tool = () => 'works';
  harness.pull(7, 'one', [
    { id: 'first', things: { y: '1' } },
    { ...(lines[0] as object), depends_on: ['first'] },
  ]);
  const run = await harness.event('opened', 7, 'one');
  const isAtWork = () => harness.runner.processes().some(({ at }) => at === 'working');
  await deliverUntil(harness, isAtWork);
  const { round } = await harness.run(run);
  const message: LineMessage = { format: 1, run, round, phase: 'applying', line: 'net', group: '7101' };
  await handleDeadLine(harness.world(), message, cannotGoOn);
  let undone = 0;
  await deliverUntil(harness, async () => {
    if (harness.provider.writes.some(({ method }) => method === 'DELETE') && isAtWork()) undone += 1;
    return (await harness.run(run)).phase === 'done';
  });
  expect(undone).toBe(0);
  expect((await harness.run(run)).outcome).toBe('failed');
  expect(harness.runner.processes().map(({ at }) => at)).toEqual(['ended']);
  expect(harness.provider.names()).toEqual([]);
  expect(await ledgerOf(harness, scopeOf(7))).toMatchObject({
    external: { ended: expect.any(Number) },
    left: { run, did: 'failed', cause: 'stopped' },
  });
});

test('a line that holds two stacks has each of them destroyed by a job of its own (P9, I8)', async () => {
  const self = watched();
  const { harness } = self;
  await harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  await harness.release(7, 'two', [stackLine('net', { a: '1' }, { path: 'infra/other' })]);
  expect((await ledgerOf(harness, scopeOf(7)))?.entries).toHaveLength(2);
  const run = await harness.close(7, 'two');
  expect(run.outcome).toBe('complete');
  expect([self.state('infra/net').live.size, self.state('infra/other').live.size]).toEqual([0, 0]);
  expect(self.jobs().filter((did) => did.endsWith('of a destroy'))).toHaveLength(2);
});

test('a line that is planned by two functions at once has one job (P1, P9)', async () => {
  const self = watched();
  const { harness } = self;
  harness.pull(7, 'one', [stackLine('net', { a: '1' })]);
  const run = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  const isPlanning = (one: Queued | undefined) => one?.queue === 'lines' && one.message.phase === 'planning';
  const first = await deliverUntil(harness, isPlanning);
  const message = harness.queues.takeAt(0);
  expect(isPlanning(first) && message).toBeTruthy();
  await Promise.all([harness.deliver(message as Queued), harness.deliver(message as Queued)]);
  await harness.quiet();
  expect((await harness.run(run)).phase).toBe('awaiting');
  expect(self.jobs()).toEqual(['plan']);
  expect(new Set(harness.runner.processes().map(({ token }) => token)).size).toBe(1);
});

test('a removal stops its tool before finalizing, and records the outcome for the next run (P9, I11)', async () => {
  const self = watched();
  const { harness } = self;
  await harness.release(7, 'one', [lines[0] as object]);
  const run = await harness.event('closed', 7, 'one');
  harness.code.pulls.set(7, { number: 7, open: false, head: { sha: commitOf('one'), branch: 'feat-7', fork: false } });
  const { tool } = harness.runner;
  harness.runner.tool = () => 'works';
  await deliverUntil(harness, () => harness.runner.processes().some(({ at }) => at === 'working'));
  await handleDeadLine(
    harness.world(),
    {
      format: 1,
      run,
      round: (await harness.run(run)).round,
      phase: 'applying',
      line: 'net',
      group: '7101',
    },
    cannotGoOn,
  );
  await deliverUntil(harness, async () => (await harness.run(run)).phase === 'done');
  expect(harness.runner.processes().every(({ at }) => at === 'ended')).toBe(true);
  expect((await harness.run(run)).outcome).toBe('failed');
  expect(await ledgerOf(harness, scopeOf(7))).toMatchObject({
    external: { ended: expect.any(Number) },
    left: { run, cause: 'stopped' },
  });
  harness.runner.tool = tool;
});
