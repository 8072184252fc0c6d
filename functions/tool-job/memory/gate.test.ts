import { describe, expect, test } from 'vitest';
import type { JobWeight, MemoryNeed } from '../../../shared/ports/tool-runner.ts';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import { createMemoryGate } from './gate.ts';
import type { ProcessUse } from './processes.ts';

const MiB = 1024 ** 2;

interface Setting {
  /** All in MiB. `free` is before any job, and undefined if the system does not tell. */
  readonly budget?: number;
  readonly free?: number | undefined;
  readonly isBlind?: boolean;
  readonly stored?: Map<string, string>;
}

/** A machine with 8 GiB, on which Lockkeeper itself uses 200 MiB. A job's name is its kind and a number. */
function fixture(setting: Setting) {
  const { budget, isBlind = false, stored = new Map<string, string>() } = setting;
  const free = 'free' in setting ? setting.free : 64_000;
  const clock = manualClock();
  const tools = new Map<string, ProcessUse>();
  const pids: string[] = [];
  const pidOf = (id: string): number => 100 + (pids.includes(id) ? pids.indexOf(id) : pids.push(id) - 1);
  const own = { pid: 1, parent: 0, bytes: 200 * MiB, cpuMs: 0 };
  const shells = (): ProcessUse[] => [...tools.keys()].map((id) => ({ pid: pidOf(id), parent: 1, bytes: 0, cpuMs: 0 }));
  const gate = createMemoryGate({
    clock,
    budget: budget && budget * MiB,
    store: { get: async (name) => stored.get(name), put: async (name, body) => void stored.set(name, body) },
    machine: {
      totalBytes: 8192 * MiB,
      freeBytes: () => free && free * MiB - [...tools.values()].reduce((sum, { bytes }) => sum + bytes, 0),
      processes: async () => (isBlind ? [] : [own, ...shells(), ...tools.values()]),
    },
  });
  const needOf = (id: string, weight: JobWeight): MemoryNeed => ({ weight, own: id, alike: id.replace(/\d+$/, '') });

  /** Offers `count` jobs, and returns how many of them run. */
  async function offer(kind: string, count: number, first = 1, weight: JobWeight = 'heavy'): Promise<number> {
    let running = 0;
    for (let number = first; number < first + count; number += 1) {
      const id = `${kind}${number}`;
      if (!(await gate.admit(id, needOf(id, weight)))) continue;
      await gate.note(id, { is: 'spawned', pid: pidOf(id) });
      running += 1;
    }
    return running;
  }
  /** The memory is that of a child of the job's process. Returns the jobs to wake. */
  function use(id: string, mebibytes: number, cpuMs = 0): Promise<string[]> {
    tools.set(id, { pid: 1000 + pidOf(id), parent: pidOf(id), bytes: mebibytes * MiB, cpuMs });
    return gate.review();
  }
  async function end(id: string, hasSucceeded = true): Promise<string[]> {
    tools.delete(id);
    await gate.note(id, { is: 'ended', hasSucceeded });
    clock.advance(1000);
    return gate.review();
  }
  async function run(kind: string, mebibytes: number, hasSucceeded = true, number = 0): Promise<void> {
    await offer(kind, 1, number);
    await use(`${kind}${number}`, mebibytes);
    await end(`${kind}${number}`, hasSucceeded);
  }
  return { gate, clock, stored, offer, use, end, run, needOf };
}

describe('while nothing is known', () => {
  test.each<[string, Setting, number]>([
    ['a budget, less Lockkeeper’s own use', { budget: 4096 }, 3],
    ['what is free, less a reserve', { free: 6200 }, 5],
    ['what is free, if that is less than the budget', { budget: 16_000, free: 2400 }, 2],
    ['three quarters of a machine that does not tell what is free', { free: undefined }, 5],
    ['the same, if no process can be measured', { free: undefined, isBlind: true }, 5],
    ['one job, even above the budget', { budget: 100 }, 1],
    ['every job on a large machine', {}, 18],
  ])('heavy jobs get %s', async (_name, setting, running) => {
    expect(await fixture(setting).offer('aws', 18)).toBe(running);
  });

  test('twenty tiny jobs start at once', async () => {
    expect(await fixture({ budget: 4096 }).offer('small', 20, 1, 'tiny')).toBe(20);
  });

  test('a job that is still small keeps its share for as long as it computes', async () => {
    const { offer, use, clock } = fixture({ budget: 4096 });
    await offer('aws', 4);
    for (let minute = 1; minute <= 60; minute += 1) {
      clock.advance(60_000);
      expect(await use('aws1', 30, minute * 6000)).toEqual([]);
    }
  });

  test('a job that outgrows the guess raises it for the others', async () => {
    const { offer, use } = fixture({ budget: 4096 });
    await offer('aws', 1);
    await use('aws1', 2000);
    expect(await offer('google', 3)).toBe(0);
  });
});

