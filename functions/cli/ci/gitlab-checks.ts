/** A commit's jobs and external statuses. https://docs.gitlab.com/api/commits/#commit-status */
import { z } from 'zod';
import { codedError, hasCode } from '../../../shared/errors/error.ts';
import { providerHttp } from '../../../shared/http/client.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import type { ReportedCheck } from '../../../shared/ports/code-host.ts';
import { readOnlyGuard } from '../../../shared/runtime/deadline.ts';
import type { Context } from '../model/context.ts';

const status = z.object({
  id: z.int(),
  name: z.string(),
  status: z.string(),
  ref: z.string().nullish(),
  author: z.object({ username: z.string() }).nullish(),
});
type Status = z.infer<typeof status>;

/** Any other status, such as `manual`, is pending. `allow_failure` does not make a failed job pass. */
const states: ReadonlyMap<string, ReportedCheck['state']> = new Map([
  ['success', 'passed'],
  ['failed', 'failed'],
  ['canceled', 'cancelled'],
  ['skipped', 'skipped'],
] as const);

const accessHint = 'Set LOCKKEEPER_GITLAB_TOKEN to an access token with the Reporter role and the scope `read_api`.';

/** @throws LockkeeperError CHECKS_UNKNOWN without an access token: a job's own token may not list statuses. */
export async function gitlabChecks(
  { environment, redactor }: Pick<Context, 'environment' | 'redactor'>,
  commit: string,
): Promise<ReportedCheck[]> {
  const { CI_API_V4_URL: baseUrl, CI_PROJECT_ID: project, CI_JOB_ID: job } = environment;
  const token = environment['LOCKKEEPER_GITLAB_TOKEN']?.trim();
  const cannot = `Cannot read the checks of commit ${commit.slice(0, 7)} for \`wait_for\``;
  if (!baseUrl || !project) throw codedError('CHECKS_UNKNOWN', `${cannot}.`, 'Set CI_API_V4_URL and CI_PROJECT_ID.');
  if (!token) throw codedError('CHECKS_UNKNOWN', `${cannot} without an access token.`, accessHint);
  redactor.register(token);
  const http = providerHttp({
    adapter: 'GitLab',
    baseUrl,
    authorize: { 'private-token': token },
    guard: readOnlyGuard,
    redact: (text) => redactor.mask(text),
    clock: systemClock,
  });
  // The jobs of a merged results pipeline belong to its temporary merge commit.
  const merge = environment['CI_MERGE_REQUEST_SOURCE_BRANCH_SHA'] === commit && environment['CI_COMMIT_SHA'];
  const found: Status[] = [];
  try {
    for (const sha of new Set([commit, merge || commit]))
      found.push(
        ...(await listStatuses(http, `/projects/${encodeURIComponent(project)}/repository/commits/${sha}/statuses`)),
      );
  } catch (error) {
    if (!hasCode(error, 'PROVIDER_AUTH', 'PROVIDER_NOT_FOUND')) throw error;
    throw codedError('CHECKS_UNKNOWN', `${cannot}: GitLab refused the token, or does not have the commit.`, accessHint);
  }
  return found.map(({ id, name, status, ref, author }) => ({
    id,
    name,
    series: `ref ${ref}`,
    state: String(id) === job ? 'own-job' : (states.get(status) ?? 'pending'),
    ...(author && { app: author.username }),
  }));
}

async function listStatuses(http: ReturnType<typeof providerHttp>, path: string): Promise<Status[]> {
  const found: Status[] = [];
  for (let page: string | null = '1'; page; ) {
    const onHeaders = (headers: Pick<Headers, 'get'>): void => {
      page = headers.get('x-next-page');
    };
    // With retried jobs included, a retry between two pages moves no entry out of the list.
    const query = { all: 'true', per_page: 100, page };
    found.push(...(await http.send({ method: 'GET', path, query, onHeaders, answer: z.array(status) })));
  }
  return found;
}
