import type { Effect } from '../approvals/effect.ts';
import { stateOf } from '../approvals/plan-document.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import { approversOfAll, channelsOf, expiresOf, inEnvironment, quorumOf, slackOf } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import { takeOverFirst } from '../succession/take-over-first.ts';
import type { Run } from './items.ts';
import type { LoadedPlan } from './load-plan.ts';
import { planStateKey } from './plan-state.ts';
import { prepareLines } from './prepare-lines.ts';
import { publishStart } from './publish.ts';
import { becomes } from './run-kind.ts';
import { runScope } from './run-scope.ts';
import { storeSeen } from './seen.ts';
import type { ControlWorld } from './world.ts';

/**
 * Plans an apply that requires approval, without a lease. The ledger is read before any inspection, so later changes make the plan stale (P7).
 * @param requestedEffects the effects of a dashboard request, by line. Such a run skips ownership transfer.
 */
export async function prepareGated(
  world: ControlWorld,
  unkinded: Run,
  loaded: LoadedPlan,
  protects: readonly string[],
  ticked?: ReadonlyMap<string, readonly Effect[]>,
): Promise<void> {
  const run = await becomes(world, unkinded, 'apply', undefined);
  if (!ticked) await takeOverFirst(world, run);
  const state = stateOf(await readLedger(world.table, runScope(run)));
  await world.objects.put(planStateKey(run), JSON.stringify(state), { ifAbsent: true });
  await publishStart(world, run);
  await planGated(world, run, loaded, protects, ticked);
}

/** Queues every line for planning and stores the approval settings. */
export async function planGated(
  world: ControlWorld,
  run: Run,
  loaded: LoadedPlan,
  protects: readonly string[],
  ticked?: ReadonlyMap<string, readonly Effect[]>,
): Promise<void> {
  await prepareLines(world, run, loaded, {
    kind: 'apply',
    warnings: loaded.warnings,
    gated: true,
    ...(ticked ? { approved: ticked } : {}),
    ...askedAs(world, loaded.policy, protects, run),
    ...(await storeSeen(world, run, loaded.source)),
  });
}

/** Combines the approval settings of the protected environments; the shortest expiry wins. Local runs need only one approval. */
export function askedAs(
  { stack }: Pick<ControlWorld, 'stack'>,
  policy: Policy,
  protects: readonly string[],
  run: Pick<Run, 'environment' | 'leaseTtlMs'>,
): Pick<Run, 'protects' | 'expiresMs' | 'approvers' | 'required' | 'allowSelf' | 'channels' | 'slack' | 'leaseTtlMs'> {
  const expires = protects.map((environment) => expiresOf(policy, environment));
  const approvers = approversOfAll(policy, protects);
  const channels = channelsOf(policy, protects);
  const slack = slackOf(policy, protects);
  // Keep the first round's lease duration, since the lease may already be held.
  const leaseTtlMs = run.leaseTtlMs ?? inEnvironment(policy, run.environment).leaseTtlMs;
  const told = { ...(approvers && { approvers }), ...(slack && { slack }), ...(leaseTtlMs !== undefined && { leaseTtlMs }) };
  return {
    protects,
    ...(expires.length > 0 && { expiresMs: Math.min(...expires) }),
    ...told,
    ...(channels && { channels }),
    ...quorumOf(policy, protects),
    ...(stack === 'embedded' && { required: 1 }),
  };
}
