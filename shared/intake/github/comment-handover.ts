import { isDeepStrictEqual } from 'node:util';
import { type HandoverComment, parseHandoverComment } from '../../../events/comment-commands.ts';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import { authorizeRemoval } from '../../approvals/authorize.ts';
import { LockkeeperError, problemOf } from '../../errors/error.ts';
import { listed, quoted } from '../../errors/quoted.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { PlanSource } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { scopeName } from '../../plan/scope.ts';
import type { PullRequest, Repository } from '../../ports/code-host.ts';
import { renderRefusedCommand } from '../../render/github/refused-command.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { createRun, type NewRun } from '../../store/runs/create-run.ts';
import { selectForRemoval } from '../../workflows/release/prepare-removal.ts';
import { handoverOptions } from '../requests/handover.ts';
import { listScopeAddresses } from '../requests/scopes.ts';
import { formerPlan, listedPlan, storedPlans } from '../requests/stored-plans.ts';
import { isTransientProblem } from '../requests/transient.ts';
import { authorizeComment } from './rerun.ts';

type CommentEvent = InboundEventOf<'issue_comment'>;
type Command = NonNullable<CommentEvent['comment']['handover']>;

/**
 * Handles `/lockkeeper forget` and `/lockkeeper move` for the pull request's own scope, in each environment. They are authorized like a prune,
 * and also work after closing, when a resource could not be deleted. A refusal starts no run and gets a reply.
 */
export async function handleHandoverComment(ports: Ports, event: CommentEvent, command: Command, repository: Repository): Promise<void> {
  const verified = await authorizeComment(ports, event, repository, (body) => isDeepStrictEqual(parseHandoverComment(body), command), true);
  if ('ignored' in verified) return ports.log.info(`ignored a ${command.verb} comment: ${verified.ignored}`, { intake: event.id });
  const { id, sender, comment } = event;
  try {
    if (command.line === undefined && !command.all) throw usage(command.verb);
    const policy = await loadPolicy(ports, repository);
    const runs = await buildRuns(ports, { repository, policy, pull: verified.pull, by: sender.login }, command);
    for (const run of runs)
      await authorizeRemoval(
        ports,
        { name: sender.login, through: 'github' },
        run,
        policy,
        selectForRemoval(run, await readLedger(ports.table, runScope(run))),
      );
    for (const run of runs) await createRun(ports, `${id}#${run.scope}`, run);
  } catch (error) {
    const problem = problemOf(error);
    if (isTransientProblem(problem)) throw error;
    const asked = [command.verb, command.line ?? (command.all && '--all')].filter(Boolean).join(' ');
    const { marker, body } = renderRefusedCommand(id, {
      author: sender.login,
      asked: ports.redactor.mask(asked),
      problem: maskProblem(ports, problem),
      stack: ports.stackName,
    });
    await ports.codeHost.surfaces?.upsertComment(repository, comment.pullRequest, marker, body);
  }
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
  const options = {
    busy: 'wait',
    confirmed: true,
    ...(command.line === undefined ? {} : { only: command.line }),
    ...handoverOptions(policy, command.verb, command),
  } as const;
  const environments = new Set((await listScopeAddresses(ports, repository, scope, [])).map(({ environment }) => environment));
  const runs: NewRun[] = [];
  for (const environment of environments) {
    if (command.env !== undefined && command.env !== environment) continue;
    const holders = await findHolders(ports, policy, { repository: repository.id, environment, scope }, command);
    // The receiving plan may have a line with the same id.
    const [plan, ...others] = holders.length > 1 ? holders.filter(({ name }) => name !== options.moveTo?.plan.name) : holders;
    if (plan && others.length > 0) throw ambiguous([plan, ...others]);
    if (plan)
      runs.push({ intent: 'prune', repository, plan, environment, scope, commit: head.sha, branch: head.branch, pullRequest, triggeredBy: by, options });
  }
  if (runs.length > 0) return runs;
  throw new LockkeeperError({
    code: 'USAGE',
    message: `This pull request has no such resources${command.line === undefined ? '' : ` in line ${quoted(command.line)}`}.`,
    hint: 'A comment acts only on the pull request’s own resources. For those of a branch, use the command line.',
  });
}

/** The plans that have the resources, among those that `--plan` selects. */
async function findHolders(ports: Ports, { plans }: Policy, place: Parameters<typeof storedPlans>[1], { line, plan }: Command): Promise<PlanSource[]> {
  const stored = await storedPlans(ports, place);
  const find = (nameOrPath: string): PlanSource[] => [listedPlan(plans, nameOrPath) ?? formerPlan(plans, stored, nameOrPath) ?? []].flat();
  const holders = stored.filter(({ lines }) => (line === undefined ? lines.length > 0 : lines.includes(line))).flatMap(({ name }) => find(name));
  return plan === undefined ? holders : holders.filter(({ name }) => name === find(plan)[0]?.name);
}

const ambiguous = (plans: readonly PlanSource[]): LockkeeperError =>
  new LockkeeperError({
    code: 'USAGE',
    message: `Several plans have such resources: ${listed(plans.map(({ name }) => name))}.`,
    hint: 'Select one with --plan.',
  });

const usage = (verb: HandoverComment['verb']): LockkeeperError =>
  new LockkeeperError({
    code: 'USAGE',
    message: 'The command was not understood.',
    hint: `Give a line or --all${verb === 'move' ? ', and --to with the receiving plan. --as names the line there' : ''}. --plan and --env narrow the selection.`,
  });
