import type { Advice } from '../../../errors/advice.ts';
import { scopeOwner } from '../../../plan/scope.ts';
import { scopeAddress } from '../../../table/keys.ts';
import type { Owner } from '../../inspect/ownership/ownership-conflict.ts';

/**
 * The next step for a stack that another scope owns. Between a branch and the default branch of one environment, the
 * usual cause is an apply before the merge, and a new workspace would create every resource a second time.
 * @param stackParam the line's parameter that selects its stack.
 */
export function ownershipAdvice(owner: Owner, own: Owner, stackParam = 'workspace'): Advice {
  const ownWorkspace = `its own \`${stackParam}\`, such as \`shop-\${ctx.slug}\``;
  const [theirs, ours] = [scopeAddress(owner.scope), scopeAddress(own.scope)];
  const isSameRelease = (['repository', 'plan', 'environment'] as const).every((part) => theirs[part] === ours[part]);
  const copy = `For a separate copy, give this line ${ownWorkspace}.`;
  const branch = branchOf(theirs.scope);
  if (isSameRelease && branch !== undefined && scopeOwner(ours.scope) === 'default branch')
    return [
      {
        verb: 'forget',
        line: owner.line,
        scope: { environment: theirs.environment, branch },
        to: 'take the stack and its resources over from that branch',
        note: `Then apply again. ${copy}`,
      },
    ];
  if (isSameRelease && branchOf(ours.scope) !== undefined && scopeOwner(theirs.scope) === 'default branch')
    return [`Merge this branch to release its changes. ${copy}`];
  return [`Give this line ${ownWorkspace}, or have the other scope forget its line, which keeps the resources.`];
}

function branchOf(scope: string): string | undefined {
  const owner = scopeOwner(scope);
  return typeof owner === 'object' && 'branch' in owner ? owner.branch : undefined;
}
