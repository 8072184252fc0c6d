import { codedError } from '../../../shared/errors/error.ts';
import { commitChecks } from '../../../shared/platform/github/commit-checks.ts';
import type { ReportedCheck } from '../../../shared/ports/code-host.ts';
import type { Context } from '../model/context.ts';
import { githubApi, githubToken } from './github-api.ts';

const accessHint = 'The token needs the permissions `checks: read` and `statuses: read`.';

/** @throws LockkeeperError CHECKS_UNKNOWN without a token that may read them. */
export async function githubChecks(
  context: Pick<Context, 'environment' | 'redactor'>,
  commit: string,
): Promise<ReportedCheck[]> {
  const { GITHUB_API_URL: url, GITHUB_JOB: name, GITHUB_RUN_ID: run } = context.environment;
  if (!url || !githubToken(context.environment)) {
    const missing = url ? 'GITHUB_TOKEN' : 'GITHUB_API_URL';
    throw codedError(
      'CHECKS_UNKNOWN',
      `Cannot read the checks in \`wait_for\`: ${missing} is not set.`,
      `Set it, and repeat the command or job that started this run. ${accessHint}`,
    );
  }
  return commitChecks(githubApi(context), commit, { accessHint, ...(name && run && { job: { name, run } }) });
}
