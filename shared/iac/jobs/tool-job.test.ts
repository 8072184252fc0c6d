import { describe, expect, test } from 'vitest';
import {
  applyWork,
  createToolJobFixture,
  jobTiming,
  type ToolJobFixture,
} from '../../../test/support/harness/tool-jobs.ts';
import { memoryObjects } from '../../../test/support/ports/memory-objects.ts';
import { stackKeys } from '../../../test/support/ports/test-keys.ts';
import { RetryLater } from '../../errors/error.ts';
import type { ToolRecord } from '../../model/iac/tool-record.ts';
import { stackResult } from './outcome-codec.ts';
import { stopToolJob } from './stop-job.ts';

const { leaseTtl } = jobTiming;
const workedOnce = ({ runner }: ToolJobFixture) => expect(runner.began).toHaveLength(1);
const letters = ({ bucket }: ToolJobFixture) => bucket.keys().map((key) => key.split('/').at(-1));

async function deliverUntil(harness: ToolJobFixture, run: string, at: string): Promise<void> {
  for (let times = 0; times < 20; times += 1) {
    if (harness.runner.processes().some((one) => one.at === at)) return;
    await harness.deliver(run);
    harness.clock.advance(1000);
  }
  throw new Error(`no process is ${at}`);
}

describe('a tool job (P9)', () => {
  test('is recorded, started, sent encrypted input, and its result collected', async () => {
    const harness = createToolJobFixture();
    await harness.prepare('one');
    const answer = await harness.toItsEnd('one');
    expect(answer).toMatchObject({
      outcome: { did: 'applied' },
      record: { run: 'one', purpose: 'apply', fence: 1, job: 'job-1' },
    });
    workedOnce(harness);
    expect(harness.runner.began[0]?.work).toEqual(applyWork);
    expect(letters(harness)).toEqual(['hello', 'input', 'result']);
    for (const key of harness.bucket.keys())
      for (const body of harness.bucket.bodies(key)) expect(body).not.toContain('canary');
  });

  test('returns the same result on redelivery without starting again [MUT-35]', async () => {
    const harness = createToolJobFixture();
    await harness.prepare('one');
    const first = await harness.toItsEnd('one');
    expect(await harness.toItsEnd('one')).toMatchObject({ outcome: (first as { outcome: object }).outcome });
    workedOnce(harness);
    expect(harness.runner.processes()).toHaveLength(1);
  });

  test('runs in the first process to claim it after a duplicate start', async () => {
    const harness = createToolJobFixture();
    harness.runner.forgets = true;
    harness.runner.tool = () => 'works';
    await harness.prepare('one');
    harness.fate.plan(0, 'lost', (name) => name === 'tools.start');
    await expect(harness.deliver('one')).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
    await harness.deliver('one');
    expect(harness.runner.processes().map(({ job }) => job)).toEqual(['job-1', 'job-2']);
    await harness.runner.step();
    await deliverUntil(harness, 'one', 'working');
    expect(harness.runner.processes().map(({ at }) => at)).toEqual(['working', 'ended']);
    expect(await harness.deliver('one')).toHaveProperty('later');
    harness.runner.tool = () => 'dies';
    expect(await harness.toItsEnd('one')).toMatchObject({ lost: 'gone', record: { job: 'job-2' } });
    workedOnce(harness);
  });

  test('is not-begun if its process exits before hello', async () => {
    const harness = createToolJobFixture();
    await harness.prepare('one');
    await harness.deliver('one');
    await harness.runner.tools.stop('job-1');
    expect(await harness.toItsEnd('one')).toMatchObject({ lost: 'not-begun' });
    expect(harness.runner.began).toEqual([]);
  });

  test('has unknown effects if its mailbox has expired (I11)', async () => {
    const harness = createToolJobFixture();
    harness.runner.tool = () => 'dies';
    await harness.prepare('one');
    await harness.deliver('one');
    const record = (await harness.ledger()).external as ToolRecord;
    expect(record.job).toBe('job-1');
    const end = { tools: harness.runner.tools, objects: memoryObjects(harness.clock).objects, keys: stackKeys };
    expect(await stopToolJob(end, record, harness.clock.now() + 3 * 24 * 3_600_000, 1, stackResult)).toEqual({
      lost: 'gone',
    });
    expect(await stopToolJob(end, record, harness.clock.now(), 1, stackResult)).toEqual({ lost: 'not-begun' });
  });

  test('sends no input to a process that has exited', async () => {
    const harness = createToolJobFixture();
    await harness.prepare('one');
    await deliverUntil(harness, 'one', 'waiting');
    await harness.runner.tools.stop('job-1');
    expect(await harness.toItsEnd('one')).toMatchObject({ lost: 'not-begun' });
  });

  test('is awaited until the runner reports its end if the result is invalid', async () => {
    const harness = createToolJobFixture();
    harness.runner.tool = () => 'works';
    await harness.prepare('one');
    await deliverUntil(harness, 'one', 'working');
    const [hello] = harness.bucket.keys();
    await harness.bucket.objects.put(String(hello).replace(/hello$/, 'result'), 'no answer', { ifAbsent: true });
    expect(await harness.deliver('one')).toHaveProperty('later');
    expect(harness.runner.processes()).toMatchObject([{ at: 'working' }]);
    await harness.runner.tools.stop('job-1');
    expect(await harness.toItsEnd('one')).toMatchObject({ lost: 'stopped' });
  });

  test('has unknown effects if its process dies after receiving input', async () => {
    const harness = createToolJobFixture();
    harness.runner.tool = () => 'dies';
    await harness.prepare('one');
    expect(await harness.toItsEnd('one')).toMatchObject({ lost: 'gone' });
  });

  test('has unknown effects if it ends with an invalid result', async () => {
    const harness = createToolJobFixture();
    harness.runner.tool = () => ({
      format: 1,
      toolOutput: '',
      did: 'planned',
      plan: { changes: [], drift: [], outputs: {}, version: '1', saved: { bytes: '', sha256: '../../receipts' } },
    });
    await harness.prepare('one');
    expect(await harness.toItsEnd('one')).toMatchObject({ lost: 'gone' });
  });

  test('closes its input if the worker is too late', async () => {
    const harness = createToolJobFixture();
    await harness.prepare('one');
    await deliverUntil(harness, 'one', 'waiting');
    harness.clock.advance(301_000);
    await harness.runner.step();
    expect(await harness.toItsEnd('one')).toMatchObject({ lost: 'not-begun' });
  });

  test.each([
    ['cancels the job and collects its result', false],
    ['stops it where it does not', true],
  ])('a deadline that has passed %s', async (_what, deaf) => {
    const harness = createToolJobFixture();
    harness.runner.tool = () => 'works';
    harness.runner.lingers = true;
    harness.runner.timeless = true;
    await harness.prepare('one');
    await deliverUntil(harness, 'one', 'working');
    harness.clock.advance(applyWork.timeoutMs + 20 * 60_000);
    harness.runner.deaf = deaf;
    expect(await harness.deliver('one')).toHaveProperty('later');
    expect(letters(harness)).toContain('cancel');
    expect(await harness.toItsEnd('one')).toMatchObject(
      deaf ? { lost: 'stopped' } : { outcome: { did: 'failed', cause: 'stopped' } },
    );
  });

  test('is stopped, or never started, if the run is cancelled', async () => {
    const harness = createToolJobFixture();
    await harness.prepare('one');
    expect(await harness.deliver('one', { ends: true })).toEqual({ lost: 'not-begun' });
    expect(harness.runner.processes()).toEqual([]);
    harness.runner.tool = () => 'works';
    await deliverUntil(harness, 'one', 'working');
    expect(await harness.toItsEnd('one', { ends: true })).toMatchObject({ outcome: { cause: 'stopped' } });
  });

  test('from an earlier round is stopped and recorded before the next starts', async () => {
    const harness = createToolJobFixture();
    harness.runner.tool = () => 'works';
    await harness.prepare('one');
    await deliverUntil(harness, 'one', 'working');
    expect(await harness.toItsEnd('one', { round: 2, ends: true })).toEqual({ lost: 'not-begun' });
    expect(await harness.ledger()).toMatchObject({
      external: { round: 1, ended: expect.any(Number) },
      left: { run: 'one', did: 'failed', cause: 'stopped' },
    });
    harness.runner.tool = () => ({
      format: 1,
      toolOutput: '',
      did: 'applied',
      changes: [],
      differs: [],
      outputs: {},
      resources: [],
    });
    expect(await harness.toItsEnd('one', { round: 2 })).toMatchObject({
      outcome: { did: 'applied' },
      record: { round: 2 },
    });
    expect(harness.broken).toEqual([]);
  });
});

