import { asStackSpec, stackEntryOf } from '../../model/kinds/stack.ts';
import { planAppliedBy } from './state/entry.ts';
/** Derives a stack's tool command from what was approved for its line. */

import { unwrapObjectKey } from '../../iac/jobs/stored-object.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { encryptionKeyIdOf } from '../../secrets/encryption.ts';
import { approvedChanges, savedPlanOf, stackHeadEffect } from './changes/effects.ts';
import { driftOptions, type ResolvedStack, type StackCommand } from './job/job.ts';
import type { StackApplyContext } from './state/record.ts';

/** False if the stack was approved while still pending, because approvers have not seen its plan. */
export const isApproved = (resolved: ResolvedStack, approved: readonly Effect[]): boolean =>
  savedPlanOf(approved.filter(({ address }) => address === stackHeadEffect(resolved.identity).address)) !== undefined ||
  approvedChanges(resolved.identity.key, approved).length > 0;

/** Whether an earlier round or attempt of this run applied this exact saved plan. If so, the stack is replanned to check that no changes remain (P7). */
export function isApplied({ run, ledger, resolved }: StackApplyContext, approved: readonly Effect[]): boolean {
  const saved = savedPlanOf(approved)?.sha256;
  return saved !== undefined && planAppliedBy(run.id, ledger, stackEntryOf(ledger, resolved.identity)) === saved;
}

/** Checks that the saved plan exists and was encrypted with the installation's current key. The tool job verifies its hash. */
export async function isSavedPlanAvailable({ ports, line }: StackApplyContext): Promise<boolean> {
  const saved = asStackSpec(line.spec)?.settings.saved;
  if (saved === undefined || encryptionKeyIdOf(saved.sealed) !== ports.keys.sealing.id) return false;
  return (await ports.objects?.get(saved.object)) !== undefined;
}

/** Applies the approved saved plan if there is one. Otherwise plans and applies in one job, limited to the approved changes if the line has an approval. */
export function buildApplyCommand(job: StackApplyContext): StackCommand {
  const { ports, line, resolved } = job;
  const { approved } = line.spec;
  const stack = resolved.given;
  const saved = approved && savedPlanOf(approved);
  const driftCheck = driftOptions(job);
  if (!approved) return { do: 'plan-and-apply', lock: true, ...driftCheck };
  const changes = approvedChanges(resolved.identity.key, approved);
  if (!saved || !stack.saved || isApplied(job, approved))
    return { do: 'plan-and-apply', lock: true, ...driftCheck, approved: { changes } };
  const { sha256, lineage, serial } = saved;
  const state = lineage === undefined || serial === undefined ? {} : { state: { lineage, serial } };
  return {
    do: 'apply',
    lock: true,
    ...driftCheck,
    drift: false,
    approved: { plan: { ...unwrapObjectKey(ports.keys, stack.saved), sha256 }, ...state, changes },
  };
}
