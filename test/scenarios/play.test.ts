/** Verifies that the runner detects each kind of failure. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { always } from '../../shared/ports/table.ts';
import { type ClockedCloud, openCloud } from '../support/harness/cloud.ts';
import { createFixture, type ScenarioFixture } from './fixture.ts';
import { brokenChains, changedByReplay, leftoverState, snapshot, unmanagedChanges } from './invariants.ts';
import { leakScan } from './leaks.ts';
import { moves } from './moves.ts';
import type { Scenario, Step } from './options.ts';
import { play } from './play.ts';
import { readScenario } from './scenario.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud();
});
afterAll(() => cloud.stop());

const lines = '  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }';

/** A scenario of one line and these steps. */
function scenarioOf(steps: string, more = ''): Scenario {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-scenario-'));
  try {
    const file = join(folder, 'one.yaml');
    writeFileSync(file, `name: a scenario of a test\nrules: [I1]\nplan:\n${lines}\nsteps:\n${steps}\n${more}`);
    return readScenario(file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A fixture with one applied pull request. */
async function applied(): Promise<ScenarioFixture> {
  const fixture = createFixture(cloud, scenarioOf('  - open: feat'));
  await moves['open']?.perform(fixture, 'feat' as never, {} as Step);
  return fixture;
}

describe('a failing scenario', () => {
  it('lists each difference and the report', async () => {
    const wrong = scenarioOf(
      '  - open: feat\n    expect: { status: failed, lines: { cb: unchanged }, writes: 7, clerk: [] }',
    );
    const message = await play(cloud, wrong).catch((error: Error) => error.message);
    expect(message).toContain('status: expected "failed", was "complete"');
    expect(message).toContain('lines.cb.status: expected "unchanged", was "applied"');
    expect(message).toContain('writes: expected 7, was 1: POST /redirect_urls');
    expect(message).toContain('clerk: expected 0 of them');
    expect(message).toContain('The report of its apply: complete');
  });

  it('includes one whose fault or concurrent steps never trigger', async () => {
    await expect(
      play(cloud, scenarioOf('  - open: feat\n    fault: { of: provider.fetch, after: 99, is: after }')),
    ).rejects.toThrow('never triggered');
    await expect(
      play(cloud, scenarioOf('  - open: feat\n    meanwhile: { at: DELETE /**, do: [{ minutes: 1 }] }')),
    ).rejects.toThrow('nothing happened meanwhile');
  });

  it('is refused when a key is misspelt, or a step makes no move or two', () => {
    expect(() => scenarioOf('  - open: feat\n    expect: { staus: complete }')).toThrow('staus');
    expect(() => scenarioOf('  - expect: { status: complete }')).toThrow('exactly one move');
    expect(() => scenarioOf('  - open: feat\n    close: true')).toThrow('exactly one move');
  });
});

describe('the invariant checks', () => {
  it('I1: detect an encoded canary in the log', async () => {
    const fixture = await applied();
    const scan = leakScan(fixture);
    expect(scan()).toEqual([]);
    const logged = fixture.house.log as string[];
    logged.push(`{"message":"${Buffer.from('canary-stripe-4a6c8e0b2d').toString('base64')}"}`);
    expect(scan()).toEqual([expect.stringMatching(/^I1: .*STRIPE_KEY is in the log$/)]);
  });

  it('I1: detect a canary in a deleted table item, unless the step opts out', async () => {
    const fixture = await applied();
    const scan = leakScan(fixture);
    expect(scan()).toEqual([]);
    const writeAndForget = async () => {
      const key = { pk: 'RUN#x', sk: 'LINE#x' };
      await fixture.house.memory.table.write(key, { put: { seen: new Set(['canary-stripe-4a6c8e0b2d']) } }, always);
      await fixture.house.memory.table.write(key, { delete: true }, always);
    };
    await writeAndForget();
    expect(scan()).toEqual([expect.stringMatching(/^I1: .*STRIPE_KEY is in the table writes$/)]);
    await writeAndForget();
    expect(scan({ except: { writes: 'a reason for it' } })).toEqual([]);
  });

  it('I5: detect a deleted or changed unmanaged resource', async () => {
    const fixture = await applied();
    const before = snapshot(fixture);
    fixture.house.sim.control.edit('clerk.delete', { url: 'https://storefront.acme.example/sso-callback' });
    fixture.house.sim.control.edit('vercel.set', { key: 'NEXT_PUBLIC_SITE_NAME', value: 'other' });
    expect(unmanagedChanges(before, snapshot(fixture))).toEqual([
      expect.stringContaining('was changed'),
      expect.stringContaining('is gone'),
    ]);
  });

  it('I6: detect a broken receipt chain', async () => {
    const fixture = await applied();
    expect(await brokenChains(fixture, false)).toEqual([]);
    await moves['tamper']?.perform(fixture, { previous: 'a digest of something else' } as never, {} as Step);
    expect(await brokenChains(fixture, false)).toEqual([expect.stringContaining('I6')]);
  });

  it('I10: detect a redelivery that has an effect', async () => {
    const fixture = await applied();
    await moves['push']?.perform(fixture, true as never, { unheard: true } as Step);
    const sent = fixture.house.queues.sent.length;
    await fixture.house.webhook(
      fixture.house.sim.control.webhook('pull_request.synchronize', { number: 1, before: '0'.repeat(40) }),
    );
    while (fixture.house.queues.take());
    expect(await changedByReplay(fixture, sent)).toEqual([expect.stringContaining('changed a run')]);
  });

  it('P4: detect a claim without an entry and an unreleased lease', async () => {
    const fixture = await applied();
    expect(leftoverState(fixture)).toEqual([]);
    const entry = fixture.house.memory.items().find((item) => item.sk === 'LEDGER#cb');
    const lease = fixture.house.memory.items().find((item) => item.sk === 'LEASE');
    if (!entry || !lease) throw new Error('an applied fixture has both');
    await fixture.house.memory.table.write(entry, { set: { entries: [] } }, { is: 'always' });
    await fixture.house.memory.table.write(lease, { remove: ['released'] }, { is: 'always' });
    expect(leftoverState(fixture)).toEqual([
      expect.stringContaining('not released'),
      expect.stringContaining('a claim without an entry'),
    ]);
  });
});
