import type { Effect } from '../approvals/effect.ts';
import { ledgerVersions } from '../approvals/plan-document.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import { approversOfAll, channelsOf, environmentPolicy, expiresOf, quorumOf, slackOf } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import { transferBeforePlanning } from '../succession/take-over-first.ts';
import type { Run } from './items.ts';
import type { LoadedPlan } from './load-plan.ts';
import { planStateKey } from './plan-state.ts';
import { prepareLines } from './prepare-lines.ts';
import { publishStart } from './publish.ts';
import { setRunKind } from './run-kind.ts';
import { runScope } from './run-scope.ts';
import { storeHostSnapshot } from './seen.ts';
import type { Ports } from './world.ts';

/**
 * Plans an apply that requires approval, without a lease. The ledger is read before any inspection, so later changes make the plan stale (P7).
 * @param requestedEffects the effects of a dashboard request, by line. Such a run skips ownership transfer.
 */
export async function prepareForApproval(
  ports: Ports,
  initial: Run,
  loaded: LoadedPlan,
  protects: readonly string[],
  requestedEffects?: ReadonlyMap<string, readonly Effect[]>,
): Promise<void> {
  const run = await setRunKind(ports, initial, 'apply', undefined);
  if (!requestedEffects) await transferBeforePlanning(ports, run);
  const state = ledgerVersions(await readLedger(ports.table, runScope(run)));
  await ports.objects.put(planStateKey(run), JSON.stringify(state), { ifAbsent: true });
  await publishStart(ports, run);
  await planForApproval(ports, run, loaded, protects, requestedEffects);
}

/** Queues every line for planning and stores the approval settings. */
export async function planForApproval(
  ports: Ports,
  run: Run,
  loaded: LoadedPlan,
  protects: readonly string[],
  requestedEffects?: ReadonlyMap<string, readonly Effect[]>,
): Promise<void> {
  await prepareLines(ports, run, loaded, {
    kind: 'apply',
    warnings: loaded.warnings,
    gated: true,
    ...(requestedEffects ? { approved: requestedEffects } : {}),
    ...approvalSettings(ports, loaded.policy, protects, run),
    ...(await storeHostSnapshot(ports, run, loaded.source)),
  });
}

/** Combines the approval settings of the protected environments; the shortest expiry wins. Local runs need only one approval. */
export function approvalSettings(
  { stack }: Pick<Ports, 'stack'>,
  policy: Policy,
  protects: readonly string[],
  run: Pick<Run, 'environment' | 'leaseTtlMs'>,
): Pick<Run, 'protects' | 'expiresMs' | 'approvers' | 'required' | 'allowSelf' | 'channels' | 'slack' | 'leaseTtlMs'> {
  const expires = protects.map((environment) => expiresOf(policy, environment));
  const approvers = approversOfAll(policy, protects);
  const channels = channelsOf(policy, protects);
  const slack = slackOf(policy, protects);
  // Keep the first round's lease duration, since the lease may already be held.
  const leaseTtlMs = run.leaseTtlMs ?? environmentPolicy(policy, run.environment).leaseTtlMs;
  const optional = { ...(approvers && { approvers }), ...(slack && { slack }), ...(leaseTtlMs !== undefined && { leaseTtlMs }) };
  return {
    protects,
    ...(expires.length > 0 && { expiresMs: Math.min(...expires) }),
    ...optional,
    ...(channels && { channels }),
    ...quorumOf(policy, protects),
    ...(stack === 'embedded' && { required: 1 }),
  };
}
