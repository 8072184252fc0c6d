import type { Person } from '../../../../shared/model/approval/decision.ts';
import { gitCodeHost } from '../../../../shared/platform/git/code-host.ts';
import { isProtected } from '../../../../shared/policy/policy.ts';
import { protectedFrom } from '../../../../shared/policy/promotion.ts';
import { loadPolicy } from '../../../../shared/store/repositories/load-policy.ts';
import { resolveCheckout } from '../../checkout/release.ts';
import { approvingUser, assertJobMayApprove, jobUser } from '../../ci/job-user.ts';
import type { Context } from '../../model/context.ts';

const actions = { hold: 'set a hold', unhold: 'lift a hold', undo: 'undo a release', rollback: 'roll back' } as const;

/**
 * Who sets or lifts a hold in a CI job with shared state, or takes a release back. Lifting a protected hold needs the same review as an approval.
 * @throws LockkeeperError NOT_AN_APPROVER if a protected environment is affected and the job is not the default branch's.
 */
export async function holdingUser(verb: keyof typeof actions, held: string, context: Context): Promise<Person> {
  const { environment } = context;
  const { folder, repository } = await resolveCheckout(context.cwd, environment);
  const policy = await loadPolicy({ codeHost: gitCodeHost(folder) }, repository);
  if (protectedFrom(policy, held).length > 0) assertJobMayApprove(environment, repository.defaultBranch, actions[verb]);
  const needsReview = verb === 'unhold' && isProtected(policy, held);
  return needsReview ? approvingUser({ environment: held }, context) : jobUser(environment);
}
