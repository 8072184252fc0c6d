/** What CI has reported on a commit. Titles and descriptions are never read. */

import { z } from 'zod';
import { together } from '../../async/together.ts';
import { failedRequest } from '../../errors/details.ts';
import { codedError, hasCode } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { actionsApp, type CiJob, type OpenSuite, type ReportedCheck, statusSeries } from '../../ports/code-host.ts';
import type { RepositoryApi } from './client/api.ts';

const app = z.object({ slug: z.string().optional() }).nullish();

/** https://docs.github.com/rest/checks/runs#list-check-runs-for-a-git-reference */
const checkRun = z.object({
  id: z.int(),
  name: z.string(),
  status: z.string(),
  conclusion: z.string().nullish(),
  details_url: z.string().nullish(),
  check_suite: z.object({ id: z.int() }).nullish(),
  completed_at: z.string().nullish(),
  app,
});
const checkRuns = z.object({ check_runs: z.array(checkRun) }).transform(({ check_runs }) => check_runs);

/** https://docs.github.com/rest/checks/suites#list-check-suites-for-a-git-reference */
const checkSuite = z.object({
  id: z.int(),
  status: z.string().nullish(),
  latest_check_runs_count: z.int().optional(),
  created_at: z.string().nullish(),
  app,
});
const checkSuites = z.object({ check_suites: z.array(checkSuite) }).transform(({ check_suites }) => check_suites);

/** The combined status would leave out who posted each. https://docs.github.com/rest/commits/statuses */
const status = z.object({
  id: z.int(),
  context: z.string(),
  state: z.string(),
  creator: z.object({ login: z.string() }).nullish(),
});

/** Any other conclusion or state is a failure. */
const states: ReadonlyMap<unknown, ReportedCheck['state']> = new Map([
  ['success', 'passed'],
  ['pending', 'pending'],
  ['skipped', 'skipped'],
  ['neutral', 'skipped'],
  ['cancelled', 'cancelled'],
  ['stale', 'cancelled'],
] as const);

export interface CheckReader {
  /** The next step if GitHub refuses. */
  readonly accessHint: string;
  /** The GitHub Actions job that reads. */
  readonly job?: CiJob | undefined;
}

export const appReader: CheckReader = {
  accessHint: 'Give the GitHub App read access to Commit statuses, and have the account’s owner accept it.',
};

/** @throws LockkeeperError CHECKS_UNKNOWN without access or for an unknown commit; otherwise as `githubSend`. */
export async function commitChecks(
  api: RepositoryApi,
  commit: string,
  { accessHint, job }: CheckReader,
): Promise<ReportedCheck[]> {
  try {
    const [runs, statuses] = await together([
      // The default filter goes by completion time, so it may hide a re-run that has not finished.
      collect(api.list('GET /commits/{commit}/check-runs', { commit, filter: 'all' }, checkRuns)),
      collect(api.list('GET /commits/{commit}/statuses', { commit }, z.array(status))),
    ]);
    return [...runs.map((run) => fromCheckRun(run, job)), ...statuses.map(fromStatus)];
  } catch (error) {
    const short = commit.slice(0, 7);
    if (failedRequest(error).refusal === 'unknown-commit')
      throw codedError(
        'CHECKS_UNKNOWN',
        `GitHub does not have commit ${short}, so it has no checks.`,
        'Push it first.',
      );
    if (!hasCode(error, 'PROVIDER_AUTH', 'PROVIDER_NOT_FOUND')) throw error;
    throw codedError(
      'CHECKS_UNKNOWN',
      `GitHub refused to list the checks and statuses of commit ${short}, which \`wait_for\` needs.`,
      accessHint,
      { verb: 'retry', when: 'After that' },
    );
  }
}

/** Undefined without access. @throws LockkeeperError as `githubSend`. */
export async function openSuites(api: RepositoryApi, commit: string): Promise<OpenSuite[] | undefined> {
  try {
    return (await collect(api.list('GET /commits/{commit}/check-suites', { commit }, checkSuites))).flatMap(ifOpen);
  } catch (error) {
    if (!hasCode(error, 'PROVIDER_AUTH', 'PROVIDER_NOT_FOUND')) throw error;
    return undefined;
  }
}

/**
 * GitHub queues a suite for every App that may write checks, and most never add a run. A workflow run also has none
 * in its first seconds, and while it is `pending` behind another run of its concurrency group.
 */
function ifOpen(suite: z.infer<typeof checkSuite>): OpenSuite[] {
  const id = String(suite.id);
  if (suite.status === 'completed') return [];
  if (suite.latest_check_runs_count || suite.status === 'pending') return [{ id }];
  return suite.app?.slug === actionsApp && suite.created_at ? [{ id, emptySince: Date.parse(suite.created_at) }] : [];
}

async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

function fromCheckRun(check: z.infer<typeof checkRun>, job: CheckReader['job']): ReportedCheck {
  const { id, name, status, completed_at: ended } = check;
  const [app, suite] = [check.app?.slug, check.check_suite?.id.toString()];
  const run = /\/actions\/runs\/(\d+)\//.exec(check.details_url ?? '')?.[1];
  const unfinished = job?.name === name && job.run === run ? 'own-job' : 'pending';
  return {
    id,
    name,
    state: status === 'completed' ? (states.get(check.conclusion) ?? 'failed') : unfinished,
    series: `suite ${suite ?? app}`,
    ...definedFields({ app, suite, run, endedAt: ended ? Date.parse(ended) : undefined }),
    // Its environment has reviewers or a wait timer.
    ...(status === 'waiting' && { idle: true }),
  };
}

/** An app posts as `<slug>[bot]`. No user's login has brackets. */
function fromStatus({ id, context, state, creator }: z.infer<typeof status>): ReportedCheck {
  const app = /^(.+)\[bot\]$/.exec(creator?.login ?? '')?.[1];
  return { id, name: context, state: states.get(state) ?? 'failed', series: statusSeries, ...(app && { app }) };
}
