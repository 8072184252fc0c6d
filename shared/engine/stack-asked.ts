/** Derives a stack's tool command from what was approved for its line. */
import type { Effect } from '../approvals/effect.ts';
import { sealedUnder } from '../secrets/seal.ts';
import { openerOf } from '../stacks/kept-object.ts';
import { entryOf } from './evidence.ts';
import { approvedChanges, headOf, savedIn } from './stack-effects.ts';
import { type Asked, lookOf, type StackInHand } from './stack-job.ts';
import type { ApplyingStack } from './stack-record.ts';

/** False if the stack was approved while still pending, because approvers have not seen its plan. */
export const isApproved = (hand: StackInHand, approved: readonly Effect[]): boolean =>
  savedIn(approved.filter(({ address }) => address === headOf(hand.identity).address)) !== undefined || approvedChanges(hand.identity.key, approved).length > 0;

/** Whether an earlier round or attempt applied this exact saved plan. If so, the stack is replanned to check that no changes remain (P7). */
export function isApplied({ ledger, hand }: ApplyingStack, approved: readonly Effect[]): boolean {
  const saved = savedIn(approved)?.sha256;
  return saved !== undefined && entryOf(ledger, hand.identity)?.stack?.applied === saved;
}

/** Checks that the saved plan exists and was encrypted with the installation's current key. The tool job verifies its hash. */
export async function savedIsThere({ world, line }: ApplyingStack): Promise<boolean> {
  const saved = line.spec.stack?.saved;
  if (saved === undefined || sealedUnder(saved.sealed) !== world.keys.sealing.id) return false;
  return (await world.objects?.get(saved.object)) !== undefined;
}

/** Applies the approved saved plan if there is one. Otherwise plans and applies in one job, limited to the approved changes if the line has an approval. */
export function askedOf(job: ApplyingStack): Asked {
  const { world, run, line, hand } = job;
  const { approved, stack } = line.spec;
  const saved = approved && savedIn(approved);
  const look = lookOf(run.options.ticked !== undefined);
  if (!approved) return { do: 'plan-and-apply', lock: true, ...look };
  const changes = approvedChanges(hand.identity.key, approved);
  if (!saved || !stack?.saved || isApplied(job, approved)) return { do: 'plan-and-apply', lock: true, ...look, approved: { changes } };
  const { sha256, lineage, serial } = saved;
  const state = lineage === undefined || serial === undefined ? {} : { state: { lineage, serial } };
  return { do: 'apply', lock: true, ...look, drift: false, approved: { plan: { ...openerOf(world.keys, stack.saved), sha256 }, ...state, changes } };
}
