import type { LineState } from '../approvals/plan-document.ts';
import { RetryLater } from './again.ts';
import type { Run } from './items.ts';
import type { Ports } from './world.ts';

/** Key of the ledger snapshot taken before a round starts planning. Written once; a repeated step reuses it. */
export const planStateKey = (run: Pick<Run, 'id' | 'round'>): string => `runs/${run.id}/state-${run.round}.json`;

export async function readPlanState(ports: Ports, run: Run): Promise<LineState[]> {
  const stored = await ports.objects.get(planStateKey(run));
  if (!stored) throw new RetryLater('the ledger snapshot for this plan is missing', 5);
  // mutation-point: plan.stored-state
  return JSON.parse(stored.body) as LineState[];
}
