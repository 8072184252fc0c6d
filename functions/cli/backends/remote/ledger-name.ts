import { codedError } from '../../../../shared/errors/error.ts';
import { formerPlan, listedPlan, storedPlans } from '../../../../shared/intake/requests/stored-plans.ts';
import { defaultPlanName } from '../../../../shared/model/config/plan.ts';
import type { PlanSource } from '../../../../shared/model/run/purpose/plan-source.ts';
import { headKey, type ScopeAddress, scopeKey } from '../../../../shared/table/keys.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import type { Store } from '../../../queries/view.ts';
import { isPlanName } from '../../checkout/project/plan-name.ts';

/**
 * The name under which a plan's state is stored, for commands that only read. A renamed plan keeps its former name until it is applied.
 * @throws LockkeeperError PLAN_MISSING for an unknown name.
 */
export async function findLedgerName(
  store: Store,
  place: Omit<ScopeAddress, 'plan'>,
  listed: readonly PlanSource[],
  nameOrPath: string,
): Promise<string> {
  const plan = listedPlan(listed, nameOrPath);
  if (plan && (await store.table.get(headKey(scopeKey({ ...place, plan: plan.name }))))) return plan.name;
  const found = formerPlan(listed, await storedPlans(store, place), plan?.path ?? nameOrPath) ?? plan;
  if (found || nameOrPath === defaultPlanName || !isPlanName(nameOrPath)) return found?.name ?? defaultPlanName;
  const message = `Plan ${quoted(nameOrPath)} is not in lockkeeper.yaml and has no state in this scope.`;
  throw codedError('PLAN_MISSING', message, 'Pass the file or name of a plan to --plan.');
}
