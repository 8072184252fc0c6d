/** Advice as a CI job with state in PostgreSQL gives it, and the checks of the job that the form starts. */
import { parseInvocation } from '../../../functions/cli/command-line.ts';
import { checkJobTarget } from '../../../functions/cli/dispatch/job-target.ts';
import { readTypedCommand } from '../../../functions/cli/dispatch/typed-command.ts';
import type { HintFlags } from '../../../functions/queries/reader.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { policyOf } from '../../../shared/policy/policy.ts';
import type { ScenarioFixture } from '../fixture.ts';
import type { Suggestion } from './suggestions.ts';

export const inJob: Partial<HintFlags> = { sharing: 'job', form: (environment) => `the form for ${environment}` };

/** A generated workflow runs previews of pull requests, and releases of the default branch. */
export const couldRunInJob = ({ environment, pullRequest, scope }: Run): boolean =>
  environment === 'preview' ? pullRequest !== undefined : scope === mainScope;

/** @throws LockkeeperError if the job refuses the command. */
export function submitForm({ house }: ScenarioFixture, { command, form = '' }: Suggestion, about: Run): void {
  const typed = readTypedCommand(command.replaceAll(/<[a-z|-]+>/g, 'x'), (argv) => parseInvocation(argv, 'advice'));
  const { run, digest, plan } = typed.invocation;
  const named = house
    .runs()
    .findLast(({ id, approval }) => (run ? id.startsWith(run) : digest && approval.request?.digest.startsWith(digest)));
  const policy = policyOf();
  // The scenario may have any plan file.
  const plans = policy.plans.map((one) => ({ ...one, path: plan }));
  const job = { environment: form, repository: about.repository, folder: '.', policy: { ...policy, plans } };
  checkJobTarget(typed, named, job, { GITHUB_ACTIONS: 'true', GITHUB_REF_NAME: 'main' });
}
