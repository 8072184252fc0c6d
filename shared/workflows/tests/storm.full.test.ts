import { expect, test } from 'vitest';
import type { PortFault } from '../../../test/support/faults/injector.ts';
import { createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';

/** A seeded random number generator. */
function dice(seed: number): (sides: number) => number {
  let state = seed * 2_654_435_761 + 1;
  return (sides) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 4_294_967_296) * sides);
  };
}

const plans: readonly (readonly object[])[] = [
  [
    { id: 'a', things: { a: '1' } },
    { id: 'b', things: { b: { from: 'a.id' } } },
    { id: 'c', things: { c: '1' }, depends_on: ['b'] },
  ],
  [
    { id: 'a', things: { a: '2', more: '1' } },
    { id: 'renamed', things: { b: { from: 'a.id' } } },
  ],
  [
    { id: 'c', things: { c: '1' } },
    { id: 'a', things: { a: '1' }, depends_on: ['c'] },
    { id: 'site', things: { site: { from: 'a.url' } } },
  ],
  [
    { id: 'a', things: { a: '1' } },
    { id: 'p', things: { p: '1' }, busy: 2 },
    { id: 'never', things: { taken: '1' }, depends_on: ['a'] },
  ],
];
const fated: readonly PortFault[] = ['before', 'after', 'lost', 'unsent'];

/** Delivers messages in random order, with duplicates, crashes and lost responses. */
async function deliverSome(harness: Harness, roll: (sides: number) => number): Promise<void> {
  for (let left = roll(25); left > 0; left -= 1) {
    const next = harness.queues.nextAt();
    if (next === undefined) return;
    if (next > harness.clock.now()) harness.clock.set(next);
    const ready = harness.queues.waiting().filter((one) => one.at <= harness.clock.now()).length;
    const message = harness.queues.takeAt(roll(ready));
    if (!message) return;
    if (roll(3) === 0) harness.fates.plan(roll(30), fated[roll(4)] as PortFault);
    if (roll(6) === 0) await Promise.all([harness.deliver(message), harness.deliver({ ...message })]);
    else await harness.deliver(message);
    if (roll(20) === 0) harness.clock.advance(roll(40_000));
  }
}

async function storm(seed: number): Promise<Harness> {
  const roll = dice(seed);
  const harness = createHarness();
  harness.provider.edit('taken', 'theirs');
  let commit = 0;
  for (let events = 2 + roll(4); events > 0; events -= 1) {
    const move = roll(6);
    const pull = harness.code.pulls.get(7);
    if (move === 0 && pull) {
      harness.code.pulls.set(7, { ...pull, open: false });
      await harness.event('closed', 7, `c${commit}`);
    } else if (move === 1 && pull) {
      await harness.deployed(`c${commit}`, roll(4) === 0 ? 'failure' : 'success');
    } else {
      commit += 1;
      harness.pull(7, `c${commit}`, plans[roll(plans.length)] ?? []);
      await harness.event('synchronize', 7, `c${commit}`);
    }
    await deliverSome(harness, roll);
  }
  harness.fates.plan(Number.MAX_SAFE_INTEGER, 'before');
  await harness.quiet();
  for (let times = 0; times < 6; times += 1) await harness.sweep(20);
  return harness;
}

const seeds = Number(process.env['STORM_SEEDS'] ?? 60);
const first = Number(process.env['STORM_FIRST'] ?? 0);

test.each(Array.from({ length: seeds }, (_, at) => first + at))(
  'under random faults (seed %i), runs end, the ledger matches the provider and closing removes everything (I2, I6, I8, I9, I11)',
  async (seed) => {
    const harness = await storm(seed);
    const half = consistencyViolations(harness, ['taken']).filter(
      (one) => !one.endsWith('in the ledger and not at the provider'),
    );
    expect(half).toEqual([]);
    const pull = harness.code.pulls.get(7);
    if (!pull) return;
    harness.code.pulls.set(7, { ...pull, open: false });
    await harness.event('closed', 7, 'the end');
    await harness.quiet();
    for (let times = 0; times < 3; times += 1) await harness.sweep(24 * 60);
    expect(consistencyViolations(harness, ['taken'])).toEqual([]);
    expect(harness.provider.names()).toEqual(['taken=theirs']);
  },
);
