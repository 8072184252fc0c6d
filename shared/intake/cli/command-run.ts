import type { CommandRecord } from '../../../events/command-record.ts';
import { authorizeActor } from '../../approvals/decisions/authorize.ts';
import { codedError, usageError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Policy, PolicyPlan } from '../../model/config/policy.ts';
import { purposeOfCommand } from '../../model/run/purpose/command-purpose.ts';
import type { PlanSource, RunKind } from '../../model/run/purpose/purpose.ts';
import { runScope } from '../../model/run/run.ts';
import { planWithPath } from '../../plan/plan-path.ts';
import { scopeName } from '../../plan/scope.ts';
import { authorizeExec } from '../../policy/authorize/exec-rules.ts';
import { loginForPrincipal } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import type { Actor } from '../../store/overrides/override.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { createRun, type NewRun } from '../../store/runs/create-run.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import type { ScopeAddress } from '../../table/keys.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { inDefaultScope, plansDefaultScope } from '../requests/branch-plan.ts';
import { formerPlan, listedPlan, moveTargetIn, storedPlans } from '../requests/stored-plans.ts';

type CommandKind = Exclude<RunKind, 'drift'>;
type RunCommand = CommandRecord & { readonly intent: CommandKind };

/**
 * Builds the run for a CLI command: resolves the plan and scope, and checks that the commit is pushed.
 * @throws LockkeeperError PLAN_MISSING, COMMIT_NOT_PUSHED, NOT_FOUND, POLICY_DENIED, USAGE.
 */
export async function buildCommandRun(
  ports: Ports,
  repository: Repository,
  policy: Policy,
  given: CommandRecord & { readonly intent: CommandKind | 'forget' | 'move' },
): Promise<NewRun> {
  const command: RunCommand = {
    ...given,
    intent: given.intent === 'forget' || given.intent === 'move' ? 'prune' : given.intent,
  };
  const known = needsNoCommit.has(command.intent)
    ? listedPlan(policy.plans, command.path)
    : requirePlanAt(policy, command.path);
  const { intent, ...target } =
    command.pullRequest === undefined
      ? await onBranch(ports, repository, command)
      : await onPullRequest(ports, repository, command, command.pullRequest);
  const { environment, commit, person } = command;
  const scope = scopeName({
    pullRequest: target.pullRequest,
    branch: target.branch,
    defaultBranch: repository.defaultBranch,
  });
  const plan =
    known ?? (await requireFormerPlan(ports, policy, { repository: repository.id, environment, scope }, command.path));
  const { only, selection, orphans, confirmed, recreate, reconcile } = command;
  const verb = given.intent === 'apply' ? intent : given.intent;
  const to = verb === 'move' ? moveTargetIn(policy, given) : undefined;
  const options = {
    busy: command.intent === 'recover' ? 'fail' : 'wait',
    ...(reconcile && { reconcile }),
    ...(recreate && { recreate }),
    ...(intent === 'apply' && { wasOnBranch: true as const }),
  } as const;
  const run: NewRun = {
    repository,
    plan: { name: plan.name, path: plan.path },
    environment,
    scope,
    commit,
    ...target,
    purpose: purposeOfCommand(verb, definedFields({ only, selection, orphans, confirmed }), to),
    options,
    ...definedFields({ triggeredBy: person.name }),
  };
  // mutation-point: branch-plan.merge-preview
  if (given.intent !== 'plan' || !(await plansDefaultScope(ports, policy, run, plan.name, 'installation'))) return run;
  return {
    ...inDefaultScope(run),
    purpose: purposeOfCommand('plan', { hostBranch: run.branch, ...definedFields({ selection }) }),
  };
}

/** A plan that left the policy can still be selected where it has state. */
async function requireFormerPlan(
  ports: Pick<Ports, 'table' | 'objects'>,
  policy: Policy,
  place: Omit<ScopeAddress, 'plan'>,
  nameOrPath: string,
): Promise<PlanSource> {
  return formerPlan(policy.plans, await storedPlans(ports, place), nameOrPath) ?? requirePlanAt(policy, nameOrPath);
}

/** Finds the policy's plan with this file path. @throws LockkeeperError PLAN_MISSING. */
function requirePlanAt({ plans }: Policy, path: string): PolicyPlan {
  const plan = planWithPath(plans, path);
  if (plan) return plan;
  const message = `lockkeeper.yaml on the default branch has no plan at ${quoted(path)}. It lists ${listed(plans.map((one) => one.path))}.`;
  throw codedError('PLAN_MISSING', message, 'Select a listed plan with --plan, or add the file to `plans`.');
}

/** These run kinds use only the ledger and receipts, so they work after the branch is deleted. */
const needsNoCommit: ReadonlySet<RunKind> = new Set<RunKind>(['destroy', 'prune', 'recover']);

type RunTarget = Pick<NewRun, 'branch' | 'pullRequest'> & { readonly intent: CommandKind | 'follow' };

async function onBranch(
  ports: Pick<Ports, 'codeHost'>,
  repository: Repository,
  { intent, branch, commit }: RunCommand,
): Promise<RunTarget> {
  if (needsNoCommit.has(intent)) return { intent, branch };
  const tip = await ports.codeHost.branchTip(repository, branch);
  await assertPushed(ports, repository, commit, tip, `branch ${quoted(branch)}`);
  return { intent, branch };
}

/** An apply follows the pull request like a webhook run: only the head is applied, and resources are destroyed if it has since closed (P6). */
async function onPullRequest(
  ports: Pick<Ports, 'codeHost'>,
  repository: Repository,
  { intent, commit }: RunCommand,
  number: number,
): Promise<RunTarget> {
  const pull = await ports.codeHost.pullRequest(repository, number);
  const label = `pull request #${number}`;
  if (!pull)
    throw codedError('NOT_FOUND', `There is no ${label} in ${repository.owner}/${repository.name}.`, 'Check --pr.');
  if (pull.head.fork) {
    const message = `Cannot run ${label}: pull requests from forks cannot read secrets or apply changes.`;
    throw codedError('POLICY_DENIED', message, 'Push the branch to the repository itself.');
  }
  const { branch } = pull.head;
  if (needsNoCommit.has(intent)) return { intent, branch, pullRequest: number };
  if (intent === 'apply' && !pull.open) {
    throw usageError(`Cannot apply ${label} because it is closed.`, 'Reopen the pull request to apply it.');
  }
  await assertPushed(ports, repository, commit, pull.head.sha, label);
  return { intent: intent === 'apply' ? 'follow' : intent, branch, pullRequest: number };
}

/** Requires the commit to be on the branch. Existence is not enough, because GitHub also serves commits from forks under the parent repository. */
async function assertPushed(
  ports: Pick<Ports, 'codeHost'>,
  repository: Repository,
  commit: string,
  tip: string | undefined,
  where: string,
): Promise<void> {
  if (tip !== undefined && (await isOnBranch(ports, { repository }, commit, tip))) return;
  const message = `Commit ${commit.slice(0, 7)} is not on ${where} of ${repository.owner}/${repository.name}.`;
  throw codedError('COMMIT_NOT_PUSHED', message);
}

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
