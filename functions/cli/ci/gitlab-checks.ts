/** A commit's jobs, external statuses and pipelines. https://docs.gitlab.com/api/commits/#commit-status */
import { z } from 'zod';
import { codedError, hasCode } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { OpenSuite, ReportedCheck } from '../../../shared/ports/code-host.ts';
import { readOnlyGuard } from '../../../shared/runtime/deadline.ts';
import type { CheckContext } from './check-context.ts';
import { gitlabApi, readEveryPage } from './gitlab-api.ts';

const user = z.object({ username: z.string() }).nullish();
const job = z.object({
  id: z.int(),
  name: z.string(),
  status: z.string(),
  finished_at: z.string().nullish(),
  allow_failure: z.boolean().nullish(),
  user,
});
const status = job.extend({ ref: z.string().nullish(), pipeline_id: z.int().nullish(), author: user });
type Status = z.infer<typeof status>;

const pipeline = z.object({
  id: z.int(),
  status: z.string(),
  project_id: z.int().optional(),
  ref: z.string().nullish(),
  source: z.string().nullish(),
});
type Pipeline = z.infer<typeof pipeline>;

/** A trigger job. https://docs.gitlab.com/api/jobs/#list-pipeline-trigger-jobs */
const bridge = job.extend({ downstream_pipeline: pipeline.extend({ sha: z.string() }).nullish() });

/** Any other status, such as `manual`, is pending. `allow_failure` does not make a failed job pass. */
const states: ReadonlyMap<string, ReportedCheck['state']> = new Map([
  ['success', 'passed'],
  ['failed', 'failed'],
  ['canceled', 'cancelled'],
  ['skipped', 'skipped'],
] as const);

/** A job or pipeline with one of these may be waiting for a person, a timer or this release. */
const idle: ReadonlySet<string> = new Set(['created', 'manual', 'scheduled', 'waiting_for_resource']);

const accessHint = 'Set LOCKKEEPER_GITLAB_TOKEN to an access token with the Reporter role and the scope `read_api`.';
const cannot = (commit: string): string => `Cannot read the checks of commit ${commit.slice(0, 7)} for \`wait_for\``;
const isRefusal = (error: unknown): boolean => hasCode(error, 'PROVIDER_AUTH', 'PROVIDER_NOT_FOUND');

/** Reads every page of one of the project's lists. */
type List = <T>(path: string, item: z.ZodType<T>, query?: Readonly<Record<string, string>>) => Promise<T[]>;

/** @throws LockkeeperError CHECKS_UNKNOWN without an access token: a job's own token may not list statuses. */
export async function gitlabChecks(context: CheckContext, commit: string): Promise<ReportedCheck[]> {
  const list = projectLists(context, commit);
  const found: Status[] = [];
  try {
    // With retried jobs included, a retry between two pages moves no entry out of the list.
    for (const sha of commitsOf(context, commit))
      found.push(...(await list(`repository/commits/${sha}/statuses`, status, { all: 'true' })));
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const message = `${cannot(commit)}: GitLab refused the token, or does not have the commit.`;
    throw codedError('CHECKS_UNKNOWN', message, accessHint);
  }
  const top = found.filter((one) => !hidesResult(one, found)).map((one) => toCheck(one, `ref ${one.ref}`));
  const children = await eachPipeline(context, commit, (one, sha) => childJobs(list, one, sha, `ref ${one.ref}`));
  // A trigger job only waits for its child pipeline, whose jobs may be ours.
  const triggers = new Set(children?.flatMap(({ trigger }) => trigger));
  const isTaken = (name: string): boolean => top.some((one) => one.name === name && one.state !== 'skipped');
  const below = (children ?? []).flatMap(({ jobs }) => jobs).filter(({ name }) => !isTaken(name));
  return [...top, ...below].map((one) => ({
    ...one,
    ...(triggers.has(one.id) && { idle: true }),
    ...(String(one.id) === context.environment['CI_JOB_ID'] && { state: 'own-job' }),
  }));
}

export const gitlabSuites = (context: CheckContext, commit: string): Promise<OpenSuite[] | undefined> =>
  eachPipeline(context, commit, async ({ id, status }) =>
    states.has(status) || idle.has(status) ? [] : [{ id: String(id) }],
  );

