import { codedError } from '../../../shared/errors/error.ts';
import { commitChecks, openSuites } from '../../../shared/platform/github/commit-checks.ts';
import type { OpenSuite, ReportedCheck } from '../../../shared/ports/code-host.ts';
import { type CheckContext, ciJob } from './check-context.ts';
import { githubApi, githubToken } from './github-api.ts';

const accessHint = 'The token needs the permissions `checks: read` and `statuses: read`.';

/** @throws LockkeeperError CHECKS_UNKNOWN without a token that may read them. */
export async function githubChecks(context: CheckContext, commit: string): Promise<ReportedCheck[]> {
  const url = context.environment['GITHUB_API_URL'];
  if (!url || !githubToken(context.environment)) {
    const missing = url ? 'GITHUB_TOKEN' : 'GITHUB_API_URL';
    throw codedError(
      'CHECKS_UNKNOWN',
      `Cannot read the checks in \`wait_for\`: ${missing} is not set.`,
      `Set it, and repeat the command or job that started this run. ${accessHint}`,
    );
  }
  return commitChecks(githubApi(context), commit, { accessHint, job: ciJob(context.environment) });
}

export async function githubSuites(context: CheckContext, commit: string): Promise<OpenSuite[] | undefined> {
  const suites = await openSuites(githubApi(context), commit);
  if (!suites)
    context.warn?.(
      `GitHub refused to list the check suites, so only unfinished jobs count as running CI. ${accessHint}`,
    );
  return suites;
}
