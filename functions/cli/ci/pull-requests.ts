/** Reads a pull request or merge request with the CI job's token. */

import { z } from 'zod';
import { type Advice, adviceFrom, advised, type Step } from '../../../shared/errors/advice.ts';
import { hasCode, LockkeeperError, problemOf } from '../../../shared/errors/error.ts';
import type { PullRequest } from '../../../shared/ports/code-host.ts';
import { readOnlyGuard } from '../../../shared/runtime/deadline.ts';
import type { Context } from '../model/context.ts';
import { gitlabApi } from './gitlab-api.ts';

type JobContext = Pick<Context, 'environment' | 'redactor'>;

/**
 * Returns undefined only if the job has no host to ask. A missing pull request is an error, because both hosts also
 * answer 404 for what the token may not read.
 * @throws LockkeeperError CODE_HOST, which fails a run at once.
 */
export async function readPullRequest(context: JobContext, number: number): Promise<PullRequest | undefined> {
  const isGitlab = context.environment['GITLAB_CI'] === 'true';
  try {
    return await (isGitlab ? mergeRequest(context, number) : pullRequest(context, number));
  } catch (cause) {
    const why = context.redactor.mask(problemOf(cause).message);
    const message = `Cannot read ${isGitlab ? 'merge request !' : 'pull request #'}${number}: ${why}`;
    const advice = advised(...adviceFor(cause, number, isGitlab));
    throw new LockkeeperError({ code: 'CODE_HOST', message, ...advice, details: { permanent: true } }, { cause });
  }
}

function adviceFor(cause: unknown, number: number, isGitlab: boolean): Advice {
  if (hasCode(cause, 'PROVIDER_AGAIN', 'PROVIDER_TRANSIENT', 'PROVIDER_TIMEOUT')) return ['Run the job again later.'];
  const access = isGitlab
    ? 'If the job token may not read merge requests, set LOCKKEEPER_GITLAB_TOKEN to a token with the scope `read_api`.'
    : 'The job’s token needs the permission `pull-requests: read`.';
  const destroy: Step = {
    verb: 'destroy',
    scope: { pullRequest: number },
    when: 'If it no longer exists',
    to: 'remove its preview',
  };
  return adviceFrom(access, isNotFound(cause) && destroy);
}

const isNotFound = (error: unknown): boolean => hasCode(error, 'NOT_FOUND', 'PROVIDER_NOT_FOUND');

/** Whether `readPullRequest` failed because the host shows no pull request of that number. */
export const isMissingPullRequest = (error: unknown): boolean => error instanceof Error && isNotFound(error.cause);

async function pullRequest(context: JobContext, number: number): Promise<PullRequest | undefined> {
  if (!context.environment['GITHUB_REPOSITORY']) return undefined;
  const [{ githubApi, githubToken }, { pullRequestAt }] = await Promise.all([
    import('./github-api.ts'),
    import('../../../shared/platform/github/pull-requests.ts'),
  ]);
  if (!githubToken(context.environment)) return undefined;
  const found = await pullRequestAt(githubApi(context), number);
  if (found) return found;
  throw new LockkeeperError({ code: 'NOT_FOUND', message: 'GitHub does not show it to this token.' });
}

/** https://docs.gitlab.com/api/merge_requests/#get-single-mr. `locked` lasts while a merge is in progress. */
const mergeRequestResponse = z.object({
  state: z.enum(['opened', 'locked', 'closed', 'merged']),
  sha: z.string().nullable(),
  source_branch: z.string(),
  target_branch: z.string(),
  source_project_id: z.int().nullable(),
  target_project_id: z.int(),
  draft: z.boolean().optional(),
  labels: z.array(z.string()).default([]),
});

async function mergeRequest({ environment, redactor }: JobContext, number: number): Promise<PullRequest | undefined> {
  const { CI_API_V4_URL: baseUrl, LOCKKEEPER_GITLAB_TOKEN: own, CI_JOB_TOKEN: ofJob } = environment;
  const project = environment['CI_MERGE_REQUEST_PROJECT_ID'] || environment['CI_PROJECT_ID'];
  const token = own?.trim() || ofJob;
  if (!baseUrl || !project || !token) return undefined;
  const authorize = { [token === ofJob ? 'job-token' : 'private-token']: token };
  const http = gitlabApi({ baseUrl, authorize, guard: readOnlyGuard }, redactor);
  const path = `/projects/${encodeURIComponent(project)}/merge_requests/${number}`;
  const found = await http.send({ method: 'GET', path, answer: mergeRequestResponse });
  const { state, sha, source_branch: branch, target_branch: base, draft, labels } = found;
  return {
    number,
    open: state === 'opened' || state === 'locked',
    ...(state === 'merged' && { merged: true }),
    head: { sha: sha ?? '0'.repeat(40), branch, fork: found.source_project_id !== found.target_project_id },
    base,
    ...(draft && { draft }),
    ...(labels.length > 0 && { labels }),
  };
}
