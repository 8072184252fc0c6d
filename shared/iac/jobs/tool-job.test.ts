import { describe, expect, test } from 'vitest';
import { memoryObjects } from '../../../test/support/ports/memory-objects.ts';
import { stackKeys } from '../../../test/support/ports/stack-keys.ts';
import { applyWork, jobTiming, openToolJobBench, type ToolJobBench } from '../../../test/support/ports/tool-job-bench.ts';
import { RetryLater } from '../../errors/retry-later.ts';
import type { ToolRecord } from '../../model/iac/tool-record.ts';
import { stopToolJob } from './stop-job.ts';

const { leaseTtl } = jobTiming;
const workedOnce = ({ runner }: ToolJobBench) => expect(runner.began).toHaveLength(1);
const letters = ({ bucket }: ToolJobBench) => bucket.keys().map((key) => key.split('/').at(-1));

async function deliverUntil(bench: ToolJobBench, run: string, at: string): Promise<void> {
  for (let times = 0; times < 20; times += 1) {
    if (bench.runner.processes().some((one) => one.at === at)) return;
    await bench.deliver(run);
    bench.clock.advance(1000);
  }
  throw new Error(`no process is ${at}`);
}

describe('a tool job (P9)', () => {
  test('is recorded, started, sent encrypted input, and its result collected', async () => {
    const bench = openToolJobBench();
    await bench.prepare('one');
    const answer = await bench.toItsEnd('one');
    expect(answer).toMatchObject({ outcome: { did: 'applied' }, record: { run: 'one', purpose: 'apply', fence: 1, job: 'job-1' } });
    workedOnce(bench);
    expect(bench.runner.began[0]?.work).toEqual(applyWork);
    expect(letters(bench)).toEqual(['hello', 'input', 'result']);
    for (const key of bench.bucket.keys()) for (const body of bench.bucket.bodies(key)) expect(body).not.toContain('canary');
  });

  test('returns the same result on redelivery without starting again [MUT-35]', async () => {
    const bench = openToolJobBench();
    await bench.prepare('one');
    const first = await bench.toItsEnd('one');
    expect(await bench.toItsEnd('one')).toMatchObject({ outcome: (first as { outcome: object }).outcome });
    workedOnce(bench);
    expect(bench.runner.processes()).toHaveLength(1);
  });

  test('runs in the first process to claim it after a duplicate start', async () => {
    const bench = openToolJobBench();
    bench.runner.forgets = true;
    bench.runner.tool = () => 'works';
    await bench.prepare('one');
    bench.fate.plan(0, 'lost', (name) => name === 'tools.start');
    await expect(bench.deliver('one')).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
    await bench.deliver('one');
    expect(bench.runner.processes().map(({ job }) => job)).toEqual(['job-1', 'job-2']);
    await bench.runner.step();
    await deliverUntil(bench, 'one', 'working');
    expect(bench.runner.processes().map(({ at }) => at)).toEqual(['working', 'ended']);
    expect(await bench.deliver('one')).toHaveProperty('later');
    bench.runner.tool = () => 'dies';
    expect(await bench.toItsEnd('one')).toMatchObject({ lost: 'gone', record: { job: 'job-2' } });
    workedOnce(bench);
  });

  test('is not-begun if its process exits before hello', async () => {
    const bench = openToolJobBench();
    await bench.prepare('one');
    await bench.deliver('one');
    await bench.runner.tools.stop('job-1');
    expect(await bench.toItsEnd('one')).toMatchObject({ lost: 'not-begun' });
    expect(bench.runner.began).toEqual([]);
  });

  test('has unknown effects if its mailbox has expired (I11)', async () => {
    const bench = openToolJobBench();
    bench.runner.tool = () => 'dies';
    await bench.prepare('one');
    await bench.deliver('one');
    const record = (await bench.ledger()).external as ToolRecord;
    expect(record.job).toBe('job-1');
    const end = { tools: bench.runner.tools, objects: memoryObjects(bench.clock).objects, keys: stackKeys };
    expect(await stopToolJob(end, record, bench.clock.now() + 3 * 24 * 3_600_000, 1)).toEqual({ lost: 'gone' });
    expect(await stopToolJob(end, record, bench.clock.now(), 1)).toEqual({ lost: 'not-begun' });
  });

  test('sends no input to a process that has exited', async () => {
    const bench = openToolJobBench();
    await bench.prepare('one');
    await deliverUntil(bench, 'one', 'waiting');
    await bench.runner.tools.stop('job-1');
    expect(await bench.toItsEnd('one')).toMatchObject({ lost: 'not-begun' });
  });

  test('is awaited until the runner reports its end if the result is invalid', async () => {
    const bench = openToolJobBench();
    bench.runner.tool = () => 'works';
    await bench.prepare('one');
    await deliverUntil(bench, 'one', 'working');
    const [hello] = bench.bucket.keys();
    await bench.bucket.objects.put(String(hello).replace(/hello$/, 'result'), 'no answer', { ifAbsent: true });
    expect(await bench.deliver('one')).toHaveProperty('later');
    expect(bench.runner.processes()).toMatchObject([{ at: 'working' }]);
    await bench.runner.tools.stop('job-1');
    expect(await bench.toItsEnd('one')).toMatchObject({ lost: 'stopped' });
  });

  test('has unknown effects if its process dies after receiving input', async () => {
    const bench = openToolJobBench();
    bench.runner.tool = () => 'dies';
    await bench.prepare('one');
    expect(await bench.toItsEnd('one')).toMatchObject({ lost: 'gone' });
  });

  test('has unknown effects if it ends with an invalid result', async () => {
    const bench = openToolJobBench();
    bench.runner.tool = () => ({
      format: 1,
      words: '',
      did: 'planned',
      plan: { changes: [], drift: [], outputs: {}, version: '1', saved: { bytes: '', sha256: '../../receipts' } },
    });
    await bench.prepare('one');
    expect(await bench.toItsEnd('one')).toMatchObject({ lost: 'gone' });
  });

  test('closes its input if the worker is too late', async () => {
    const bench = openToolJobBench();
    await bench.prepare('one');
    await deliverUntil(bench, 'one', 'waiting');
    bench.clock.advance(301_000);
    await bench.runner.step();
    expect(await bench.toItsEnd('one')).toMatchObject({ lost: 'not-begun' });
  });

  test.each([
    ['cancels the job and collects its result', false],
    ['stops it where it does not', true],
  ])('a deadline that has passed %s', async (_what, deaf) => {
    const bench = openToolJobBench();
    bench.runner.tool = () => 'works';
    bench.runner.lingers = true;
    bench.runner.timeless = true;
    await bench.prepare('one');
    await deliverUntil(bench, 'one', 'working');
    bench.clock.advance(applyWork.timeoutMs + 20 * 60_000);
    bench.runner.deaf = deaf;
    expect(await bench.deliver('one')).toHaveProperty('later');
    expect(letters(bench)).toContain('cancel');
    expect(await bench.toItsEnd('one')).toMatchObject(deaf ? { lost: 'stopped' } : { outcome: { did: 'failed', cause: 'stopped' } });
  });

  test('is stopped, or never started, if the run is cancelled', async () => {
    const bench = openToolJobBench();
    await bench.prepare('one');
    expect(await bench.deliver('one', { ends: true })).toEqual({ lost: 'not-begun' });
    expect(bench.runner.processes()).toEqual([]);
    bench.runner.tool = () => 'works';
    await deliverUntil(bench, 'one', 'working');
    expect(await bench.toItsEnd('one', { ends: true })).toMatchObject({ outcome: { cause: 'stopped' } });
  });

  test('from an earlier round is stopped and recorded before the next starts', async () => {
    const bench = openToolJobBench();
    bench.runner.tool = () => 'works';
    await bench.prepare('one');
    await deliverUntil(bench, 'one', 'working');
    expect(await bench.toItsEnd('one', { round: 2, ends: true })).toEqual({ lost: 'not-begun' });
    expect(await bench.ledger()).toMatchObject({ external: { round: 1, ended: expect.any(Number) }, left: { run: 'one', did: 'failed', cause: 'stopped' } });
    bench.runner.tool = () => ({ format: 1, words: '', did: 'applied', changes: [], differs: [], outputs: {}, resources: [] });
    expect(await bench.toItsEnd('one', { round: 2 })).toMatchObject({ outcome: { did: 'applied' }, record: { round: 2 } });
    expect(bench.broken).toEqual([]);
  });
});