/** A later pipeline replaces a job, but its skip says nothing about a job that has failed or may still fail. */
function hidesResult(skip: Status, all: readonly Status[]): boolean {
  if (skip.status !== 'skipped') return false;
  const real = all
    .filter(({ name, ref, status }) => name === skip.name && ref === skip.ref && status !== 'skipped')
    .toSorted((a, b) => a.id - b.id)
    .at(-1);
  return ['created', 'pending', 'preparing', 'running', 'failed'].includes(real?.status ?? '');
}

function toCheck(one: Status, series: string): ReportedCheck {
  const { id, name, status, finished_at: ended } = one;
  const [suite, app] = [one.pipeline_id?.toString(), (one.author ?? one.user)?.username];
  return {
    ...{ id, name, series, state: states.get(status) ?? 'pending' },
    ...definedFields({ app, suite, run: suite, endedAt: ended ? Date.parse(ended) : undefined }),
    ...(idle.has(status) && { idle: true }),
    ...(one.allow_failure && { mayFail: true }),
  };
}

interface Child {
  readonly trigger: number;
  readonly jobs: readonly ReportedCheck[];
}

/** A commit's statuses and pipelines leave out child pipelines. Each trigger job is a series, so its retry replaces its child. */
async function childJobs(list: List, parent: Pipeline, sha: string, above: string): Promise<Child[]> {
  const found: Child[] = [];
  for (const { id, name, downstream_pipeline: child } of await list(`pipelines/${parent.id}/bridges`, bridge)) {
    if (child?.sha !== sha || (child.project_id ?? parent.project_id) !== parent.project_id) continue;
    const series = `${above} > ${name}`;
    const jobs = (await list(`pipelines/${child.id}/jobs`, job)).map(
      (one): ReportedCheck => ({ ...toCheck({ ...one, pipeline_id: child.id }, series), partial: true }),
    );
    found.push({ trigger: id, jobs }, ...(await childJobs(list, child, sha, series)));
  }
  return found;
}

/** Visits the latest pipeline of each ref and source, since a schedule adds one every day. Undefined if GitLab refuses. */
async function eachPipeline<T>(
  context: CheckContext,
  commit: string,
  visit: (pipeline: Pipeline, sha: string) => Promise<readonly T[]>,
): Promise<T[] | undefined> {
  const list = projectLists(context, commit);
  const found: T[] = [];
  try {
    for (const sha of commitsOf(context, commit)) {
      const all = (await list('pipelines', pipeline, { sha })).toSorted((a, b) => a.id - b.id);
      for (const one of new Map(all.map((each) => [`${each.ref} ${each.source}`, each])).values())
        found.push(...(await visit(one, sha)));
    }
    return found;
  } catch (error) {
    if (!isRefusal(error)) throw error;
    context.warn?.(
      `GitLab refused to list the pipelines, so \`wait_for\` sees no child pipeline, and only unfinished jobs count as running CI. ${accessHint}`,
    );
    return undefined;
  }
}

/** The jobs of a merged results pipeline, or of a merge train, belong to its temporary merge commit. */
function commitsOf({ environment }: CheckContext, commit: string): Set<string> {
  const merge = environment['CI_MERGE_REQUEST_SOURCE_BRANCH_SHA'] === commit && environment['CI_COMMIT_SHA'];
  return new Set([commit, merge || commit]);
}

function projectLists({ environment, redactor }: CheckContext, commit: string): List {
  const { CI_API_V4_URL: baseUrl, CI_PROJECT_ID: project } = environment;
  const token = environment['LOCKKEEPER_GITLAB_TOKEN']?.trim();
  if (!baseUrl || !project)
    throw codedError('CHECKS_UNKNOWN', `${cannot(commit)}.`, 'Set CI_API_V4_URL and CI_PROJECT_ID.');
  if (!token) throw codedError('CHECKS_UNKNOWN', `${cannot(commit)} without an access token.`, accessHint);
  const http = gitlabApi({ baseUrl, authorize: { 'private-token': token }, guard: readOnlyGuard }, redactor);
  return (list, item, filter) => readEveryPage(http, `/projects/${encodeURIComponent(project)}/${list}`, item, filter);
}
