/** Who decides when a CI job runs `approve` or `reject`. All of it is what the host reports: none of it is verified. */

import { z } from 'zod';
import { commandOf } from '../../../shared/advice/command.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { codedError, hasCode, type LockkeeperError, problemOf } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { CiReport, Person } from '../../../shared/model/approval/decision.ts';
import { capitalize, listed } from '../../../shared/text/quoted.ts';
import { ciActor, ciFacts, detachedCiFacts, githubEvent } from '../checkout/git/ci-variables.ts';
import type { Context } from '../model/context.ts';

type Environment = Context['environment'];

/** GitHub's events that a pull request's author can cause, even if the job then runs on the default branch. */
const pullRequestEvents = /^(pull_request.*|issue_comment|merge_group)$/;

/**
 * Reads only the host's variables: flags and `LOCKKEEPER_CTX_*` say what to release, not where the job runs.
 * @throws LockkeeperError NOT_AN_APPROVER
 */
export function assertJobMayApprove(environment: Environment, knownDefault: string, action = 'approve'): void {
  const facts = { ...detachedCiFacts(environment), ...ciFacts(environment) };
  const { branch, pullRequest, defaultBranch = knownDefault } = facts;
  const cause = githubEvent(environment['GITHUB_EVENT_PATH']).workflow_run?.event ?? environment['GITHUB_EVENT_NAME'];
  const hint = `${capitalize(action)} in a job of ${defaultBranch} that runs in a protected CI environment.`;
  // mutation-point: ci.no-pull-request
  if (pullRequest || environment['CI_EXTERNAL_PULL_REQUEST_IID'] || pullRequestEvents.test(cause ?? ''))
    throw refusal(`A pull request’s job cannot ${action}.`, hint);
  if (branch !== undefined && branch !== defaultBranch)
    throw refusal(`Only a job of the default branch can ${action}, and this one runs for ${branch}.`, hint);
}

const refusal = (message: string, hint: string): LockkeeperError => codedError('NOT_AN_APPROVER', message, hint);

/** The user in the job's variables. GitLab names whoever started a manual job, and otherwise the pipeline's user. */
export function jobUser(environment: Environment): Person {
  const isManual = environment['GITLAB_CI'] === 'true' && environment['CI_JOB_MANUAL'] === 'true';
  return reported(ciActor(environment) ?? 'unknown', isManual ? 'starter' : 'actor', environment);
}

function reported(name: string, role: CiReport['role'], environment: Environment): Person {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository, GITHUB_RUN_ID: run, CI_JOB_URL } = environment;
  const isGitHub = environment['GITHUB_ACTIONS'] === 'true';
  const host = isGitHub ? 'GitHub Actions' : environment['GITLAB_CI'] === 'true' ? 'GitLab CI/CD' : 'the CI host';
  const job = isGitHub ? server && repository && run && `${server}/${repository}/actions/runs/${run}` : CI_JOB_URL;
  return { name, through: 'machine', ci: { host, role, ...definedFields({ job: job || undefined }) } };
}

const reviews = z.array(
  z.object({
    state: z.string(),
    user: z.object({ login: z.string().min(1) }),
    environments: z.array(z.object({ name: z.string() })),
  }),
);

/**
 * The user who let this job approve. GitHub's variables name whoever caused the workflow run, so the reviewer is read
 * from the run's review history. https://docs.github.com/rest/actions/workflow-runs
 * @throws LockkeeperError NOT_AN_APPROVER if GitHub says that nobody did.
 */
export async function approvingUser(
  plan: { readonly environment: string; readonly digest?: string },
  context: Pick<Context, 'environment' | 'redactor' | 'reporter' | 'reviewedCommand'>,
): Promise<Person> {
  const { environment, reporter } = context;
  const actor = jobUser(environment);
  if (environment['GITHUB_ACTIONS'] !== 'true') return actor;
  const inputs = Object.values(githubEvent(environment['GITHUB_EVENT_PATH']).inputs ?? {}).map(String);
  const hasTypedDigest = inputs.some((text) => text.length >= 12 && plan.digest?.startsWith(text.trim().toLowerCase()));
  const hasTypedCommand = inputs.some((text) => text.trim() === context.reviewedCommand);
  const starter = hasTypedDigest || hasTypedCommand ? reported(actor.name, 'starter', environment) : undefined;
  let history: z.infer<typeof reviews>;
  try {
    const api = (await import('./github-api.ts')).githubApi(context);
    history = await api.request('GET /actions/runs/{run}/approvals', { run: environment['GITHUB_RUN_ID'] }, reviews);
  } catch (error) {
    if (starter) return starter;
    if (!hasCode(error, 'PROVIDER_AUTH', 'PROVIDER_NOT_FOUND')) throw error;
    reporter.note(
      `Could not ask GitHub who reviewed this job: ${problemOf(error).message} The job needs the permission \`actions: read\`.`,
    );
    return actor;
  }
  const approved = history.filter(({ state }) => state === 'approved');
  // The history covers all of the run's environments, and a job is not told which one is its own.
  const review = approved.find(({ environments }) => environments.some(({ name }) => isNamedFor(name, plan)));
  const user = review ? reported(review.user.login, 'reviewer', environment) : starter;
  // mutation-point: ci.reviewed
  if (user) return user;
  const others = approved.flatMap(({ environments }) => environments.map(({ name }) => name));
  const { environment: name, digest } = plan;
  const own: Step =
    digest === undefined ? { verb: 'unhold', scope: { environment: name } } : { verb: 'approve', digest };
  const yourself = context.reviewedCommand === undefined ? `\`${commandOf(own)}\`` : 'the command';
  throw refusal(
    `Nobody reviewed this job for ${plan.environment}.${others.length > 0 ? ` GitHub has reviews only for ${listed(others)}.` : ''}`,
    `Run it in a GitHub environment that has required reviewers and is named lockkeeper-${plan.environment}. Or run ${yourself} yourself, with that environment’s secrets.`,
  );
}

/** The names of GitHub's environments are not case-sensitive. */
const isNamedFor = (name: string, { environment }: { readonly environment: string }): boolean =>
  [environment, `lockkeeper-${environment}`, `${environment}-approval`].some(
    (one) => one.toLowerCase() === name.toLowerCase(),
  );