/** Returns the retry that the other run's control step throws, if any. */
const refusal = (bench: ToolJobBench): Promise<RetryLater | undefined> =>
  bench.prepare('two').then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof RetryLater) return error;
      throw error;
    },
  );

describe('a new lease holder that finds another run’s job (P9, P3, I9)', () => {
  test('cancels, stops, awaits and records it before fencing completes (I9) [MUT-32]', async () => {
    const bench = openToolJobBench();
    bench.runner.tool = () => 'works';
    bench.runner.lingers = true;
    await bench.prepare('one');
    await deliverUntil(bench, 'one', 'working');
    const before = await bench.ledger();
    bench.clock.advance(leaseTtl + 1);
    bench.runner.deaf = true;
    const lease = () => bench.memory.peek('SCOPE#repo#main#production#main', 'LEASE');
    let refusals = 0;
    for (let refused = await refusal(bench); refused; refused = await refusal(bench), refusals += 1) {
      expect(lease()).toMatchObject({ holder: 'two', fence: 2, sealedAt: 1 });
      expect(bench.runner.processes()[0]?.at).toBe('working');
      bench.clock.advance(refused.seconds * 1000);
    }
    expect(refusals).toBeGreaterThan(2);
    expect(lease()).toMatchObject({ holder: 'two', fence: 2, sealedAt: 2 });
    const after = await bench.ledger();
    expect(after).toMatchObject({ lastRun: 'one', left: { run: 'one', did: 'stopped' }, external: { run: 'one', ended: expect.any(Number) } });
    expect(after.version).not.toBe(before.version);
    expect(await bench.deliver('one')).toBe('lock lost');
    expect(bench.broken).toEqual([]);
  });

  test('collects a result that has arrived, with its state version', async () => {
    const bench = openToolJobBench();
    const state = { lineage: 'a lineage', serial: 7 };
    bench.runner.tool = () => ({ format: 1, words: '', did: 'applied', changes: [], differs: [], outputs: {}, resources: [], state });
    await bench.prepare('one');
    await deliverUntil(bench, 'one', 'working');
    await bench.runner.step();
    bench.clock.advance(leaseTtl + 1);
    expect(await bench.prepare('two')).toBe(true);
    expect(await bench.ledger()).toMatchObject({ left: { run: 'one', did: 'applied', state } });
    expect(letters(bench)).not.toContain('cancel');
  });

  test('closes hello instead of waiting for a job that never started [MUT-34]', async () => {
    const bench = openToolJobBench();
    await bench.prepare('one');
    bench.fate.plan(0, 'before', (name) => name === 'tools.start');
    await expect(bench.deliver('one')).rejects.toThrow();
    const token = (await bench.ledger()).external?.token as string;
    bench.clock.advance(leaseTtl + 1);
    expect(await bench.prepare('two')).toBe(true);
    expect(await bench.ledger()).not.toHaveProperty('left');
    await bench.runner.tools.start({ token, purpose: 'apply', timeoutMs: 600_000 });
    await bench.runner.step();
    await bench.runner.step();
    expect(bench.runner.processes()).toMatchObject([{ at: 'ended' }]);
    expect(bench.runner.began).toEqual([]);
  });

  test('closes the input, so that a stalled worker cannot send it [MUT-33]', async () => {
    const bench = openToolJobBench();
    await bench.prepare('one');
    await deliverUntil(bench, 'one', 'waiting');
    bench.fate.plan(0, 'frozen', (name) => name === 'objects.put');
    const still = bench.fate.frozen();
    const late = bench.deliver('one');
    await still;
    bench.clock.advance(leaseTtl + 1);
    expect(await bench.prepare('two')).toBe(true);
    bench.fate.thaw();
    await late.catch(() => undefined);
    await bench.runner.step();
    expect(bench.runner.began).toEqual([]);
    expect(bench.runner.processes()).toMatchObject([{ at: 'ended' }]);
  });

  test('resumes its own job after regaining the lease', async () => {
    const bench = openToolJobBench();
    bench.runner.tool = () => 'works';
    await bench.prepare('one');
    await deliverUntil(bench, 'one', 'working');
    bench.clock.advance(leaseTtl + 1);
    expect(await bench.deliver('one')).toHaveProperty('later');
    expect(await bench.ledger()).toMatchObject({ fence: 2, external: { fence: 1 } });
    expect(letters(bench)).not.toContain('cancel');
    workedOnce(bench);
  });

  test('waits if it has no tool runner to stop the job', async () => {
    const bench = openToolJobBench();
    bench.runner.tool = () => 'works';
    await bench.prepare('one');
    await deliverUntil(bench, 'one', 'working');
    bench.clock.advance(leaseTtl + 1);
    const { grantLease } = await import('../../store/lease/lease.ts');
    const { table } = bench.memory;
    const blind = { table, ids: { fresh: () => 'an id of twenty-six letters' }, clock: bench.clock, timing: jobTiming };
    await expect(grantLease(blind, 'repo#main#production#main', 'two')).rejects.toBeInstanceOf(RetryLater);
  });
});

