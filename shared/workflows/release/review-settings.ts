import { definedFields } from '../../json/defined-fields.ts';
import type { LoadedPlan } from '../../lifecycle/plan/load-plan.ts';
import { ledgerVersions } from '../../model/approval/plan-document.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { reviewsOnce } from '../../policy/review-once.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { planStateKey } from '../../store/runs/plan-state.ts';
import { approvalSettings } from './plan-for-approval.ts';

/**
 * Prepares a merge preview for being approved, if the policy allows that. The run stays a read-only plan.
 * @param ports reading the merge result's files.
 */
export async function reviewSettings(
  ports: Ports,
  run: Run,
  { policy, onFailure }: LoadedPlan,
  protects: readonly string[],
): Promise<RunSettings> {
  if (!traitsOf(run).hasReadOnlyAccess || !reviewsOnce(policy, protects)) return {};
  const state = ledgerVersions(await readLedger(ports.table, runScope(run)));
  await ports.objects.put(planStateKey(run), JSON.stringify(state), { ifAbsent: true });
  const { expiresMs, approvers, required, allowSelf, channels } = await approvalSettings(ports, policy, protects, run);
  const previewed = definedFields({ tree: await ports.codeHost.treeId?.(run.repository, run.commit), onFailure });
  return { reviewsOnce: true, previewed, ...definedFields({ expiresMs, approvers, required, allowSelf, channels }) };
}