describe('a finished job', () => {
  test('wakes as many waiting jobs as now fit, each once', async () => {
    const { gate, offer, use, end } = fixture({ budget: 4096 });
    await offer('aws', 6);
    await use('aws1', 1000);
    expect(await end('aws1')).toEqual(['aws4']);
    // Its line has been cancelled, and does not ask again.
    expect(await gate.review()).toEqual(['aws5']);
  });

  test('tells what jobs like it need, but not what others need', async () => {
    const { offer, run } = fixture({ budget: 4096 });
    await run('local', 100);
    expect([await offer('local', 10), await offer('aws', 10)]).toEqual([10, 2]);
  });

  test('cannot lower the guess for a job that may run more programs, until that one has run', async () => {
    const { gate, run, needOf } = fixture({ budget: 2000 });
    const admit = (id: string) => gate.admit(id, { ...needOf(id, 'heavy'), mayRunMore: true });
    await run('build', 50, true, 1);
    expect([await admit('build2'), await admit('build3'), await admit('build1')]).toEqual([true, false, true]);
  });

  test('tells nothing if it failed, or could not be measured', async () => {
    for (const isBlind of [false, true]) {
      const { offer, run, stored } = fixture({ budget: 4000, isBlind });
      await run('aws', 30, isBlind);
      expect([await offer('aws', 10), stored.size]).toEqual([3, 0]);
    }
  });

  test('is remembered by the next run, by itself and as the largest of its kind', async () => {
    const first = fixture({});
    await first.run('aws', 1500, true, 1);
    await first.run('aws', 200, true, 2);
    const next = () => fixture({ budget: 4096, stored: first.stored });
    const both = next();
    expect([await both.offer('aws', 2), await both.offer('aws', 5, 3), await next().offer('aws', 5, 3)]).toEqual([
      2, 1, 2,
    ]);
  });

  test('is not forgotten after one run with less to do', async () => {
    const stored = new Map([['memory-aws0', String(1000 * MiB)]]);
    await fixture({ stored }).run('aws', 50);
    expect(stored.get('memory-aws0')).toBe(String(900 * MiB));
  });

  test.each(['', '-5', '1e3', 'NaN', '{"peak":1}'])('whose stored peak is %j counts as unknown', async (text) => {
    expect(await fixture({ budget: 4096, stored: new Map([['memory-aws', text]]) }).offer('aws', 10)).toBe(3);
  });
});

describe('the queue moves on', () => {
  test('if the running jobs idle for a minute, by one job that fits without a guess', async () => {
    const { offer, use, clock } = fixture({ budget: 512 });
    expect([await offer('command', 3), await use('command1', 20)]).toEqual([1, []]);
    clock.advance(60_000);
    expect([await use('command1', 20, 500), await offer('command', 2, 2)]).toEqual([['command2', 'command3'], 1]);
  });

  test('but not above the budget', async () => {
    const { offer, use, clock } = fixture({ budget: 1500 });
    await offer('aws', 2);
    await use('aws1', 800);
    clock.advance(3_600_000);
    expect(await use('aws1', 800)).toEqual([]);
  });

  test('if an admitted job never begins', async () => {
    const { gate, offer, clock, needOf } = fixture({ budget: 512 });
    const ask = () => gate.admit('held', needOf('held', 'heavy'));
    expect([await ask(), await ask(), await offer('aws', 1)]).toEqual([true, true, 0]);
    clock.advance(30_000);
    expect([await gate.review(), await offer('aws', 1), await ask()]).toEqual([['aws1'], 1, false]);
  });
});
