import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { busySeconds } from '../../../shared/lifecycle/control/busy-provider.ts';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { createFixture, type ScenarioFixture } from '../fixture.ts';
import { leakScan } from '../leaks.ts';
import { code } from '../moves/github.ts';
import type { Scenario, Step } from '../options.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud();
});
afterAll(() => cloud.stop());

const plan = [
  { id: 'db', adapter: 'neon', op: 'branch' },
  { id: 'env', adapter: 'vercel', op: 'env', values: { DATABASE_URL: { from: 'db.connection_string' } } },
];
const start = (settings: Scenario['settings'] = {}): ScenarioFixture =>
  createFixture(cloud, { name: 'previews', plan, settings, steps: [] } as unknown as Scenario);
const open = (fixture: ScenarioFixture, branch = 'feat', step: Step = {}) =>
  code.open.perform(fixture, branch as never, step);
const outcomes = ({ house }: ScenarioFixture) => house.runs().map(({ outcome }) => outcome);
const resets = () => cloud.sim.writes().filter(({ path }) => path.endsWith('/reset_password'));

/** Each preview's variable holds the current password of its own branch, and no two branches share one. */
function expectOwnPasswords(count: number): void {
  const { neon, vercel } = cloud.sim.state();
  const [production, ...previews] = neon.projects.flatMap(({ branches }) =>
    branches.map(({ roles }) => roles[0]?.password),
  );
  const urls = vercel.projects.flatMap(({ variables }) => variables.filter(({ key }) => key === 'DATABASE_URL'));
  expect(urls.map(({ value }) => new URL(value).password).sort()).toEqual(previews.sort());
  expect(new Set([production, ...previews]).size).toBe(count + 1);
}

describe('a busy project', () => {
  it('completes twenty pull requests that are opened at once, and removes them at once', async () => {
    const fixture = start({ neon: { operationMs: 8_000 }, vercel: { updateMs: 8_000 } });
    const branches = Array.from({ length: 20 }, (_, at) => `feat-${at}`);
    for (const branch of branches) await open(fixture, branch, { undelivered: true });
    await fixture.house.quiet();
    expectOwnPasswords(20);
    for (const on of branches) await code.close.perform({ ...fixture, on }, true as never, { undelivered: true });
    await fixture.house.quiet();
    expectOwnPasswords(0);
    expect(outcomes(fixture)).toEqual(Array(40).fill('complete'));
    expect(cloud.sim.writes().map(({ status }) => status)).toEqual(expect.arrayContaining([400, 423]));
  });

  it('is tried again at different times by competing runs', () => {
    const delays = (waitedMs: number) =>
      Array.from({ length: 200 }, (_, run) => busySeconds(`run-${run}`, 'db', waitedMs));
    expect(new Set(delays(0))).toEqual(new Set([3, 4, 5, 6]));
    expect(delays(3_000_000).filter((seconds) => seconds < 30 || seconds > 60)).toEqual([]);
  });

  it('gets no request from a destroy during a long pause', async () => {
    const fixture = start();
    await open(fixture);
    cloud.sim.control.rule({ provider: 'neon', on: 'GET /**', fail: { status: 429, retryAfter: 3_600 } });
    const times: number[] = [];
    fixture.house.beforeRequest = async (_method, path) =>
      void (path.includes('/branches') && times.push(cloud.clock.now()));
    await code.close.perform(fixture, true as never, {});
    expect(times[1]).toBe(Number(times[0]) + 3_600_000);
    expectOwnPasswords(0);
  });
});

describe('the password reset of a new Neon branch', () => {
  it.each(['before', 'after'] as const)('happens once if the worker crashes %s any request', async (fate) => {
    for (let call = 0; ; call++) {
      const fixture = start();
      const { house } = fixture;
      house.fates.plan(call, fate, (name) => name === 'provider.fetch' && house.lineAtWork() === 'db');
      await open(fixture);
      expect(outcomes(fixture)).toEqual(['complete']);
      expectOwnPasswords(1);
      expect(resets()).toHaveLength(1);
      if (house.fates.met() === undefined) return expect(call).toBeGreaterThan(8);
    }
  });

  it.each([{ drop: true }, { hang: true }, { nonsense: 'truncated' }, { fail: { status: 503 } }] as const)(
    'survives %j and duplicate messages',
    async (fault) => {
      const fixture = start();
      const leaks = leakScan(fixture);
      cloud.sim.control.rule({ on: 'POST /**/reset_password', ...fault });
      await open(fixture, 'feat', { twice: true });
      expect(outcomes(fixture)).toEqual(['complete']);
      expectOwnPasswords(1);
      expect(leaks({})).toEqual([]);
    },
  );

  it('is done by the next run if a failed run leaves the branch behind', async () => {
    const fixture = start();
    cloud.sim.control.rule({
      provider: 'neon',
      on: ['POST /**/reset_password', 'DELETE /**'],
      times: 2,
      fail: { status: 403 },
    });
    await open(fixture);
    await code.push.perform(fixture, true as never, {});
    expect(outcomes(fixture)).toEqual(['failed', 'complete']);
    expectOwnPasswords(1);
  });
});
