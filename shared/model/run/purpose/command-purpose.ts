/** Turns the verb and flags of a command, as the CLI or a comment gives them, into a purpose. */

import type { ExecRequest } from '../../../../events/exec-request.ts';
import type { Selection } from '../../../../events/selection.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { MoveTarget, Purpose, Selected } from './purpose.ts';

/** `follow` is an `apply` of a pull request's head. */
type Verb = 'plan' | 'apply' | 'follow' | 'destroy' | 'prune' | 'forget' | 'move' | 'recover';

export interface CommandOptions {
  /** Makes a plan or apply partial. */
  readonly selection?: Selection;
  /** Limits a prune, forget or move to this line. */
  readonly only?: string;
  /** Limits a forget to orphans. */
  readonly orphans?: true;
  /** Without it, a prune or recovery only lists what it would do. */
  readonly confirmed?: true;
  /** Makes a plan read outputs for a program. */
  readonly exec?: ExecRequest & { readonly principal?: string };
  /** The branch whose files a plan compares with the default branch's scope, as the code host or a checkout has it. */
  readonly hostBranch?: string;
  readonly checkoutBranch?: string;
}

/** Ignores the options that the verb does not take. @param to where a `move` transfers to. */
export function purposeOfCommand(verb: Verb, options: CommandOptions, to?: MoveTarget): Purpose {
  const { selection, only, orphans, confirmed, exec, hostBranch, checkoutBranch } = options;
  if (exec) return { name: 'exec', request: exec };
  if (hostBranch !== undefined) return { name: 'branch-plan', branch: hostBranch, ...definedFields({ selection }) };
  if (checkoutBranch !== undefined)
    return { name: 'local-branch-plan', branch: checkoutBranch, ...definedFields({ selection }) };
  if (verb === 'plan') return { name: 'plan', ...definedFields({ selection }) };
  if (verb === 'apply' || verb === 'follow') return applyPurpose(verb, selection && { selection });
  if (verb === 'destroy') return { name: 'destroy' };
  if (verb === 'recover') return { name: confirmed ? 'recover' : 'preview-recovery' };
  const ofLine = definedFields({ line: only });
  if (!confirmed) return { name: 'list-orphans', ...ofLine };
  if (verb === 'prune') return { name: 'prune', ...ofLine };
  if (verb === 'forget') return { name: 'forget', ...ofLine, ...definedFields({ orphans }) };
  if (!to) throw new TypeError('A move needs the plan that receives the resources.');
  return { name: 'move', to, ...ofLine };
}

/** A release or an apply, of the selected lines or else of all. */
export function applyPurpose(verb: 'apply' | 'follow', selected: Selected | undefined): Purpose {
  if (verb === 'follow') return selected ? { name: 'partial-release', ...selected } : { name: 'release' };
  return selected ? { name: 'partial-apply', ...selected } : { name: 'apply' };
}
