import type { Problem } from '../../errors/error.ts';
import { continuesAfterRerun } from '../../lifecycle/control/watch-checks.ts';
import type { RequiredCheck } from '../../model/config/policy.ts';
import { type CheckState, type CheckWait, checkStates } from '../../model/run/check-wait.ts';
import { isDashboardRun, type Run } from '../../model/run/run.ts';
import { foundText, unmetText } from '../../render/text/approval/check-wait.ts';
import { count } from '../../render/text/labels.ts';
import type { Ports } from '../../runtime/ports.ts';
import { listed } from '../../text/quoted.ts';

const remedies: Readonly<Record<CheckState, string>> = {
  missing:
    'Check the name in `wait_for`, and that CI starts the check on this commit without waiting for this release. A workflow or job that `paths` or `rules` leave out reports nothing, so start it on every commit and let it end early.',
  'other-app': 'Check `app` in `wait_for`.',
  pending: 'If the check needs longer, raise `wait_for_timeout`. It must not wait for this release.',
  failed: 'Re-run the failed check, or push a fix.',
  cancelled: 'Re-run the cancelled check.',
  skipped: 'If a release may go without the skipped check, give its entry in `wait_for` `allow_skipped: true`.',
  'own-job': 'Take this job out of `wait_for`, or release from another job.',
};

/** Why the wait ends the run. Undefined while it may go on. */
export function stopProblem(
  ports: Pick<Ports, 'mode'>,
  run: Run,
  wait: CheckWait,
  overdue: boolean,
): Problem | undefined {
  const { unmet, since, until } = wait;
  const stopping = unmet.filter(({ state }) => checkStates[state].stops);
  const hasFailed = stopping.length > 0;
  if (!hasFailed && !overdue) return undefined;
  const causes = hasFailed ? stopping : unmet;
  // A failure is the usual reason why another job is skipped, which must not be allowed then.
  const states = causes.some(({ state, after }) => state === 'failed' || after)
    ? (['failed'] as const)
    : causes.map(({ state }) => state);
  const within = hasFailed ? '' : ` within ${count((until - since) / 60_000, 'minute')}`;
  return {
    code: hasFailed ? 'CHECKS_FAILED' : 'CHECKS_TIMEOUT',
    message: `Commit ${run.commit.slice(0, 7)} did not pass its checks${within}: ${unmetText(causes)}.${hasFailed ? '' : foundText(wait)}`,
    hint: [...new Set(states.map((state) => remedies[state])), `Once the checks pass, ${nextStep(ports, run)}.`].join(
      ' ',
    ),
  };
}

function nextStep(ports: Pick<Ports, 'mode'>, run: Run): string {
  if (isDashboardRun(run)) return 'select the checkbox again';
  if (!continuesAfterRerun(ports, run)) return 'repeat the command or job that started this run';
  const { reconcile, recreate, adopt, accept } = run.request.options;
  const isSpecial = reconcile || recreate || adopt || accept || run.approval.hotfixes;
  return isSpecial
    ? 'an ordinary release starts by itself, so repeat your command then'
    : 'the release starts again by itself';
}

export const noHostProblem = ({ commit }: Run, checks: readonly RequiredCheck[]): Problem => ({
  code: 'CHECKS_UNKNOWN',
  message: `The policy waits for ${listed(checks.map(({ name }) => name))}, but this command cannot read the checks of commit ${commit.slice(0, 7)}.`,
  hint: 'For GitHub, set GITHUB_TOKEN, GITHUB_REPOSITORY and GITHUB_API_URL. For GitLab, set LOCKKEEPER_GITLAB_TOKEN, CI_PROJECT_ID and CI_API_V4_URL.',
});
