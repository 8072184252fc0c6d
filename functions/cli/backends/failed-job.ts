/** Notifies of a CI job on shared state whose failure no run reports. */

import { say } from '../../../shared/advice/sentences.ts';
import { codes } from '../../../shared/errors/codes.ts';
import { LockkeeperError, type Problem } from '../../../shared/errors/error.ts';
import { defaultPlanName, defaultPlanPath } from '../../../shared/model/config/plan.ts';
import { stepScope } from '../../../shared/model/run/advice/run-steps.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { gitCodeHost } from '../../../shared/platform/git/code-host.ts';
import { receiversOf } from '../../../shared/policy/notify.ts';
import { type FailedJob, notifyJobFailed } from '../../../shared/reporting/publish/notifications/job-failed.ts';
import { loadNotifyPolicy } from '../../../shared/reporting/publish/notifications/notify-policy.ts';
import { readRun } from '../../../shared/store/runs/run-store.ts';
import { Interrupted } from '../../queries/interrupted.ts';
import { fetchMissing } from '../checkout/fetch-missing.ts';
import { resolveCheckout, resolveRelease } from '../checkout/release.ts';
import { jobUser } from '../ci/job-user.ts';
import type { Context } from '../model/context.ts';
import type { Input } from '../model/input.ts';
import type { Backend } from './backend.ts';

interface Job {
  readonly command: string;
  readonly input: Input;
  readonly backend: Backend;
}

/** Never throws, so that the job ends with its own error. */
export async function notifyOfFailedJob(error: unknown, job: Job, context: Context): Promise<void> {
  try {
    const failed =
      error instanceof Interrupted
        ? await cancelledJob(error, job, context)
        : await refusedRelease(error, job, context);
    if (!failed) return;
    const url = jobUser(context.environment).ci?.job;
    await job.backend.write('operate', ({ store }) => notifyJobFailed(store, failed, url));
  } catch (cause) {
    context.log('cannot notify of the failed job', cause);
  }
}

/** A mistake in the repository's files. One in the command is no release, and one in the state leaves no outbox. */
const isInFiles = ({ code }: Problem): boolean =>
  codes[code].exit === 2 && code !== 'USAGE' && !code.startsWith('STATE_');

async function refusedRelease(
  error: unknown,
  { command, input }: Job,
  context: Context,
): Promise<FailedJob | undefined> {
  if (command !== 'apply' || context.isTyped || !(error instanceof LockkeeperError) || !isInFiles(error.problem))
    return undefined;
  const release = await resolveRelease(input, context.environment, context.cwd);
  const { repository, environment, scope, sha, folder } = release;
  if (scope !== mainScope) return undefined;
  await fetchMissing(release, context.log, 'refresh');
  const policy = await loadNotifyPolicy({ codeHost: gitCodeHost(folder) }, repository);
  if (receiversOf(policy, environment, 'failed').length === 0) return undefined;
  return {
    repository,
    environment,
    scope,
    commit: sha,
    plan: input.plan === defaultPlanPath ? defaultPlanName : input.plan,
    title: 'Apply failed before it started, no changes made',
    problem: context.redactor.maskJson(error.problem),
  };
}

/** The run stays as it is until another job comes, which may take a day. */
async function cancelledJob({ run: id }: Interrupted, job: Job, context: Context): Promise<FailedJob | undefined> {
  // The typed command has done this already.
  if (id === undefined || job.command === 'dispatch' || context.readOnly) return undefined;
  const { folder, repository } = await resolveCheckout(context.cwd, context.environment);
  const policy = await loadNotifyPolicy({ codeHost: gitCodeHost(folder) }, repository);
  const run = policy.notify && (await job.backend.read(({ store }) => readRun(store.table, id)));
  if (run?.phase !== 'applying' && run?.phase !== 'rolling-back') return undefined;
  if (receiversOf(policy, run.environment, 'failed').length === 0) return undefined;
  // A notification shows only the message.
  const message = say(context.reader, 'The next job for this scope and environment finishes the run.', {
    verb: 'retry',
    run: id,
    scope: stepScope(run),
    to: 'do that now',
  });
  return {
    ...run,
    plan: run.plan.name,
    run: id,
    title: 'Job cancelled while its run was making changes',
    problem: { code: 'INTERRUPTED', message },
  };
}
