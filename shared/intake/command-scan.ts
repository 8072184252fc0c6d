import type { CommandIntake } from '../../events/command-intake.ts';
import { LockkeeperError } from '../errors/error.ts';
import { personBehind } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import type { Repository } from '../ports/code-host.ts';
import type { ControlWorld } from '../run/world.ts';
import { startScan } from '../scans/start-scan.ts';
import { planAt } from './command-run.ts';

/**
 * Starts a scan of the default branch, regardless of the user's checkout. Using the command id as the slot makes this idempotent.
 * @throws LockkeeperError PLAN_MISSING, NOT_FOUND.
 */
export async function scanOfCommand(
  world: ControlWorld,
  repository: Repository,
  policy: Policy,
  { id, path, environment, only, person }: CommandIntake,
): Promise<string> {
  const plan = planAt(policy, path);
  const commit = await world.codeHost.defaultTip(repository);
  if (commit === undefined) throw new LockkeeperError({ code: 'NOT_FOUND', message: `Branch ${repository.defaultBranch} was not found.` });
  // Scans are read-only, so the caller does not have to be mapped to a user.
  const name = personBehind(policy, person.principal);
  return startScan(world, {
    repository,
    plan: { name: plan.name, path: plan.path },
    environment,
    commit,
    scan: { by: 'person', slot: id, ...(only === undefined ? {} : { lines: [only] }), ...(name === undefined ? {} : { person: name }) },
  });
}
