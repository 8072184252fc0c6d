/** A stack can read another one through remote state, data sources or stack references, so its plan is valid only once that one is applied. */

import { together } from '../../async/together.ts';
import { isWrite } from '../../model/approval/effect.ts';
import { asStackSpec } from '../../model/kinds/stack.ts';
import type { StackEntry } from '../../model/ledger/stack-entry.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { isScan } from '../../model/run/purpose/purpose.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';

type Linked = Pick<InspectContext, 'ports' | 'run' | 'line'>;

async function upstreamOf({ ports, run, line }: Linked): Promise<RunLine[]> {
  const found = await together(
    (asStackSpec(line.spec)?.links?.upstream ?? []).map((id) => readRunLine(ports.table, run.id, id)),
  );
  return found.filter((one) => one !== undefined);
}

/** While planning: the upstream stacks that have to be applied first. A scan reports on what exists now, so it waits for none. */
export async function pendingUpstream(job: Linked): Promise<string[]> {
  if (isScan(job.run.kind)) return [];
  return (await upstreamOf(job))
    .filter(({ result }) => result?.status !== 'unchanged' && result?.status !== 'applied')
    .map(({ spec }) => spec.id);
}

/** While applying: whether the same approval changes an upstream stack. Older versions planned both at once. */
export const isPlannedBeforeUpstream = async (job: Linked): Promise<boolean> =>
  (await upstreamOf(job)).some(({ spec }) => spec.approved?.some(isWrite));

/** An upstream stack is applied once per run. Otherwise one that always has changes, as with `timestamp()`, would keep the others waiting for ever. */
export const isAppliedUpstream = ({ run, line }: Linked, entry: StackEntry | undefined): boolean =>
  asStackSpec(line.spec)?.links?.hasDownstream === true &&
  run.round > 1 &&
  entry?.updatedBy === run.id &&
  entry.record.applied !== undefined;
