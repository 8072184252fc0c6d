/** Counts what each invariant had to check, to expose vacuous passes. */
import { rolledBack } from '../property/oracles/i2-rolled-back.ts';
import { setTo } from '../property/oracles/table-writes.ts';
import { runsOf } from '../property/state.ts';
import type { Simulator } from './simulator.ts';

export type Invariant = 'I1' | 'I2' | 'I3' | 'I4' | 'I5' | 'I6' | 'I7' | 'I8' | 'I9' | 'I10' | 'I11' | 'I12' | 'I13';

export type InvariantCoverage = Readonly<Record<Invariant, number>>;

export const coverageLabels: Readonly<Record<Invariant, string>> = {
  I1: 'secrets that a function was given',
  I2: 'runs that failed and were rolled back',
  I3: 'second applies',
  I4: 'runs that planned and wrote nothing by then',
  I5: 'foreign resources remaining at the end',
  I6: 'receipts that name the one before them',
  I7: 'writes in a protected environment',
  I8: 'destroys checked',
  I9: 'writes in scopes that more than one run had',
  I10: 'redelivered messages and events',
  I11: 'runs',
  I12: 'questions',
  I13: 'claim writes that name a user',
};

export const invariants = Object.keys(coverageLabels) as readonly Invariant[];

export function coverageOf(simulator: Simulator): InvariantCoverage {
  const { harness, sent, ours, ends } = simulator;
  const runs = runsOf(harness);
  const items = harness.memory.items();
  const receipts = harness.bucket.keys().filter((key) => key.startsWith('receipts/') && key.endsWith('/latest.json'));
  return {
    ...ends,
    I1: simulator.trace.filter(({ call }) => call.port === 'secrets').length,
    I2: rolledBack(simulator).length,
    I4: runs.filter(({ request, settings }) => request.intent === 'plan' || settings.gated).length,
    I5: harness.provider.things().filter(({ id }) => !ours.has(id)).length,
    I6: receipts.reduce((sum, key) => sum + harness.bucket.bodies(key).length - 1, 0),
    I7: sent.filter(({ run }) => run.environment === 'production').length,
    I9: writesInShared(simulator),
    I11: runs.length,
    I12: items.filter(({ sk }) => sk.startsWith('QUESTION#')).length,
    I13: simulator.trace.filter(
      ({ call }) => call.method === 'write' && call.about.includes('"sk":"CLAIM"') && call.about.includes('"users"'),
    ).length,
  };
}

/** Ledger writes in scopes that had more than one lease holder. */
function writesInShared({ harness }: Simulator): number {
  const holders = new Map<string, Set<unknown>>();
  const writes = harness.memory.writes.filter(({ applied }) => applied);
  for (const write of writes) {
    const holder = write.key.sk === 'LEASE' ? setTo(write, 'holder') : undefined;
    if (holder !== undefined) holders.set(write.key.pk, (holders.get(write.key.pk) ?? new Set()).add(holder));
  }
  return writes.filter(({ key }) => key.sk.startsWith('LEDGER#') && (holders.get(key.pk)?.size ?? 0) > 1).length;
}
