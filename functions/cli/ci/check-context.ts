import type { CiJob } from '../../../shared/ports/code-host.ts';
import type { Context } from '../model/context.ts';

/** What a reader of checks gets. */
export interface CheckContext extends Pick<Context, 'environment' | 'redactor'> {
  /** Tells the user of a read that the host has refused, and that the command does without. */
  readonly warn?: (text: string) => void;
}

/** The job of GitLab CI/CD or GitHub Actions that the command runs in. */
export function ciJob(environment: Context['environment']): CiJob | undefined {
  const run = environment['CI_PIPELINE_ID'] ?? environment['GITHUB_RUN_ID'];
  const name = environment['CI_JOB_NAME'] ?? environment['GITHUB_JOB'];
  return run && name ? { run, name } : undefined;
}
