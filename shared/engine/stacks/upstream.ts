/** A stack can read another one through remote state, data sources or stack references, so its plan is valid only once that one is applied. */

import { together } from '../../async/together.ts';
import { isWrite } from '../../model/approval/effect.ts';
import { asStackSpec } from '../../model/kinds/stack.ts';
import type { StackEntry } from '../../model/ledger/stack-entry.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';

type Linked = Pick<InspectContext, 'ports' | 'run' | 'line'>;

export async function upstreamOf({ ports, run, line }: Linked): Promise<RunLine[]> {
  const found = await together(
    (asStackSpec(line.spec)?.links?.upstream ?? []).map((id) => readRunLine(ports.table, run.id, id)),
  );
  return found.filter((one) => one !== undefined);
}

/** While planning: whether an upstream stack has to be applied first. */
export const isUnapplied = ({ result }: RunLine): boolean =>
  result?.status !== 'unchanged' && result?.status !== 'applied';

/** While applying: whether the same approval changes an upstream stack. Older versions planned both at once. */
export const isPlannedBeforeUpstream = async (job: Linked): Promise<boolean> =>
  (await upstreamOf(job)).some(({ spec }) => spec.approved?.some(isWrite));

/** An upstream stack is applied once per run. Otherwise one that always has changes, as with `timestamp()`, would keep the others waiting for ever. */
export const isAppliedUpstream = ({ run, line }: Linked, entry: StackEntry | undefined): boolean =>
  asStackSpec(line.spec)?.links?.hasDownstream === true &&
  run.round > 1 &&
  entry?.updatedBy === run.id &&
  entry.record.applied !== undefined;
