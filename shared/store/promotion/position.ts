/** Derives a commit's position from the stored state of its chain. Pure. */

import { definedFields } from '../../json/defined-fields.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { Soak } from '../../model/config/policy.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import type { Driver, Fate, Position, Progress, Successor, Turn } from '../../model/promotion/position.ts';
import { type Candidate, covers, isHeld, isHeldBack, nextStepAt, soakEnd } from '../../model/promotion/promotion.ts';
import type { Run } from '../../model/run/run.ts';
import { isoTime } from '../../time/timestamps.ts';
import type { Stage } from './stage.ts';

/** An environment that a commit must pass. */
export interface Upstream {
  readonly environment: string;
  readonly stage: Stage;
  /** What the policy asks of it now, if the reader knows the policy. */
  readonly asked?: Soak | undefined;
  readonly upstream?: Upstream | undefined;
}

/** One plan in one environment of a chain, at the time `now`. */
export interface Link {
  readonly environment: string;
  readonly stage: Stage;
  readonly upstream?: Upstream | undefined;
  /** The commit of its last complete release. */
  readonly released?: string | undefined;
  /** Its known runs of the whole plan, oldest first. */
  readonly runs: readonly Run[];
  readonly holds: readonly Hold[];
  /** Whether a push releases the plan there. */
  readonly isPushed: boolean;
  readonly now: number;
}

/** The commits that the environments before have applied last, nearest first. */
export const candidatesBefore = (upstream: Upstream | undefined): string[] =>
  upstream
    ? [...(upstream.stage.candidate ? [upstream.stage.candidate.commit] : []), ...candidatesBefore(upstream.upstream)]
    : [];

/** Only an installation starts releases, and only in environments that a push releases. */
export const isAutomatic = ({ isPushed, upstream, stage }: Link): boolean =>
  isPushed && (upstream?.stage ?? stage).driver === undefined;

/** The run gave way to another. */
export const wasReplaced = ({ outcome }: Run): boolean => outcome === 'superseded' || outcome === 'stale';

const skipsOrder = ({ approval }: Run): boolean =>
  approval.hotfixes?.some(({ skips }) => skips.includes('order')) === true;

export function positionOf(link: Link, commit: string): Position {
  if (link.released === commit) return { is: 'released' };
  const fate = fateOf(link, commit);
  if (fate?.is === 'contained') return { is: 'contained', release: fate.release };
  const obstacle = link.upstream && progressIn(link.upstream, commit, link.now);
  const own = link.runs.filter((run) => run.commit === commit);
  const open = own.findLast((run) => !hasEnded(run));
  if (open) return { is: 'open', run: open.id, isHotfix: skipsOrder(open), ...definedFields({ obstacle }) };
  if (fate) return { is: 'withdrawn' };
  // A run that was held back says less than a later one that found the commit stale.
  const isStale = own.at(-1)?.outcome === 'stale';
  const last = own.findLast((run) => !wasReplaced(run) && !(isStale && isHeldBack(run))) ?? own.at(-1);
  if (last?.outcome === 'complete' && link.released) return { is: 'contained', release: link.released };
  if (obstacle) return obstacle;
  // A hotfix that has ended does not stand in the way of the commit's ordinary release.
  if (last?.outcome && !isHeldBack(last) && !(link.upstream && skipsOrder(last)))
    return { is: 'ended', run: last.id, outcome: last.outcome };
  const behind = aheadOf(link, commit);
  return behind ? { is: 'queued', behind } : { is: 'ready' };
}

/** A force push can make the commit the tip again, which voids what was found before. */
export function fateOf(
  { stage, upstream, runs }: Pick<Link, 'stage' | 'upstream' | 'runs'>,
  commit: string,
): Fate | undefined {
  const fate = stage.fates?.find((one) => one.commit === commit);
  if (!fate) return undefined;
  const isPushedAgain = runs.some(
    (run) =>
      run.commit === commit && run.request.startedAt > fate.at && !run.request.options.promoted && !wasReplaced(run),
  );
  const candidate = upstream?.stage.candidate;
  const isAppliedAgain = fate.is === 'withdrawn' && candidate?.commit === commit && candidate.since > fate.at;
  return isPushedAgain || isAppliedAgain ? undefined : fate;
}

/** Undefined if the commit has passed. One that has not arrived is described by the earlier environment that has it. */
export function progressIn(
  { environment, stage, asked, upstream }: Upstream,
  commit: string,
  now: number,
): Progress | undefined {
  const evidence = stage.soaked.find((one) => one.commit === commit);
  if (evidence && (!asked || covers(evidence, asked))) return undefined;
  const { candidate } = stage;
  if (candidate?.commit === commit && candidate.state !== 'soaked') return progressOf(candidate, stage, now);
  if (evidence) return { is: 'outdated', commit, in: environment };
  const earlier = upstream && progressIn(upstream, commit, now);
  return earlier && earlier.is !== 'absent' ? earlier : { is: 'absent', commit, in: environment };
}

/** Describes a candidate that has not soaked. */
export function progressOf(candidate: Candidate, stage: Stage, now: number): Progress {
  const driver: Driver = stage.driver ?? 'installation';
  const { commit, environment, state, stop, lines, verifier } = candidate;
  const place = { commit, in: environment };
  if (stop) return { ...place, is: 'stopped', stop, run: (stop.cause === 'failed' && stop.run) || candidate.run };
  const soak = { ...place, driver, hasChecks: lines.length > 0 };
  if (state === 'verifying')
    return driver === 'runners'
      ? { ...soak, is: 'due', ...definedFields({ verifier }) }
      : { ...place, is: 'verifying' };
  const isDue = driver !== 'installation' && Math.max(nextStepAt(candidate), soakEnd(candidate)) <= now;
  return isDue ? { ...soak, is: 'due' } : { ...soak, is: 'soaking', until: isoTime(soakEnd(candidate)) };
}

/** A user's apply takes no turn, so nothing is ahead of a commit that only a user releases. */
function aheadOf(link: Link, commit: string): Progress | Turn | undefined {
  const { stage, runs, environment, now } = link;
  if (stage.deferred?.commit !== commit && !isAutomatic(link)) return undefined;
  if (stage.candidate && isHeld(stage.candidate)) return progressOf(stage.candidate, stage, now);
  const open = runs.find((run) => !hasEnded(run) && run.settings.promotion);
  return open && { is: 'release', commit: open.commit, in: environment };
}

/** The commit that was applied upstream after the one that the run releases. */
export function successorOf({ upstream, released, runs, holds }: Link, run: Run): Successor | undefined {
  const from = run.settings.promotion?.from;
  const { candidate, soaked = [], reverts = [] } = upstream?.stage ?? {};
  if (!from || !candidate || candidate.commit === run.commit || candidate.since < from.since) return undefined;
  if (holds.some(({ cause, commit }) => cause.is === 'rollback' && commit === candidate.commit)) return undefined;
  const live =
    runs.findLast(({ commit, outcome }) => commit === released && outcome === 'complete')?.plan.hash ??
    soaked.find(({ commit }) => commit === released)?.planHash;
  return {
    commit: candidate.commit,
    in: candidate.environment,
    restoresPlan: candidate.planHash === live && live !== from.planHash,
    reverts: reverts.filter(({ at }) => at > from.since),
  };
}
