/** Reads a commit's checks for `wait_for`, with the variables of a CI job. A user can set the same ones. */
import type { CodeHost, OpenSuite, ReportedCheck } from '../../../shared/ports/code-host.ts';
import type { Context } from '../model/context.ts';
import { type CheckContext, ciJob } from './check-context.ts';

interface Reader {
  checks(context: CheckContext, commit: string): Promise<ReportedCheck[]>;
  suites(context: CheckContext, commit: string): Promise<OpenSuite[] | undefined>;
}

/** Leaves the host without `commitChecks` if the variables name neither GitHub nor GitLab. */
export function withCommitChecks(
  host: CodeHost,
  { environment, redactor, reporter }: Pick<Context, 'environment' | 'redactor' | 'reporter'>,
): CodeHost {
  const load = environment['CI_API_V4_URL'] ? gitlab : environment['GITHUB_REPOSITORY'] ? github : undefined;
  if (!load) return host;
  const warned = new Set<string>();
  const warn = (text: string): void => {
    if (!warned.has(text)) reporter.note(text);
    warned.add(text);
  };
  const [context, job] = [{ environment, redactor, warn }, ciJob(environment)];
  return {
    ...host,
    ...(job && { job }),
    commitChecks: async (_repository, commit) => (await load()).checks(context, commit),
    openSuites: async (_repository, commit) => (await load()).suites(context, commit),
  };
}

const gitlab = (): Promise<Reader> =>
  import('./gitlab-checks.ts').then(({ gitlabChecks, gitlabSuites }) => ({
    checks: gitlabChecks,
    suites: gitlabSuites,
  }));

const github = (): Promise<Reader> =>
  import('./github-checks.ts').then(({ githubChecks, githubSuites }) => ({
    checks: githubChecks,
    suites: githubSuites,
  }));
