import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';

/** A repair, or a rollback whose deployment stays, is approved for values. Its redeploy must not change the code. */
export async function atServedCommit<Bound extends { readonly op: Op; readonly call: OpCall }>(
  { redeploy }: LineSpec,
  bound: Bound,
): Promise<Bound> {
  const { op, call } = bound;
  const sha = redeploy?.keepsCode && (await op.redeploy?.servedCommit?.(redeploy.group, call));
  return sha ? { ...bound, call: { ...call, context: { ...call.context, sha } } } : bound;
}
