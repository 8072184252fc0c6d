import { type Observations, runsOf } from '../state.ts';
import { lastRunOf } from './table-writes.ts';

/** I4: planning writes to neither the provider nor the ledger. */
export function writtenByPlans({ harness, sent }: Observations): string[] {
  const plans = new Set(runsOf(harness).flatMap((run) => (run.request.intent === 'plan' ? [run.id] : [])));
  return [
    ...sent
      .filter(({ run }) => plans.has(run.id) || run.phase === 'planning')
      .map((one) => `I4: planning run ${one.run.id} sent ${one.method} ${one.name}`),
    ...harness.memory.writes
      .filter((write) => write.applied && write.key.sk.startsWith('LEDGER#') && plans.has(lastRunOf(write) ?? ''))
      .map((write) => `I4: plan ${lastRunOf(write)} wrote ${write.key.pk} ${write.key.sk}`),
  ];
}
