import type { Observations } from '../state.ts';
import { runsOf } from '../state.ts';

/** The state that a redelivery or second apply must not change: resources, ledger, claims, receipts and outcomes. */
export function stateSnapshot({ harness, sent }: Observations): Record<string, unknown> {
  const items = harness.memory.items(({ sk }) => sk.startsWith('LEDGER#') || sk === 'CLAIM');
  const latest = harness.bucket.keys().filter((key) => key.endsWith('/latest.json'));
  return {
    provider: harness.provider.things(),
    sent: sent.length,
    managed: items.map(({ pk, sk, entries, scope, line }) => ({ pk, sk, entries, scope, line })),
    receipts: latest.map((key) => [key, harness.bucket.bodies(key).length]),
    runs: runsOf(harness).map(({ id, phase, outcome, round }) => ({ id, phase, outcome, round })),
  };
}

/** Names the parts that differ. */
export const differing = (before: Record<string, unknown>, after: Record<string, unknown>): string[] =>
  Object.keys(before).filter((part) => JSON.stringify(before[part]) !== JSON.stringify(after[part]));
