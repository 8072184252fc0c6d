/** Blocks a line in a cluster until a user adopts what exists, or reconciles or accepts an edit. */

import { driftWays } from '../../../advice/sentences.ts';
import { advised } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import {
  blockingCause,
  importedAddresses,
  type ObjectEdit,
  outsideEdits,
  type Permissions,
} from '../../../iac/kubernetes/blocking.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { StackPlan } from '../../../model/iac/tool-work.ts';
import { stackEntryOf } from '../../../model/kinds/stack.ts';
import { stepScope } from '../../../model/run/advice/run-steps.ts';
import { isDashboardRun, reconciles } from '../../../model/run/run.ts';
import { isAdoptRun } from '../../../store/overrides/adoption.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';
import { inStack } from '../changes/effects.ts';
import { type ResolvedStack, stackLabel } from './job.ts';
import { listAddresses } from './problem.ts';

type Context = Pick<InspectContext, 'run' | 'line' | 'ledger'>;

export const mayAdopt = ({ run, line }: Context, { stack }: ResolvedStack): boolean =>
  stack.cluster?.adopts === true || isAdoptRun(run, line.spec.id);

/**
 * What this run may do to the line beyond its plan file. A dashboard request is approved with the drift that it
 * reverts.
 */
export function permissionsOf(job: Context, resolved: ResolvedStack): Permissions {
  const { run, line, ledger } = job;
  const entry = stackEntryOf(ledger, resolved.identity);
  const hasAdopted = entry?.updatedBy === run.id || (entry?.createdBy === 'adopted' && entry.run === run.id);
  return {
    adopts: mayAdopt(job, resolved),
    reconciles: reconciles(run, line.spec.id) || isDashboardRun(run),
    ...definedFields({ ignores: line.spec.ignores }),
    ...(isAdoptRun(run, line.spec.id) && !hasAdopted && { mustAdopt: true }),
  };
}

/** @param takesOver the release itself exists, and no line manages it. */
export function findRefusal(
  job: Context,
  resolved: ResolvedStack,
  plan: StackPlan,
  takesOver: boolean,
): Problem | undefined {
  if (!resolved.stack.cluster) return undefined;
  const may = { ...permissionsOf(job, resolved), ...(takesOver && { takesOver }) };
  return refusalFor(job, resolved, plan, blockingCause(resolved.identity.key, plan, may));
}

/** @returns undefined for a cause that is not a refusal. */
export function refusalFor(
  job: Context,
  resolved: ResolvedStack,
  plan: StackPlan,
  cause: string | undefined,
): Problem | undefined {
  if (cause === 'adopt-required') return adoptRequired(job, resolved, importedAddresses(plan));
  if (cause === 'drift-changed')
    return driftChanged(job, resolved, outsideEdits(resolved.identity.key, plan, permissionsOf(job, resolved)));
  if (cause !== 'nothing-to-adopt') return undefined;
  return { code: 'NOTHING_TO_ADOPT', message: `Line ${job.line.spec.id} has nothing to adopt.` };
}

/** @param addresses the objects that exist. Empty if the release does. */
export function adoptRequired(
  { run, line }: Context,
  { stack, identity }: ResolvedStack,
  addresses: readonly string[],
): Problem {
  const { id } = line.spec;
  const [what, key] =
    addresses[0] === undefined
      ? [stackLabel(stack), identity.key]
      : [listAddresses(addresses), inStack(identity.key, addresses[0])];
  const exists = addresses.length > 1 ? 'exist and are' : 'exists and is';
  return {
    code: 'ADOPT_REQUIRED',
    message: `${what} already ${exists} not managed by Lockkeeper. Nothing was changed.`,
    ...advised({
      verb: 'adopt',
      line: id,
      scope: stepScope(run),
      to: 'manage what exists',
      note: 'Or set `adopt: true` on the line, or use another name or namespace.',
    }),
    details: { key, line: id },
  };
}

const mostPaths = 5;

/** @param edits a deleted object has no paths. */
export function driftChanged(
  { run, line }: Pick<Context, 'run' | 'line'>,
  { identity }: ResolvedStack,
  edits: readonly ObjectEdit[],
): Problem {
  const { id } = line.spec;
  const named = edits.map(({ address, paths }) => {
    const shown = [...paths.slice(0, mostPaths), ...(paths.length > mostPaths ? ['…'] : [])];
    return paths.length === 0 ? address : `${address} (${shown.join(', ')})`;
  });
  const scope = stepScope(run);
  return {
    code: 'DRIFT_CHANGED',
    message: `Line ${id} would overwrite changes made outside Lockkeeper: ${listAddresses(named)}.`,
    ...advised(
      'To keep them, set the same values in the repository. If a controller sets them, list them in the line’s `controller_fields`.',
      { verb: 'reconcile', line: id, scope, to: 'overwrite them' },
      { verb: 'accept', line: id, scope, to: 'keep them for now and release only the other lines' },
    ),
    details: {
      line: id,
      key: inStack(identity.key, edits[0]?.address ?? ''),
      ways: driftWays(false, { ...scope, line: id }),
    },
  };
}
