/** Where the reader of a job's log, annotation or comment can run an advised command without the state's secrets. */

import type { CiForm } from '../../../shared/advice/reader.ts';
import type { HintFlags } from '../../queries/reader.ts';
import { ciFacts } from '../checkout/git/ci-variables.ts';
import { fileAt } from '../checkout/git/git.ts';
import { isReviewSecret } from '../checkout/state-variables.ts';
import type { Context } from '../model/context.ts';
import type { Target } from '../model/input.ts';
import { sharingOf } from './shared-job.ts';
import {
  commandInput,
  commandVariable,
  githubJobId,
  githubPath,
  gitlabJobId,
  gitlabPath,
  inputReference,
  pipelineVariablesSetting,
} from './workflow-names.ts';

type JobContext = Pick<Context, 'cwd' | 'environment'>;

/** Adds what advice must know about a state in PostgreSQL. Any other input passes. */
export async function withSharing<Input extends Target>(
  input: Input,
  context: JobContext,
): Promise<Input & Pick<HintFlags, 'sharing' | 'form' | 'hasReviewRole'>> {
  const sharing = sharingOf(input, context.environment);
  if (sharing === undefined) return input;
  const role = isReviewSecret(context.environment) && { hasReviewRole: true };
  return { ...input, sharing, ...role, ...(sharing === 'job' && { form: await readForm(context) }) };
}

async function readForm({ cwd, environment: variables }: JobContext): Promise<CiForm | undefined> {
  async function jobsOf(commit: string, path: string): Promise<string[]> {
    const rows = String((await fileAt(cwd, commit, path)) ?? '').split('\n');
    return rows.map((row) => row.replace(/\s#.*|[\s"']/g, ''));
  }
  if (variables['GITHUB_ACTIONS'] === 'true') {
    // GitHub shows the form of the default branch.
    const jobs = await jobsOf(`refs/remotes/origin/${ciFacts(variables).defaultBranch ?? 'main'}`, githubPath);
    return (environment) =>
      jobs.includes(`${githubJobId('run', environment)}:`)
        ? `Actions → Lockkeeper → Run workflow, with the environment ${environment}`
        : undefined;
  }
  if (variables['GITLAB_CI'] !== 'true') return undefined;
  const jobs = await jobsOf('HEAD', gitlabPath);
  const hasInput = jobs.includes(inputReference(commandInput).replaceAll(' ', ''));
  const field = hasInput ? `input \`${commandInput}\`` : `variable \`${commandVariable}\``;
  const mayBeRefused = !hasInput && variables['CI_SERVER_HOST'] === 'gitlab.com';
  const setting = mayBeRefused ? ` (${pipelineVariablesSetting} must admit you)` : '';
  return (environment) => {
    const job = gitlabJobId('run', environment);
    return jobs.includes(`${job}:`)
      ? `the ${field} of the manual job \`${job}\` in the latest pipeline${setting}`
      : undefined;
  };
}
