import type { CommandRecord } from '../../../events/command-record.ts';
import { codedError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Policy } from '../../model/config/policy.ts';
import { loginForPrincipal } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import { requirePlanAt } from './command-run.ts';

/**
 * Starts a scan of the default branch, regardless of the user's checkout. Using the command id as the slot makes this idempotent.
 * @throws LockkeeperError PLAN_MISSING, NOT_FOUND.
 */
export async function startCommandScan(
  ports: Ports,
  repository: Repository,
  policy: Policy,
  { id, path, environment, only, person }: CommandRecord,
): Promise<string> {
  const plan = requirePlanAt(policy, path);
  const commit = await ports.codeHost.defaultTip(repository);
  if (commit === undefined) throw codedError('NOT_FOUND', `Branch ${repository.defaultBranch} was not found.`);
  // Scans are read-only, so the caller does not have to be mapped to a user.
  const name = loginForPrincipal(policy, person.principal);
  const scan = {
    by: 'person',
    slot: id,
    ...(only === undefined ? {} : { lines: [only] }),
    ...definedFields({ person: name }),
  } as const;
  return startScan(ports, { repository, plan: { name: plan.name, path: plan.path }, environment, commit, scan });
}
