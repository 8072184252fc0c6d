/** Plans that have left the policy, or have another name in it, while their ledger still has resources. */

import { realpathSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { advised } from '../../../shared/errors/advice.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { type StoredPlan, storedPlans } from '../../../shared/intake/requests/stored-plans.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import { defaultPlanPath } from '../../../shared/model/config/plan.ts';
import { countManaged } from '../../../shared/model/ledger/entry.ts';
import type { EnvironmentStatus, FormerPlan } from '../../../shared/model/run/environment-status.ts';
import type { PlanSource } from '../../../shared/model/run/plan-source.ts';
import { scopeOfPlan } from '../../../shared/model/run/run-steps.ts';
import { planWithPath } from '../../../shared/plan/plan-path.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { scopeKey } from '../../../shared/table/keys.ts';
import { listedPlans } from '../checkout/listed-plans.ts';
import { isFile, isPlanName } from '../checkout/plan-name.ts';
import { repositoryRoot } from '../checkout/project-folder.ts';
import { defaultPlanName } from '../model/chosen-plan.ts';
import type { Target } from '../model/input.ts';
import type { State } from './backend.ts';

export interface CurrentPlans {
  /** With paths from the repository root. */
  readonly listed: readonly PlanSource[];
  /** Set unless the state is an installation's: such a run may apply any file, and records its path from `cwd`. */
  readonly checkout?: { readonly root: string; readonly cwd: string };
}

/** Undefined if the policy is too broken to tell. */
export async function currentPlansIn(
  cwd: string,
  repository: State['repository'],
  { installation }: Pick<Target, 'installation'>,
): Promise<CurrentPlans | undefined> {
  const root = realpathSync(repositoryRoot(cwd));
  const { plans, problem } = await listedPlans({ folder: root, repository });
  const listed = plans.length > 0 ? plans : [{ name: defaultPlanName, path: defaultPlanPath }];
  if (problem) return undefined;
  return installation === undefined ? { listed, checkout: { root, cwd: realpathSync(cwd) } } : { listed };
}

/** By the name that their ledger has. */
export async function findFormerPlans(
  { store, repository }: State,
  { environment, scope }: { readonly environment: string; readonly scope: string },
  current: CurrentPlans,
): Promise<Map<string, FormerPlan>> {
  const place = { repository: repository.id, environment, scope };
  const found = new Map<string, FormerPlan>();
  for (const stored of await storedPlans(store, place)) {
    if (stored.lines.length === 0 || current.listed.some(({ name }) => name === stored.name)) continue;
    const renamedTo = heirOf(stored, current);
    if (renamedTo === undefined && isUnlistedFile(stored, current)) continue;
    const resources = countManaged(await readLedger(store.table, scopeKey({ ...place, plan: stored.name })));
    if (resources > 0) found.set(stored.name, { resources, ...definedFields({ path: stored.paths[0], renamedTo }) });
  }
  return found;
}

function heirOf({ paths: [path] }: StoredPlan, { listed, checkout }: CurrentPlans): string | undefined {
  if (path === undefined) return undefined;
  return planWithPath(listed, checkout ? relative(checkout.root, resolve(checkout.cwd, path)) : path)?.name;
}

/** Outside an installation, a file that no policy lists can be applied. Its ledger is named after its path. */
const isUnlistedFile = ({ name }: StoredPlan, { checkout }: CurrentPlans): boolean =>
  checkout !== undefined && !isPlanName(name) && isFile(checkout.root, name);

/** Marks the former plans, and gives a renamed plan the release that it made under its old name. */
export async function withFormerPlans(
  state: State,
  statuses: readonly EnvironmentStatus[],
  current: CurrentPlans | undefined,
): Promise<readonly EnvironmentStatus[]> {
  if (!current) return statuses;
  const unlisted = statuses.filter(({ plan }) => !current.listed.some(({ name }) => name === plan));
  const found = new Map<string, Map<string, FormerPlan>>();
  for (const environment of new Set(unlisted.map((one) => one.environment)))
    found.set(environment, await findFormerPlans(state, { environment, scope: mainScope }, current));
  const formerOf = ({ plan, environment }: EnvironmentStatus): FormerPlan | undefined =>
    found.get(environment)?.get(plan);
  return statuses.map((status) => {
    const former = formerOf(status);
    if (former) return { ...status, former };
    const old = unlisted.find(
      (one) => one.environment === status.environment && formerOf(one)?.renamedTo === status.plan,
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
  const heir = listed.length > 1 ? { blank: 'plan' } : (listed[0]?.name ?? defaultPlanName);
  const scope = scopeOfPlan(place, plan);
  return {
    code: 'PLAN_LEFT_BEHIND',
    message: `Plan ${plan} was removed, but still manages ${count(resources, 'resource')} in ${place.environment}.`,
    ...advised(
      {
        verb: 'move-all',
        scope,
        flags: { to: heir },
        to: 'hand them to a plan that declares them',
      },
      { verb: 'destroy', scope, to: 'delete them' },
      { verb: 'forget-all', scope, to: 'keep them unmanaged' },
    ),
  };
}
