import { RetryLater } from '../../errors/retry-later.ts';
import type { LineState } from '../../model/approval/plan-document.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';

/** Key of the ledger snapshot taken before a round starts planning. Written once; a repeated step reuses it. */
export const planStateKey = (run: Pick<Run, 'id' | 'round'>): string => `runs/${run.id}/state-${run.round}.json`;

export async function readPlanState(ports: Pick<Ports, 'objects'>, run: Run): Promise<LineState[]> {
  const stored = await ports.objects.get(planStateKey(run));
  if (!stored) throw new RetryLater('the ledger snapshot for this plan is missing', 5);
  // mutation-point: plan.stored-state
  return JSON.parse(stored.body) as LineState[];
}
