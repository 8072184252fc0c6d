import type { CommandRecord } from '../../../events/command-record.ts';
import { authorizeActor } from '../../approvals/decisions/authorize.ts';
import { codedError } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { purposeOfCommand } from '../../model/run/purpose/command-purpose.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { authorizeExec } from '../../policy/authorize/exec-rules.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import type { Actor } from '../../store/overrides/override.ts';
import { createRun } from '../../store/runs/create-run.ts';
import { buildCommandRun } from './command-run.ts';

/**
 * Starts the run of `exec`. It reads the plan file of the commit that the scope last applied, so the
 * caller's checkout does not matter.
 * @throws LockkeeperError POLICY_DENIED, NOT_AN_APPROVER, NOT_FOUND, PLAN_MISSING.
 */
export async function startCommandExec(
  ports: Ports,
  { repository, policy, by }: { readonly repository: Repository; readonly policy: Policy; readonly by: Actor },
  command: CommandRecord,
): Promise<string> {
  const { environment, person, exec: request } = command;
  if (!request) throw codedError('USAGE', 'The exec command names no outputs.');
  authorizeExec(policy, environment);
  // mutation-point: exec.push-access
  await authorizeActor(ports, by, { repository, policy, environments: [environment] });
  // Like a destroy, it addresses a scope and needs no pushed commit.
  const where = await buildCommandRun(ports, repository, policy, { ...command, intent: 'destroy' });
  const head = await readHead(ports.table, runScope(where));
  const commit = head?.tombstone ? undefined : head?.history.at(-1)?.sha;
  if (commit === undefined)
    throw codedError(
      'NOT_FOUND',
      `Plan ${where.plan.name} has nothing applied in ${environment}, scope ${where.scope}.`,
      'Select an open pull request with --pr, and wait for its preview.',
    );
  const exec = { ...request, program: ports.redactor.mask(request.program), principal: person.principal };
  const purpose = purposeOfCommand('plan', { exec });
  return createRun(ports, command.id, { ...where, purpose, commit, options: { busy: 'fail' } });
}
