import type { Details } from '../../../errors/detail-fields.ts';
import type { Problem } from '../../../errors/error.ts';
import type { Op } from '../../../model/op/op.ts';
import type { ResourceChange } from '../../../model/op/resource.ts';
import { scopeText } from '../../../table/keys.ts';

/** Builds the refusal for a resource that belongs to another line, in this scope or another. `owner.scope` is a scope key. */
export function ownedByOther(op: Pick<Op, 'adapter'>, change: ResourceChange, owner: Owner, own: Owner): Problem {
  const details: Details<'OWNED_BY_OTHER_SCOPE'> = { key: change.key, owner: { scope: owner.scope, line: owner.line } };
  if (owner.scope === own.scope && owner.mayBeFormer)
    return {
      code: 'OWNED_BY_OTHER_SCOPE',
      message: `${change.label} at ${op.adapter} belongs to line ${owner.line}, which is still in the plan.`,
      hint: `To move it to line ${own.line}, give line ${owner.line} a new id and apply the whole plan. The old id is free after that. If both lines still need it, remove it from one.`,
      details,
    };
  if (owner.scope === own.scope)
    return { ...duplicateResourceProblem(op.adapter, change.label, [owner.line, own.line]), details };
  return {
    code: 'OWNED_BY_OTHER_SCOPE',
    message: `${change.label} at ${op.adapter} belongs to ${ownerText(owner)}.`,
    ...(change.kind === 'create' && { hint: notFoundHint(op) }),
    details,
  };
}

/** The usual advice, to declare the owner's values, does not help if the line cannot find the resource at the provider. */
const notFoundHint = ({ adapter }: Pick<Op, 'adapter'>): string =>
  `This line did not find the resource. Give it one of its own, or apply the owner first and declare the same values.${adapter === 'http' ? ' If the line has a `find` whose list has several pages, add paging keys to it.' : ''}`;

export interface Owner {
  readonly scope: string;
  readonly line: string;
  /** The ledger records the resource under this line, but the plan file may no longer declare it there. */
  readonly mayBeFormer?: boolean;
}

/** Builds the refusal for a resource that two lines of one plan both declare. */
export const duplicateResourceProblem = (
  adapter: string,
  label: string,
  [first, second]: readonly [string, string],
): Problem => ({
  code: 'OWNED_BY_OTHER_SCOPE',
  message: `Lines ${first} and ${second} both declare ${label} at ${adapter}.`,
  hint: 'Remove the resource from one of the two lines.',
});

export const ownerText = ({ scope, line }: { readonly scope: string; readonly line: string }): string =>
  `line ${line} of scope ${scopeText(scope)}`;
