import { codedError } from '../../../../shared/errors/error.ts';
import { inDefaultScope, plansDefaultScope } from '../../../../shared/intake/requests/branch-plan.ts';
import { mainScope } from '../../../../shared/plan/scope.ts';
import { gitCodeHost } from '../../../../shared/platform/git/code-host.ts';
import { isProtected, policyOf } from '../../../../shared/policy/policy.ts';
import { loadPolicy } from '../../../../shared/store/repositories/load-policy.ts';
import type { Store } from '../../../queries/reader.ts';
import type { Release } from '../../checkout/release.ts';
import type { StartRequest } from '../backend.ts';
import { findKnownPlans, holderOf, type KnownPlans, selectPlan } from './select-plan.ts';

type Project = Parameters<typeof findKnownPlans>[2];

interface RunPlace {
  readonly release: Release;
  readonly known: KnownPlans;
  /** Set if the run plans this branch in the default branch's scope. */
  readonly fromBranch?: string;
}

/** The review role plans every checkout in the default branch's scope. @throws LockkeeperError STATE_ROLE */
export async function placeOfReview(store: Store, checkout: Release, project: Project): Promise<RunPlace> {
  const policy = await loadPolicy({ codeHost: gitCodeHost(checkout.folder) }, checkout.repository);
  if (!isProtected(policy, checkout.environment))
    throw codedError(
      'STATE_ROLE',
      `${checkout.environment} is not protected, and the review role plans only protected environments.`,
      'Name one with --env, or set LOCKKEEPER_STATE to the text of preview.secret.',
    );
  const release = inDefaultScope(checkout);
  return { release, known: await findKnownPlans(store, release, project), fromBranch: checkout.branch };
}

/** The checkout's own scope, except for a plan of an environment that is released after the merge. */
export async function placeOfRun(
  store: Store,
  { intent, options, plan }: StartRequest,
  checkout: Release,
  project: Project,
): Promise<RunPlace> {
  const own = { release: checkout, known: await findKnownPlans(store, checkout, project) };
  if (intent !== 'plan' || options.exec || checkout.scope === mainScope) return own;
  // The run itself reports a policy that cannot be read.
  const policy = await loadPolicy({ codeHost: gitCodeHost(checkout.folder) }, checkout.repository).catch(() =>
    policyOf(),
  );
  const name = holderOf(own.known, selectPlan(own.known, plan));
  if (!(await plansDefaultScope(store, policy, checkout, name, 'local'))) return own;
  const release = inDefaultScope(checkout);
  return { release, known: await findKnownPlans(store, release, project), fromBranch: checkout.branch };
}
