/** Plans that have left the policy, or have another name in it, while their ledger still has resources. */

import { relative, resolve } from 'node:path';
import { advised } from '../../shared/errors/advice.ts';
import type { Problem } from '../../shared/errors/error.ts';
import { type StoredPlan, storedPlans } from '../../shared/intake/requests/stored-plans.ts';
import { definedFields } from '../../shared/json/defined-fields.ts';
import { defaultPlanName } from '../../shared/model/config/plan.ts';
import { countManaged } from '../../shared/model/ledger/entry.ts';
import { scopeOfPlan } from '../../shared/model/run/advice/run-steps.ts';
import type { PlanSource } from '../../shared/model/run/purpose/purpose.ts';
import type { EnvironmentStatus, FormerPlan } from '../../shared/model/run/status/environment-status.ts';
import { planWithPath } from '../../shared/plan/plan-path.ts';
import { mainScope } from '../../shared/plan/scope.ts';
import { count } from '../../shared/render/text/labels.ts';
import { readLedger } from '../../shared/store/ledger/ledger-line.ts';
import { scopeKey } from '../../shared/table/keys.ts';
import type { State } from './reader.ts';

export interface CurrentPlans {
  /** With paths from the repository root. */
  readonly listed: readonly PlanSource[];
  /** Set unless the state is an installation's: such a run may apply any file, and records its path from `cwd`. */
  readonly checkout?: {
    readonly root: string;
    readonly cwd: string;
    /** Whether a ledger's name is the path of a file. A plan that no policy lists can be applied, and has such a ledger. */
    isPlanFile(name: string): boolean;
  };
}

/** Keyed by the name under which each plan's ledger is stored. */
export async function findFormerPlans(
  { store, repository }: State,
  { environment, scope }: { readonly environment: string; readonly scope: string },
  current: CurrentPlans,
): Promise<Map<string, FormerPlan>> {
  const place = { repository: repository.id, environment, scope };
  const found = new Map<string, FormerPlan>();
  for (const stored of await storedPlans(store, place)) {
    if (stored.lines.length === 0 || current.listed.some(({ name }) => name === stored.name)) continue;
    const renamedTo = newNameOf(stored, current);
    if (renamedTo === undefined && current.checkout?.isPlanFile(stored.name)) continue;
    const resources = countManaged(await readLedger(store.table, scopeKey({ ...place, plan: stored.name })));
    if (resources > 0) found.set(stored.name, { resources, ...definedFields({ path: stored.paths[0], renamedTo }) });
  }
  return found;
}

function newNameOf({ paths: [path] }: StoredPlan, { listed, checkout }: CurrentPlans): string | undefined {
  if (path === undefined) return undefined;
  return planWithPath(listed, checkout ? relative(checkout.root, resolve(checkout.cwd, path)) : path)?.name;
}

/** Marks the former plans, and gives a renamed plan the release that it made under its old name. */
export async function withFormerPlans(
  state: State,
  statuses: readonly EnvironmentStatus[],
  current: CurrentPlans | undefined,
): Promise<readonly EnvironmentStatus[]> {
  if (!current) return statuses;
  const unlisted = statuses.filter(({ plan }) => !current.listed.some(({ name }) => name === plan));
  const found = new Map<string, Map<string, FormerPlan>>();
  for (const environment of new Set(unlisted.map((status) => status.environment)))
    found.set(environment, await findFormerPlans(state, { environment, scope: mainScope }, current));
  const formerOf = ({ plan, environment }: EnvironmentStatus): FormerPlan | undefined =>
    found.get(environment)?.get(plan);
  return statuses.map((status) => {
    const former = formerOf(status);
    if (former) return { ...status, former };
    const old = unlisted.find(
      (other) => other.environment === status.environment && formerOf(other)?.renamedTo === status.plan,
    );
    if (!old || status.current.state !== 'never') return status;
    return { ...status, current: { ...old.current, text: `${old.current.text} The plan was then named ${old.plan}.` } };
  });
}

/** @param place the scope, as the commands must select it. */
export function removedPlanWarning(
  plan: string,
  { resources }: FormerPlan,
  place: Parameters<typeof scopeOfPlan>[0],
  { listed }: CurrentPlans,
): Problem {
  const receiver = listed.length > 1 ? { blank: 'plan' } : (listed[0]?.name ?? defaultPlanName);
  const scope = scopeOfPlan(place, plan);
  return {
    code: 'PLAN_LEFT_BEHIND',
    message: `Plan ${plan} was removed, but still manages ${count(resources, 'resource')} in ${place.environment}.`,
    ...advised(
      {
        verb: 'move-all',
        scope,
        flags: { to: receiver },
        to: 'hand them to a plan that declares them',
      },
      { verb: 'destroy', scope, to: 'delete them' },
      { verb: 'forget-all', scope, to: 'keep them unmanaged' },
    ),
  };
}
