import type { Access } from '../../model/op/access.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { keyText } from '../../plan/params/param.ts';
import { connectionOf, selectionOf } from './connection.ts';
import { reservedAs } from './parent.ts';
import { checkPassword, reservedBranchHint } from './password.ts';
import { fetchLineage, findBranchByName } from './search.ts';

/** A connection string opens its own branch and, with another host, every ancestor whose password it still has. */
export async function branchAccess(params: ResolvedParams, call: OpCall): Promise<Access | undefined> {
  const branch = await findBranchByName(call, keyText(params, 'name'));
  if (!branch) return undefined;
  const reserved = reservedAs(branch);
  if (reserved)
    return {
      production: `Neon branch ${branch.name} is ${reserved}.`,
      hint: reservedBranchHint(branch),
    };
  const selection = selectionOf(params);
  if (!selection) return {};
  const ancestors = await fetchLineage(call, [], branch.parent_id);
  const { login } = await connectionOf(call, { branch }, ancestors, selection);
  const finding = login && (await checkPassword(call, branch, login));
  // A branch that is due for a reset gives no outputs until then.
  if (finding === undefined || finding === 'reset') return {};
  return {
    production: `Neon branch ${branch.name} may still have the password of the branch that it was copied from.`,
    hint: `Reset the password of role ${login?.role} on that branch in Neon’s console, or let Lockkeeper create the branch.`,
  };
}