/** Returns the retry that the other run's control step throws, if any. */
const refusal = (harness: ToolJobFixture): Promise<RetryLater | undefined> =>
  harness.prepare('two').then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof RetryLater) return error;
      throw error;
    },
  );

describe('a new lease holder that finds another run’s job (P9, P3, I9)', () => {
  test('cancels, stops, awaits and records it before fencing completes (I9) [MUT-32]', async () => {
    const harness = createToolJobFixture();
    harness.runner.tool = () => 'works';
    harness.runner.lingers = true;
    await harness.prepare('one');
    await deliverUntil(harness, 'one', 'working');
    const before = await harness.ledger();
    harness.clock.advance(leaseTtl + 1);
    harness.runner.deaf = true;
    const lease = () => harness.memory.peek('SCOPE#repo#main#production#main', 'LEASE');
    let refusals = 0;
    for (let refused = await refusal(harness); refused; refused = await refusal(harness), refusals += 1) {
      expect(lease()).toMatchObject({ holder: 'two', fence: 2, sealedAt: 1 });
      expect(harness.runner.processes()[0]?.at).toBe('working');
      harness.clock.advance(refused.seconds * 1000);
    }
    expect(refusals).toBeGreaterThan(2);
    expect(lease()).toMatchObject({ holder: 'two', fence: 2, sealedAt: 2 });
    const after = await harness.ledger();
    expect(after).toMatchObject({
      lastRun: 'one',
      left: { run: 'one', did: 'stopped' },
      external: { run: 'one', ended: expect.any(Number) },
    });
    expect(after.version).not.toBe(before.version);
    expect(await harness.deliver('one')).toBe('lock lost');
    expect(harness.broken).toEqual([]);
  });

  test('collects a result that has arrived, with its state version', async () => {
    const harness = createToolJobFixture();
    const state = { lineage: 'a lineage', serial: 7 };
    harness.runner.tool = () => ({
      format: 1,
      toolOutput: '',
      did: 'applied',
      changes: [],
      differs: [],
      outputs: {},
      resources: [],
      state,
    });
    await harness.prepare('one');
    await deliverUntil(harness, 'one', 'working');
    await harness.runner.step();
    harness.clock.advance(leaseTtl + 1);
    expect(await harness.prepare('two')).toBe(true);
    expect(await harness.ledger()).toMatchObject({ left: { run: 'one', did: 'applied', state } });
    expect(letters(harness)).not.toContain('cancel');
  });

  test('closes hello instead of waiting for a job that never started [MUT-34]', async () => {
    const harness = createToolJobFixture();
    await harness.prepare('one');
    harness.fate.plan(0, 'before', (name) => name === 'tools.start');
    await expect(harness.deliver('one')).rejects.toThrow();
    const token = (await harness.ledger()).external?.token as string;
    harness.clock.advance(leaseTtl + 1);
    expect(await harness.prepare('two')).toBe(true);
    expect(await harness.ledger()).not.toHaveProperty('left');
    await harness.runner.tools.start({ token, purpose: 'apply', timeoutMs: 600_000 });
    await harness.runner.step();
    await harness.runner.step();
    expect(harness.runner.processes()).toMatchObject([{ at: 'ended' }]);
    expect(harness.runner.began).toEqual([]);
  });

  test('closes the input, so that a stalled worker cannot send it [MUT-33]', async () => {
    const harness = createToolJobFixture();
    await harness.prepare('one');
    await deliverUntil(harness, 'one', 'waiting');
    harness.fate.plan(0, 'frozen', (name) => name === 'objects.put');
    const still = harness.fate.frozen();
    const late = harness.deliver('one');
    await still;
    harness.clock.advance(leaseTtl + 1);
    expect(await harness.prepare('two')).toBe(true);
    harness.fate.thaw();
    await late.catch(() => undefined);
    await harness.runner.step();
    expect(harness.runner.began).toEqual([]);
    expect(harness.runner.processes()).toMatchObject([{ at: 'ended' }]);
  });

  test('resumes its own job after regaining the lease', async () => {
    const harness = createToolJobFixture();
    harness.runner.tool = () => 'works';
    await harness.prepare('one');
    await deliverUntil(harness, 'one', 'working');
    harness.clock.advance(leaseTtl + 1);
    expect(await harness.deliver('one')).toHaveProperty('later');
    expect(await harness.ledger()).toMatchObject({ fence: 2, external: { fence: 1 } });
    expect(letters(harness)).not.toContain('cancel');
    workedOnce(harness);
  });

  test('waits if it has no tool runner to stop the job', async () => {
    const harness = createToolJobFixture();
    harness.runner.tool = () => 'works';
    await harness.prepare('one');
    await deliverUntil(harness, 'one', 'working');
    harness.clock.advance(leaseTtl + 1);
    const { grantLease } = await import('../../store/lease/lease.ts');
    const { table } = harness.memory;
    const blind = {
      table,
      ids: { fresh: () => 'an id of twenty-six letters' },
      clock: harness.clock,
      timing: jobTiming,
    };
    await expect(grantLease(blind, 'repo#main#production#main', 'two')).rejects.toBeInstanceOf(RetryLater);
  });
});

