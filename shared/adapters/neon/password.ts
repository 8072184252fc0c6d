/** A Neon branch inherits its parent's passwords. An ancestor's password is only compared, never stored or returned. */

import { advised } from '../../errors/advice.ts';
import { hasCode, type Problem } from '../../errors/error.ts';
import type { Outputs } from '../../model/op/resource.ts';
import { connectionOf, type Login, type Selection } from './connection.ts';
import { unfinishedOperation, type Waiting, waitIfUnconfirmed, waiting } from './operations.ts';
import { reservedAs } from './parent.ts';
import type { NeonCall } from './provider.ts';
import { isMarkedForReset, resetPassword } from './requests.ts';
import type { BranchDetails, BranchRecord } from './responses.ts';

/**
 * Waits for a branch's operations and resets an inherited password. Gives the outputs only once the password is the branch's own.
 * Each step is decided from what Neon reports, so a crash or a duplicate continues where the last attempt stopped.
 */
export async function secureBranch(
  call: NeonCall,
  details: BranchDetails,
  ancestors: readonly BranchRecord[],
  wanted: Selection,
): Promise<Waiting | { outputs: Outputs }> {
  const { branch, operations } = details;
  for (let resets = 0; ; resets++) {
    const ready = resets === 0 && operations?.every(({ status }) => status === 'finished');
    const running = ready ? undefined : await unfinishedOperation(call, branch);
    if (running) return running;
    const { outputs, login } = await connectionOf(call, details, ancestors, wanted);
    if (!login?.sharedWith()) return { outputs };
    if (resets > 0) return waiting(`Neon branch ${branch.name} still has its inherited password`);
    try {
      await resetPassword(call, branch.id, login.role);
    } catch (error) {
      return waitIfUnconfirmed('password reset', error);
    }
  }
}

/**
 * Checks an existing branch for an inherited password. Returns `reset` if Lockkeeper marked the branch for a reset on creation. Otherwise only
 * warns, since the password may be in use.
 */
export async function checkPassword(
  call: NeonCall,
  branch: BranchRecord,
  login: Login,
): Promise<'reset' | Problem | undefined> {
  const subject = `Role ${login.role} of Neon branch ${branch.name}`;
  let ancestor: BranchRecord | undefined;
  try {
    ancestor = login.sharedWith();
  } catch (error) {
    const refused = hasCode(error, 'PROVIDER_AUTH', 'PROVIDER_INVALID');
    if (!refused || (await isMarkedForReset(call, branch))) throw error;
    return {
      code: 'PASSWORD_SHARED',
      message: `${subject} may have its parent's password: Neon refused the comparison.`,
    };
  }
  if (ancestor === undefined) return undefined;
  if (await isMarkedForReset(call, branch)) return 'reset';
  return {
    code: 'PASSWORD_SHARED',
    message: `${subject} has the same password as on ${ancestor.name}.`,
    ...advised({ verb: 'apply', first: "reset it on both branches in Neon's console" }),
  };
}

export function reservedBranchHint(branch: BranchRecord): string {
  const mayBePreview = reservedAs({ ...branch, protected: false }) === undefined;
  const unprotect = mayBePreview
    ? ' If this is the preview’s own branch, remove its protection in Neon’s console instead.'
    : '';
  return `Write \`parent: ${branch.name}\` instead of \`name\` to give each preview its own branch.${unprotect}`;
}

/** The warning for a preview whose line names the root, default or a protected branch. */
export const reservedBranchWarning = (branch: BranchRecord, reserved: string): Problem => ({
  code: 'PASSWORD_SHARED',
  message: `Neon branch ${branch.name} is ${reserved}, and this run gets its password.`,
  hint: reservedBranchHint(branch),
});
