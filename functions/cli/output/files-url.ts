import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Context } from '../model/context.ts';

/** The address of the commit's files at a CI job's host. Undefined outside CI, and if the job's repository has another name. */
export function filesUrlOf(environment: Context['environment'], { repository, commit }: RunReport): string | undefined {
  const [server, path, files] =
    environment['GITLAB_CI'] === 'true'
      ? [environment['CI_SERVER_URL'], environment['CI_PROJECT_PATH'], '-/blob']
      : [environment['GITHUB_SERVER_URL'], environment['GITHUB_REPOSITORY'], 'blob'];
  if (!server || !path?.toLowerCase().endsWith(`/${repository.name.toLowerCase()}`)) return undefined;
  return URL.parse(`${server}/${path}/${files}/${commit}`)?.href;
}
