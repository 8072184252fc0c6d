/** Reads a commit's checks for `wait_for`, with the variables of a CI job. A user can set the same ones. */
import type { CodeHost, ReportedCheck } from '../../../shared/ports/code-host.ts';
import type { Context } from '../model/context.ts';

type JobContext = Pick<Context, 'environment' | 'redactor'>;

/** Leaves the host without `commitChecks` if the variables name neither GitHub nor GitLab. */
export function withCommitChecks(host: CodeHost, context: JobContext): CodeHost {
  const { CI_API_V4_URL, GITHUB_REPOSITORY } = context.environment;
  const read = CI_API_V4_URL ? readFromGitlab : GITHUB_REPOSITORY ? readFromGithub : undefined;
  return read ? { ...host, commitChecks: (_repository, commit) => read(context, commit) } : host;
}

const readFromGitlab = async (context: JobContext, commit: string): Promise<ReportedCheck[]> =>
  (await import('./gitlab-checks.ts')).gitlabChecks(context, commit);

const readFromGithub = async (context: JobContext, commit: string): Promise<ReportedCheck[]> =>
  (await import('./github-checks.ts')).githubChecks(context, commit);
