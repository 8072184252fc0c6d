/** `reset_on`: replaces a branch's data with its parent's whenever the value changes. The ledger holds the last value. */

import type { Problem } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { FieldChange, Recall } from '../../model/op/resource.ts';
import { fieldHashes, type ResolvedParams } from '../../model/op/value.ts';
import { keyText, oneValue } from '../../plan/params/param.ts';
import { startOfSecond } from '../../time/timestamps.ts';
import { branchKey } from '../params/branch-key.ts';
import { literalValue, shownLiteral } from '../params/created-fields.ts';
import { despiteCopies } from './copy-removal.ts';
import { unfinishedOperation, type Waiting, waitIfUnconfirmed } from './operations.ts';
import { reservedAs } from './parent.ts';
import { isMarkedForReset, restoreBranch } from './requests.ts';
import { type BranchRecord, lastResetOf } from './responses.ts';

export interface DueReset {
  readonly field: FieldChange;
  readonly parentId: string;
  /** An earlier attempt has reset the data, and did not finish. */
  readonly isSent: boolean;
}

interface ResetFinding {
  /** What the ledger should hold until the line has been applied. */
  readonly recall?: Recall | undefined;
  readonly due?: DueReset;
  readonly warning?: Problem;
}

/** What to record once the branch matches the line. */
export const resetRecall = (params: ResolvedParams, branch: BranchRecord): Recall | undefined =>
  oneValue(params, 'reset_on') && { reset_on: keyText(params, 'reset_on'), last_reset: lastResetOf(branch) };

/** A line that meets a branch for the first time only records the value, so adopting or moving one loses no data. */
export async function checkReset(params: ResolvedParams, branch: BranchRecord, call: OpCall): Promise<ResetFinding> {
  const recall = resetRecall(params, branch);
  if (recall === undefined)
    return call.rollsBack ? { recall: call.lastWrites?.get(branchKey(branch.name))?.recall } : {};
  const reason = await whyNotReset(branch, call);
  // mutation-point: neon.reset-only-ours
  if (reason !== undefined) return { recall, warning: ignoredReset(branch, reason) };
  const key = branchKey(branch.name);
  const { recall: before, updatingSince } = call.lastWrites?.get(key) ?? {};
  if (call.recorded?.get(key) !== branch.id || before?.['reset_on'] === recall['reset_on']) return { recall };
  // The ledger keeps the newer value, so that releasing that value again resets nothing either.
  if (call.rollsBack) return { recall: before };
  const was = before?.['reset_on']?.toString();
  const wanted = String(recall['reset_on']);
  const field: FieldChange = {
    path: 'reset_on',
    before: was === undefined ? { state: 'absent' } : shownLiteral(was),
    after: shownLiteral(wanted),
    ...fieldHashes(was, literalValue(wanted)),
  };
  const isSent =
    updatingSince !== undefined &&
    lastResetOf(branch) !== before?.['last_reset'] &&
    Date.parse(lastResetOf(branch)) >= startOfSecond(updatingSince);
  return { recall: before, due: { field, parentId: branch.parent_id ?? '', isSent } };
}

async function whyNotReset(branch: BranchRecord, call: OpCall): Promise<string | undefined> {
  const reserved = reservedAs(branch);
  if (reserved) return `it is ${reserved}`;
  if (branch.schemaOnly) return 'it is schema-only, and a reset would copy rows into it';
  return (await isMarkedForReset(call, branch)) ? undefined : 'Lockkeeper did not create it';
}

const ignoredReset = ({ name }: BranchRecord, reason: string): Problem => ({
  code: 'PARAM_IGNORED',
  message: `\`reset_on\` has no effect on Neon branch ${name}, because ${reason}.`,
  hint: 'Remove `reset_on`, or limit the line to previews with `environments`.',
});

/** Returns undefined once Neon shows the reset. Its operations may still be running. */
export async function resetData(call: OpCall, branch: BranchRecord, due: DueReset): Promise<Waiting | undefined> {
  // mutation-point: neon.reset-once
  if (due.isSent) return undefined;
  // A running operation may be a reset whose response was lost.
  const running = await unfinishedOperation(call, branch);
  if (running) return running;
  try {
    await despiteCopies(call, branch.id, () => restoreBranch(call, branch.id, due.parentId));
  } catch (error) {
    return waitIfUnconfirmed('reset from the parent', error);
  }
  // The next attempt reads the time of the reset, and the roles and databases that came with it.
  return { done: false, seconds: 1, why: `Neon branch ${branch.name} is being reset from its parent` };
}
