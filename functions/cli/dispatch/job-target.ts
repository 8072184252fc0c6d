import { spelled } from '../../../events/command-spelling.ts';
import { hasCode, type LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import type { PlanEvents, Policy } from '../../../shared/model/config/policy.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import { isProtected } from '../../../shared/policy/policy.ts';
import { findPendingApproval } from '../../../shared/store/approvals/find-request.ts';
import { findRun } from '../../../shared/store/runs/find-run.ts';
import { listed } from '../../../shared/text/quoted.ts';
import type { Backend } from '../backends/backend.ts';
import { ciFacts } from '../checkout/git/ci-variables.ts';
import { isFile } from '../checkout/project/plan-name.ts';
import type { Checkout } from '../checkout/release.ts';
import { assertJobMayApprove } from '../ci/job-user.ts';
import type { Context } from '../model/context.ts';
import { isReadingCommand } from '../model/read-only.ts';
import type { TypedCommand } from './typed-command.ts';

export interface DispatchJob extends Checkout {
  readonly environment: string;
  /** That of the default branch. */
  readonly policy: Policy;
}

type JobScope = { readonly [Field in 'environment' | 'pullRequest' | 'branch']?: Run[Field] | undefined };

const follows = ({ policy, environment }: DispatchJob, event: keyof PlanEvents): boolean =>
  policy.plans.some(({ events }) => events[event].includes(environment));

/** The run that the command would act on, if it names one. @throws LockkeeperError NOT_FOUND */
export async function namedRun({ invocation, rule }: TypedCommand, backend: Backend): Promise<Run | undefined> {
  const { run = '', digest = '' } = invocation;
  if (rule.subject === 'run') return backend.read(({ store, repository }) => findRun(store, repository.id, run));
  if (rule.subject !== 'request') return undefined;
  try {
    return (await backend.read(({ store, repository }) => findPendingApproval(store, repository.id, digest))).run;
  } catch (error) {
    // The command itself says what became of the request.
    if (hasCode(error, 'QUESTION_UNKNOWN')) return undefined;
    throw error;
  }
}

/** Returns the pull request that the command is for, if any. @throws LockkeeperError USAGE, NOT_AN_APPROVER */
export function checkJobTarget(
  typed: TypedCommand,
  run: JobScope | undefined,
  job: DispatchJob,
  variables: Context['environment'],
): number | undefined {
  const { env, pr, branch } = typed.invocation;
  const place = run ?? { pullRequest: pr ?? ciFacts(variables).pullRequest ?? undefined, branch };
  const other = [env, run?.environment].find((name) => name !== undefined && name !== job.environment);
  if (other !== undefined)
    throw usageError(
      `The command is for ${other}, and this job has the secrets of ${job.environment}.`,
      `Start it again, and choose the environment ${other}.`,
    );
  if (follows(job, 'pullRequest') && !isProtected(job.policy, job.environment))
    checkPreview(typed, place, job, variables);
  else checkRelease(typed, place, job, variables);
  return place.pullRequest;
}

/** No close would remove what a command creates outside a pull request. */
function checkPreview(
  { invocation, rule }: TypedCommand,
  place: JobScope,
  job: DispatchJob,
  variables: Context['environment'],
): void {
  if (invocation.command === 'status' && !follows(job, 'push'))
    throw usageError(
      `status lists the releases of ${job.repository.defaultBranch}, and ${job.environment} is for pull requests.`,
      'For releases, choose another environment.',
      {
        verb: 'list-resources',
        scope: { environment: job.environment, pullRequest: place.pullRequest },
        when: 'For a preview',
        how: place.pullRequest === undefined ? 'with --pr' : undefined,
      },
    );
  if (place.pullRequest !== undefined || (rule.subject !== 'files' && rule.subject !== 'scope')) return;
  if (rule.subject === 'scope' && place.branch !== undefined) return;
  const own = ciFacts(variables).branch;
  const isRelease = follows(job, 'push') && own === job.repository.defaultBranch;
  if ((place.branch ?? own) === own && (isRelease || isReadingCommand(invocation.command, invocation))) return;
  throw usageError(
    `In ${job.environment}, ${spelled(invocation.command)} needs a pull request.`,
    'Add --pr and its number to the command, or choose another environment.',
  );
}

function checkRelease(
  { invocation, rule }: TypedCommand,
  place: JobScope,
  job: DispatchJob,
  variables: Context['environment'],
): void {
  const { defaultBranch } = job.repository;
  assertJobMayApprove(variables, defaultBranch, `run commands in ${job.environment}`);
  // mutation-point: dispatch.merged-only
  if (place.pullRequest !== undefined || (place.branch ?? defaultBranch) !== defaultBranch) throw unmergedCode(job);
  const paths = job.policy.plans.map(({ path }) => path);
  // A file with a plan's name would be read in its place.
  const named = isFile(job.folder, invocation.plan)
    ? undefined
    : job.policy.plans.find(({ name }) => name === invocation.plan);
  const plan = named?.path ?? invocation.plan;
  const isListed = paths.some((path) => planSpellings(path).includes(plan.replace(/^\.\//, '')));
  if (rule.subject === 'files' && !invocation.allPlans && !isListed)
    throw usageError(
      `The policy does not list the plan ${invocation.plan}.`,
      `Pass --plan with one of ${listed(paths)}.`,
    );
}

const unmergedCode = ({ environment, repository }: DispatchJob): LockkeeperError =>
  usageError(
    `Only ${repository.defaultBranch} runs with the secrets of ${environment}.`,
    'For a pull request, choose the environment of its preview.',
  );
