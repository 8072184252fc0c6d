import { liveLeases } from '../../../support/invariants/consistency.ts';
import { type Observations, runsOf } from '../state.ts';

/** Delivery budgets: enough for any run, but not for a loop. */
const perLine = 25;
const perRun = 60;

/** I11: after the last fault, every run ends or waits for an event or approval, within a bounded number of deliveries. */
export function unfinished(stage: Observations): string[] {
  const { harness } = stage;
  const runs = runsOf(harness);
  const moving = runs.filter((run) => !['done', 'waiting', 'awaiting'].includes(run.phase));
  const bound = runs.length * (perRun + perLine * (stage.plan.length + 6));
  const open = harness.memory.items((item) => item['kind'] === 'intake' && item['status'] === 'recorded');
  return [
    ...moving.map((run) => `I11: run ${run.id} is stuck in ${run.phase}`),
    ...liveLeases(harness).map((violation) => `I11: ${violation}`),
    ...open.map((intake) => `I11: intake ${String(intake['id'])} was never looked at`),
    ...harness.queues.waiting().map((message) => `I11: a message is left: ${JSON.stringify(message)}`),
    ...(stage.deliveries > bound ? [`I11: ${stage.deliveries} deliveries for ${runs.length} runs`] : []),
  ];
}