test('an invalid hello does not block fencing, because the runner’s job id is used (P9, I11)', async () => {
  const harness = createToolJobFixture();
  harness.runner.tool = () => 'works';
  harness.runner.deaf = true;
  await harness.prepare('one');
  await deliverUntil(harness, 'one', 'working');
  for (const key of harness.bucket.keys()) harness.bucket.plant(key, '<html>');
  harness.clock.advance(leaseTtl + 1);
  await harness.takeOver('two');
  expect(harness.runner.processes()).toMatchObject([{ at: 'ended', state: 'stopped' }]);
  expect(await harness.ledger()).toMatchObject({ left: { run: 'one', did: 'stopped' } });
  expect(harness.broken).toEqual([]);
});

test('a process that sends no key gets no input (P9)', async () => {
  const harness = createToolJobFixture();
  await harness.prepare('one');
  await deliverUntil(harness, 'one', 'waiting');
  for (const key of harness.bucket.keys()) harness.bucket.plant(key, '{}');
  expect(await harness.toItsEnd('one')).toMatchObject({ lost: 'not-begun' });
  expect(harness.runner.began).toEqual([]);
});

/** Runs a scenario with each fault at each port call. */
async function sweep(
  fates: readonly ('before' | 'after' | 'lost' | 'unsent')[],
  scenario: (harness: ToolJobFixture) => Promise<void>,
): Promise<string[]> {
  const baseline = createToolJobFixture();
  await scenario(baseline);
  const wrong: string[] = [];
  for (const [at, { name }] of baseline.fate.calls.entries()) {
    for (const fate of fates) {
      const harness = createToolJobFixture();
      harness.fate.plan(at, fate);
      await scenario(harness).catch((error: unknown) =>
        wrong.push(`${fate} ${at} ${name}: ${error instanceof Error ? error.message : error}`),
      );
      wrong.push(...harness.broken.map((why) => `${fate} ${at} ${name}: ${why}`));
    }
  }
  return wrong;
}

