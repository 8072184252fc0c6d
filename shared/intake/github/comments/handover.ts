import type { CommentCommand } from '../../../../events/comments/comment-commands.ts';
import { authorizeRemoval } from '../../../approvals/decisions/authorize.ts';
import { type LockkeeperError, usageError } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { purposeOfCommand } from '../../../model/run/purpose/command-purpose.ts';
import type { PlanSource } from '../../../model/run/purpose/purpose.ts';
import { runScope } from '../../../model/run/run.ts';
import { scopeName } from '../../../plan/scope.ts';
import type { PullRequest, Repository } from '../../../ports/code-host.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { createRun, type NewRun } from '../../../store/runs/create-run.ts';
import { listed, quoted } from '../../../text/quoted.ts';
import { selectForRemoval } from '../../../workflows/release/prepare-removal.ts';
import { listScopeAddresses } from '../../requests/scopes.ts';
import { formerPlan, listedPlan, moveTargetIn, storedPlans } from '../../requests/stored-plans.ts';
import type { CommentRequest } from './request.ts';
import { findTarget, refuseNamesInText, startOf } from './scopes.ts';

type Command = NonNullable<CommentCommand['handover']>;

/**
 * Handles `forget` and `move` for the pull request's own scope, in each environment. They are authorized like a prune,
 * and also work after closing, when a resource could not be deleted. A refusal starts no run and gets a reply.
 */
export async function handleHandoverComment(
  ports: Ports,
  request: CommentRequest,
  command: Command,
): Promise<undefined> {
  const { event, repository } = request;
  const { pull } = await findTarget(ports, request);
  if (command.line === undefined && !command.all) throw usage(command.verb);
  const policy = await loadPolicy(ports, repository);
  const by = { name: event.sender.login, through: 'github' } as const;
  const runs = await buildRuns(ports, { repository, policy, pull, by: by.name }, command);
  await refuseNamesInText(ports, request, runs, command.line);
  for (const run of runs) {
    const ledger = await readLedger(ports.table, runScope(run));
    await authorizeRemoval(ports, by, run, policy, selectForRemoval({ request: run }, ledger));
  }
  for (const run of runs) await createRun(ports, startOf(request, run), run);
}

interface Target {
  readonly repository: Repository;
  readonly policy: Policy;
  readonly pull: PullRequest;
  readonly by: string;
}

async function buildRuns(ports: Ports, { repository, policy, pull, by }: Target, command: Command): Promise<NewRun[]> {
  const { number: pullRequest, head } = pull;
  const scope = scopeName({ pullRequest, branch: head.branch, defaultBranch: repository.defaultBranch });
  const to = command.verb === 'move' ? moveTargetIn(policy, command) : undefined;
  const limits = definedFields({ only: command.line, orphans: command.orphans });
  const purpose = purposeOfCommand(command.verb, { ...limits, confirmed: true }, to);
  const environments = new Set(
    (await listScopeAddresses(ports, repository, scope, [])).map(({ environment }) => environment),
  );
  const runs: NewRun[] = [];
  for (const environment of environments) {
    if (command.env !== undefined && command.env !== environment) continue;
    const holders = await findHolders(ports, policy, { repository: repository.id, environment, scope }, command);
    // The receiving plan may have a line with the same id.
    const [plan, ...others] = holders.length > 1 ? holders.filter(({ name }) => name !== to?.plan.name) : holders;
    if (plan && others.length > 0) throw ambiguous([plan, ...others]);
    if (plan)
      runs.push({
        purpose,
        repository,
        plan,
        environment,
        scope,
        commit: head.sha,
        branch: head.branch,
        pullRequest,
        triggeredBy: by,
        options: { busy: 'wait' },
      });
  }
  if (runs.length > 0) return runs;
  throw usageError(
    `This pull request has no such resources${command.line === undefined ? '' : ` in line ${quoted(command.line)}`}.`,
    'A comment acts only on the pull request’s own resources. For those of a branch, use the command line.',
  );
}

/** The plans that have the resources, among those that `--plan` selects. */
async function findHolders(
  ports: Ports,
  { plans }: Policy,
  place: Parameters<typeof storedPlans>[1],
  { line, plan }: Command,
): Promise<PlanSource[]> {
  const stored = await storedPlans(ports, place);
  const find = (nameOrPath: string): PlanSource[] =>
    [listedPlan(plans, nameOrPath) ?? formerPlan(plans, stored, nameOrPath) ?? []].flat();
  const holders = stored
    .filter(({ lines }) => (line === undefined ? lines.length > 0 : lines.includes(line)))
    .flatMap(({ name }) => find(name));
  return plan === undefined ? holders : holders.filter(({ name }) => name === find(plan)[0]?.name);
}

const ambiguous = (plans: readonly PlanSource[]): LockkeeperError =>
  usageError(`Several plans have such resources: ${listed(plans.map(({ name }) => name))}.`, 'Select one with --plan.');

const usage = (verb: Command['verb']): LockkeeperError =>
  usageError(
    'The command was not understood.',
    `Give a line or --all${verb === 'move' ? ', and --to with the receiving plan. --as names the line there' : ''}. --plan and --env narrow the selection.`,
  );