test('an invalid hello does not block fencing, because the runner’s job id is used (P9, I11)', async () => {
  const bench = openToolJobBench();
  bench.runner.tool = () => 'works';
  bench.runner.deaf = true;
  await bench.prepare('one');
  await deliverUntil(bench, 'one', 'working');
  for (const key of bench.bucket.keys()) bench.bucket.plant(key, '<html>');
  bench.clock.advance(leaseTtl + 1);
  await bench.takeOver('two');
  expect(bench.runner.processes()).toMatchObject([{ at: 'ended', state: 'stopped' }]);
  expect(await bench.ledger()).toMatchObject({ left: { run: 'one', did: 'stopped' } });
  expect(bench.broken).toEqual([]);
});

test('a process that sends no key gets no input (P9)', async () => {
  const bench = openToolJobBench();
  await bench.prepare('one');
  await deliverUntil(bench, 'one', 'waiting');
  for (const key of bench.bucket.keys()) bench.bucket.plant(key, '{}');
  expect(await bench.toItsEnd('one')).toMatchObject({ lost: 'not-begun' });
  expect(bench.runner.began).toEqual([]);
});

/** Runs a scenario with each fault at each port call. */
async function sweep(fates: readonly ('before' | 'after' | 'lost' | 'unsent')[], scenario: (bench: ToolJobBench) => Promise<void>): Promise<string[]> {
  const baseline = openToolJobBench();
  await scenario(baseline);
  const wrong: string[] = [];
  for (const [at, { name }] of baseline.fate.calls.entries()) {
    for (const fate of fates) {
      const bench = openToolJobBench();
      bench.fate.plan(at, fate);
      await scenario(bench).catch((error: unknown) => wrong.push(`${fate} ${at} ${name}: ${error instanceof Error ? error.message : error}`));
      wrong.push(...bench.broken.map((why) => `${fate} ${at} ${name}: ${why}`));
    }
  }
  return wrong;
}