const worksFor =
  (steps: number) =>
  (_work: object, { step }: { step: number }) =>
    step < steps
      ? ('works' as const)
      : {
          format: 1 as const,
          toolOutput: '',
          did: 'applied' as const,
          changes: [],
          differs: [],
          outputs: {},
          resources: [],
        };

describe('with a single fault at any call (P1, P9, I9, I11)', () => {
  test.each([false, true])('one tool runs and its result is collected (duplicate process: %s)', async (forgets) => {
    const wrong = await sweep(['before', 'after', 'lost', 'unsent'], async (harness) => {
      harness.runner.tool = worksFor(2);
      harness.runner.forgets = forgets;
      await harness.takeOver('one');
      expect(await harness.toItsEnd('one')).toMatchObject({ outcome: { did: 'applied' } });
      // Redeliver the message, because the line may have finished without reporting it.
      expect(await harness.toItsEnd('one')).toMatchObject({ outcome: { did: 'applied' } });
      workedOnce(harness);
    });
    expect(wrong).toEqual([]);
  });

  test('a run that takes over the lease stops the old job before starting its own', async () => {
    const wrong = await sweep(['before', 'after', 'lost', 'unsent'], async (harness) => {
      harness.runner.tool = worksFor(40);
      harness.runner.forgets = true;
      await harness.takeOver('one');
      for (let times = 0; times < 4; times += 1) {
        await harness.deliver('one').catch(() => undefined);
        harness.clock.advance(1000);
      }
      harness.clock.advance(leaseTtl + 1);
      await harness.takeOver('two');
      expect(await harness.toItsEnd('one')).toBe('lock lost');
      harness.runner.tool = worksFor(2);
      expect(await harness.toItsEnd('two')).toMatchObject({ outcome: { did: 'applied' } });
    });
    expect(wrong).toEqual([]);
  });

  test('a worker that stalls until another run has finished does no harm on resuming', async () => {
    const wrong: string[] = [];
    for (let at = 0; ; at += 1) {
      const harness = createToolJobFixture();
      harness.runner.tool = worksFor(3);
      harness.runner.forgets = true;
      await harness.takeOver('one');
      harness.fate.plan(at, 'frozen');
      const still = harness.fate.frozen().then(() => true);
      const first = harness.toItsEnd('one').then(() => false);
      if (!(await Promise.race([still, first]))) break;
      const name = harness.fate.met();
      harness.clock.advance(leaseTtl + 1);
      await harness.takeOver('two');
      const second = await harness.toItsEnd('two');
      harness.fate.thaw();
      await first;
      for (let times = 0; times < 5; times += 1) await harness.runner.step();
      if (second === 'lock lost' || !('outcome' in second)) wrong.push(`${at} ${name}: two was not heard`);
      if (harness.runner.began.filter(({ token }) => token.startsWith('one-')).length > 1)
        wrong.push(`${at} ${name}: one worked twice`);
      wrong.push(...harness.broken.map((why) => `${at} ${name}: ${why}`));
    }
    expect(wrong).toEqual([]);
  });
});
