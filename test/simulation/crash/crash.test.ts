import { afterAll, describe, expect, test } from 'vitest';
import { type InvariantCoverage, invariants } from './coverage.ts';
import { faults, idsOf, runById, runScenario } from './enumerate.ts';
import { nameOf } from './gate.ts';
import type { SimulationResult } from './result.ts';
import type { CrashScenario } from './scenario.ts';
import { scenarios } from './scenarios/all.ts';
import { promotion } from './scenarios/promotion.ts';
import { stepText } from './simulator.ts';

/** Sampling interval. `npm run test:crash` runs every id. */
const every = 239;
/** Each scenario's sample starts this much later than the previous one's. Otherwise all would hit the same first call. */
const stagger = 41;

const judged: InvariantCoverage[] = [];

const played = new Map<CrashScenario, Promise<SimulationResult>>();

function withoutFaults(story: CrashScenario): Promise<SimulationResult> {
  const result = played.get(story) ?? runScenario(story);
  played.set(story, result);
  return result;
}

const listed = async (story: CrashScenario): Promise<string[]> => idsOf(story, await withoutFaults(story));

afterAll(() => played.clear());

describe.each(scenarios.map((story) => [story.name, story] as const))('%s', (_name, story) => {
  test(`${story.about} I1 to I13 hold without faults`, async () => {
    const { broken, trace, ...result } = await withoutFaults(story);
    judged.push(result.judged);
    expect(broken).toEqual([]);
    expect(trace.length).toBeGreaterThan(50);
  });

  test('I1 to I13 hold with a fault at any port call', async () => {
    const broken: string[] = [];
    const ids = await listed(story);
    const offset = ((scenarios.indexOf(story) + 1) * stagger) % Math.min(every, ids.length);
    for (const [at, id] of ids.entries()) {
      if (at % every !== offset) continue;
      for (const sentence of (await runById(id)).broken) broken.push(`${id}: ${sentence}`);
    }
    expect(broken).toEqual([]);
  });
});

test('a verification that stalls after reading the ledger does not stop a later commit’s soak', async () => {
  const { trace } = await withoutFaults(promotion);
  const isStageRead = (at: number): boolean => {
    const pair = trace.slice(at - 1, at + 1);
    const names = pair.map(({ call }) => nameOf(call)).join();
    return names === 'table.query,table.get' && /"LEDGER#"\].*"RUN#stage-/s.test(pair.map(stepText).join());
  };
  const stalls = [...trace.keys()].filter(isStageRead);
  expect(stalls).not.toEqual([]);
  for (const at of stalls) expect((await runScenario(promotion, { at, fault: 'paused' })).broken).toEqual([]);
});

test('every invariant is exercised by a scenario', () => {
  expect(invariants.filter((invariant) => !judged.some((one) => one[invariant] > 0))).toEqual([]);
});

test('lists over 3,000 unique ids covering every port and fault', async () => {
  const ids = (await Promise.all(scenarios.map(listed))).flat();
  expect(new Set(ids).size).toBe(ids.length);
  expect(ids.length).toBeGreaterThan(3_000);
  const ports = new Set(ids.map((id) => /\/\d+-(\w+)\./.exec(id)?.[1]));
  expect(ports).toEqual(
    new Set(['table', 'queues', 'objects', 'machine', 'provider', 'tools', 'codeHost', 'chat', 'secrets', 'bus']),
  );
  expect(new Set(ids.map((id) => id.split('/')[2]))).toEqual(new Set(faults));
});

test('a malformed id gets an error with the expected format', async () => {
  await expect(runById('no-story/001-table.get/lost')).rejects.toThrow(/there are first-apply, update/);
  await expect(runById('update/first/lost')).rejects.toThrow(/--list/);
});

describe('an id is rejected', () => {
  test('when the scenario has no such call', async () => {
    await expect(runById('update/9999-table.get/lost')).rejects.toThrow(/update has no call 9999: its last one is \d+/);
  });

  test('when a different call is now at that position', async () => {
    await expect(runById('update/000-chat.update/lost')).rejects.toThrow(
      /call 0 of update is table.write by now, and not chat.update/,
    );
  });

  test('when it is not spelled as in the list', async () => {
    await expect(runById('update/0-table.write/lost')).rejects.toThrow(/--list/);
    await expect(runById('update/000-table.write/dropped')).rejects.toThrow(/of before, after/);
  });
});

test('a pause that never happens is reported as not injected', async () => {
  const { story, at } = await aWrite();
  expect((await runScenario(story, { at, fault: 'paused' })).befell).toBe(true);
  // Every remaining call counts as already sent.
  expect((await runScenario({ ...story, guardedByTime: () => true }, { at, fault: 'paused' })).befell).toBe(false);
});

/** A scenario and the position of a provider write in it. */
async function aWrite() {
  const story = scenarios[1] as (typeof scenarios)[number];
  const { trace } = await runScenario(story);
  return { story, at: trace.findIndex(({ call }) => nameOf(call) === 'provider.send' && call.about.includes('PATCH')) };
}
