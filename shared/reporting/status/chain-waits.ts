/** Turns a commit's position into the waits that `status` lists. */

import { findingsOf } from '../../model/approval/gate-findings.ts';
import { holdText } from '../../model/approval/hold.ts';
import { isAwaitingApproval } from '../../model/phase/phase.ts';
import type { Position, Progress, Turn } from '../../model/promotion/position.ts';
import { appliesPlan } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isOwnUndo, kindOf, type Run } from '../../model/run/run.ts';
import type { CurrentRelease, NextRun, Wait, WaitReason } from '../../model/run/status/environment-status.ts';
import { isAutomatic, type Link, positionOf, progressIn, successorOf } from '../../store/promotion/position.ts';
import {
  obstacleText,
  successorText,
  unpushedText,
  waitText,
  withoutTimerAdvice,
} from '../../store/promotion/waiting.ts';

const reasons: Readonly<Record<(Progress | Turn)['is'], WaitReason>> = {
  absent: 'upstream',
  outdated: 'upstream',
  release: 'upstream',
  soaking: 'soak',
  due: 'verify',
  verifying: 'verify',
  stopped: 'unhealthy',
};

const waitOf = (wait: Progress | Turn, text: string = waitText(wait)): Wait => ({
  reason: wait.is === 'due' && !wait.hasChecks ? 'ready' : reasons[wait.is],
  text,
  ...(wait.is === 'soaking' && { until: wait.until }),
});

/** A commit that has no run here yet. Undefined if it has one, has arrived, or never will. */
export function upcomingCommit(link: Link, commit: string, position: Position): NextRun | undefined {
  const waits = upcomingWaits(link, position);
  if (!waits) return undefined;
  if (position.is !== 'stopped') return { kind: 'apply', commit, label: 'Next', waits: [...waits, ...holdWaits(link)] };
  const { run } = position.stop;
  return { ...(run !== undefined && { run }), kind: 'apply', commit, label: 'Stopped', waits };
}

function upcomingWaits(link: Link, position: Position): Wait[] | undefined {
  const passed = link.upstream ? `Has passed ${link.upstream.environment}` : undefined;
  switch (position.is) {
    case 'released':
    case 'contained':
    case 'withdrawn':
    case 'open':
    case 'ended':
      return undefined;
    case 'ready':
      return [
        { reason: 'ready', text: passed ? `${passed}, and can be applied. ${manualText(link)}`.trim() : 'Is next.' },
      ];
    case 'queued':
      return [waitOf(position.behind, `${passed ? `${passed}. ` : ''}${waitText(position.behind)}`)];
    case 'absent':
      return [waitOf(position, `Has yet to pass ${position.in}.`)];
    case 'stopped':
    case 'outdated':
      return [waitOf(position)];
    default: {
      const advice = position.in === link.upstream?.environment ? withoutTimerAdvice(position, link.environment) : [];
      if (advice.length > 0) return [{ ...waitOf(position), advice }];
      return [waitOf(position, `${waitText(position)} ${manualText(link)}`.trim())];
    }
  }
}

/** On an installation, where the other environments get their releases unasked. */
const manualText = (link: Link): string =>
  !link.isPushed && isAutomatic({ ...link, isPushed: true })
    ? `${unpushedText(link.environment)}, so somebody must apply it.`
    : '';

const holdWaits = ({ holds }: Link): Wait[] =>
  holds.slice(-1).map((hold) => ({ reason: 'hold', text: `${holdText(hold)} A release needs a new approval.` }));

/** Adds to the waits of a request what its chain says: that it has lost its evidence, is held, or has a successor. */
export function chainWaitsOf(link: Link, run: Run, given: readonly Wait[]): Pick<NextRun, 'waits' | 'newer'> {
  if (!isAwaitingApproval(run) || !appliesPlan(kindOf(run))) return { waits: given };
  // In CI, no step asks anew until a job runs.
  const shown = findingsOf(run.approval)?.holds ?? [];
  const isVoid =
    !given.some(({ reason }) => reason === 'approval') &&
    link.holds.some(({ id, cause }) => !isOwnUndo(run, cause) && !shown.some((one) => one.id === id));
  const own = isVoid ? [{ reason: 'approval', text: 'Needs a new approval: no earlier one counts.' } as const] : given;
  const held = own.some(({ reason }) => reason === 'approval') ? holdWaits(link) : [];
  const position = positionOf({ ...link, runs: [run] }, run.commit);
  if (position.is !== 'open' || position.isHotfix || traitsOf(run).appliesReleased) return { waits: [...own, ...held] };
  const { obstacle } = position;
  const successor = successorOf(link, run);
  return {
    waits: [...(obstacle ? [waitOf(obstacle, obstacleText(obstacle))] : []), ...own, ...held],
    ...(successor && {
      newer: {
        commit: successor.commit,
        reverts: successor.restoresPlan || successor.reverts.length > 0,
        text: successorText(successor),
      },
    }),
  };
}

/** Warns if the environment's own commit has failed upstream, as a hotfix can. */
export function withUpstreamFailure(current: CurrentRelease, { upstream, now }: Link): CurrentRelease {
  const progress = current.state === 'released' && upstream ? progressIn(upstream, current.commit, now) : undefined;
  const hasFailed = progress?.is === 'stopped' && progress.stop.cause === 'failed';
  return hasFailed ? { ...current, text: `${current.text} Warning: ${waitText(progress)}` } : current;
}
