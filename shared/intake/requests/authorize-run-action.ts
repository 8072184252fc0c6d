import { authorizeActor } from '../../approvals/decisions/authorize.ts';
import type { ApproverPorts } from '../../approvals/decisions/eligible-approvers.ts';
import { authorizeHold, type HeldPlace } from '../../approvals/holds/hold-voters.ts';
import { affectedEnvironments } from '../../lifecycle/control/cancel.ts';
import { isVerifiedByGitHub, type Person } from '../../model/approval/decision.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import type { Actor } from '../../store/overrides/override.ts';

/** The user as a stored confirmation or line command names them. `through` says who verified their identity: GitHub for a comment and for the console. */
export function actorOf(person: Person): Actor {
  const { name, through, principal } = person;
  if (isVerifiedByGitHub(person)) return { name, through: 'github' };
  return through === 'aws' && principal !== undefined ? { name, through, principal } : { name, through: 'machine' };
}

/**
 * Requires the user to be authorized in the run's environments. Undoing protected changes still requires approval.
 * @throws LockkeeperError NOT_AN_APPROVER, APPROVER_NOT_A_PERSON
 */
export async function authorizeRunAction(
  ports: ApproverPorts,
  place: Omit<HeldPlace, 'environment'>,
  person: Person,
  verb: 'cancel' | 'undo' | 'retry',
  run: Run,
): Promise<void> {
  // Like "Re-run" on its check, retrying an event's run needs only write access.
  const environments = verb === 'retry' && followsBranch(run) ? [] : affectedEnvironments(run);
  await authorizeActor(ports, actorOf(person), { ...place, environments });
  if (verb === 'retry' && hasPurpose(run, 'rollback'))
    await authorizeHold(ports, { ...place, environment: run.environment }, person);
}