const worksFor =
  (steps: number) =>
  (_work: object, { step }: { step: number }) =>
    step < steps ? ('works' as const) : { format: 1 as const, words: '', did: 'applied' as const, changes: [], differs: [], outputs: {}, resources: [] };

describe('with a single fault at any call (P1, P9, I9, I11)', () => {
  test.each([false, true])('one tool runs and its result is collected (duplicate process: %s)', async (forgets) => {
    const wrong = await sweep(['before', 'after', 'lost', 'unsent'], async (bench) => {
      bench.runner.tool = worksFor(2);
      bench.runner.forgets = forgets;
      await bench.takeOver('one');
      expect(await bench.toItsEnd('one')).toMatchObject({ outcome: { did: 'applied' } });
      // Redeliver the message, because the line may have finished without reporting it.
      expect(await bench.toItsEnd('one')).toMatchObject({ outcome: { did: 'applied' } });
      workedOnce(bench);
    });
    expect(wrong).toEqual([]);
  });

  test('a run that takes over the lease stops the old job before starting its own', async () => {
    const wrong = await sweep(['before', 'after', 'lost', 'unsent'], async (bench) => {
      bench.runner.tool = worksFor(40);
      bench.runner.forgets = true;
      await bench.takeOver('one');
      for (let times = 0; times < 4; times += 1) {
        await bench.deliver('one').catch(() => undefined);
        bench.clock.advance(1000);
      }
      bench.clock.advance(leaseTtl + 1);
      await bench.takeOver('two');
      expect(await bench.toItsEnd('one')).toBe('lock lost');
      bench.runner.tool = worksFor(2);
      expect(await bench.toItsEnd('two')).toMatchObject({ outcome: { did: 'applied' } });
    });
    expect(wrong).toEqual([]);
  });

  test('a worker that stalls until another run has finished does no harm on resuming', async () => {
    const wrong: string[] = [];
    for (let at = 0; ; at += 1) {
      const bench = openToolJobBench();
      bench.runner.tool = worksFor(3);
      bench.runner.forgets = true;
      await bench.takeOver('one');
      bench.fate.plan(at, 'frozen');
      const still = bench.fate.frozen().then(() => true);
      const first = bench.toItsEnd('one').then(() => false);
      if (!(await Promise.race([still, first]))) break;
      const name = bench.fate.met();
      bench.clock.advance(leaseTtl + 1);
      await bench.takeOver('two');
      const second = await bench.toItsEnd('two');
      bench.fate.thaw();
      await first;
      for (let times = 0; times < 5; times += 1) await bench.runner.step();
      if (second === 'lock lost' || !('outcome' in second)) wrong.push(`${at} ${name}: two was not heard`);
      if (bench.runner.began.filter(({ token }) => token.startsWith('one-')).length > 1) wrong.push(`${at} ${name}: one worked twice`);
      wrong.push(...bench.broken.map((why) => `${at} ${name}: ${why}`));
    }
    expect(wrong).toEqual([]);
  });
});
