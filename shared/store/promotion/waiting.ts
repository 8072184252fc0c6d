/** What a commit waits for, in plain sentences. They contain names from the policy, so escape them for display. */

import type { Advice, Step } from '../../errors/advice.ts';
import type { Progress, Successor, Turn } from '../../model/promotion/position.ts';
import { shownTime } from '../../model/promotion/promotion.ts';

const subjectOf = ({ commit }: { readonly commit: string }): string => `Commit ${commit.slice(0, 7)}`;

export function waitText(wait: Progress | Turn): string {
  const subject = subjectOf(wait);
  switch (wait.is) {
    case 'release':
      return `The release of ${wait.commit.slice(0, 7)} to ${wait.in} is still open.`;
    case 'absent':
      return `${subject} has not passed ${wait.in}.`;
    case 'outdated':
      return `${subject} passed ${wait.in} with a shorter soak or fewer checks than the policy asks now.`;
    case 'soaking':
      return `${subject} is soaking in ${wait.in} until ${shownTime(Date.parse(wait.until))}.`;
    case 'due':
      return `${subject} has soaked in ${wait.in}${wait.hasChecks ? ', and its last check has yet to finish there' : ''}.`;
    case 'verifying':
      return `${subject} is being verified in ${wait.in}.`;
    case 'stopped':
      return wait.stop.cause === 'changed'
        ? `${subject} did not soak in full, because something else changed ${wait.in}.`
        : `${subject} failed in ${wait.in}${wait.stop.lines?.length ? ` (${wait.stop.lines.join(', ')})` : ''}.`;
  }
}

/** What somebody must do for a soak that no timer ends. Empty on an installation. */
export function withoutTimerAdvice(wait: Progress, next: string): Advice {
  if ((wait.is !== 'soaking' && wait.is !== 'due') || wait.driver === 'installation') return [];
  const apply = `apply the commit to ${next}`;
  if (wait.is === 'due' && wait.verifier !== undefined) return [verifierStep(wait.verifier, wait.in), `Then ${apply}.`];
  const start = `Nothing starts by itself: ${apply}${wait.is === 'soaking' ? ' after that time' : ''}.`;
  if (!wait.hasChecks) return [start];
  const unless = wait.driver === 'folder' ? '' : `, unless the check needs a job of ${wait.in}`;
  return [start, `That command runs the last check first${unless}.`];
}

/** The step that repeats the check at the end of a soak. Lockkeeper does not repeat it by itself. */
export const verifierStep = (run: string | undefined, environment: string): Step => ({
  verb: 'retry',
  run,
  scope: { environment },
  when: 'Unless that check is running',
});

/** Warns of an open release whose commit has lost its evidence. */
export function obstacleText(obstacle: Progress): string {
  const why =
    obstacle.is === 'absent'
      ? `${subjectOf(obstacle)} no longer counts as having passed ${obstacle.in}.`
      : waitText(obstacle);
  return `${why} This release is refused unless the commit passes ${obstacle.in} again first.`;
}

/** Tells an approver what comes after the commit, and that it does not replace this release. */
export function successorText({ commit, in: upstream, restoresPlan, reverts }: Successor): string {
  const newer = `A newer commit, ${commit.slice(0, 7)}, has reached ${upstream}`;
  const revert = reverts.at(-1);
  if (!restoresPlan && !revert) return `${newer}. This release does not contain it.`;
  const what = revert
    ? `${newer}, with a revert that this release lacks: ${revert.subject} (${revert.commit.slice(0, 7)}).`
    : `${newer}, and reverts this release’s changes to the plan file.`;
  return `${what} To keep the reverted changes out, reject this release.`;
}

export const unpushedText = (environments: string): string => `No push releases ${environments}`;
