/** Which deployment serves a commit. Vercel cancels builds that would change nothing; the branch's previous deployment then keeps serving. */
import type { OpCall } from '../../model/op/call.ts';
import { type Deployment, deploymentsOf, deploymentsOfBranch, isCanceled } from './deployment.ts';

export interface CommitBuilds {
  /** Builds of the run's commit, newest first. */
  readonly own: readonly Deployment[];
  /** `own`, or, if all of those were canceled, the builds of the branch's last built commit. */
  readonly builds: readonly Deployment[];
  /** The newest of `builds` that was not canceled. */
  readonly current: Deployment | undefined;
}

export async function commitBuilds(call: OpCall, target: string): Promise<CommitBuilds> {
  const own = await deploymentsOf(call, call.context.sha, target);
  const first = own.at(-1);
  const previous = first && own.every(isCanceled) ? await lastBuiltCommit(call, target, first.createdAt) : undefined;
  const builds = previous === undefined ? own : await deploymentsOf(call, previous, target);
  return { own, builds, current: builds.find((one) => !isCanceled(one)) };
}

/** Commits are ordered by their first build, so that a late rebuild of old code does not count as the newest. */
async function lastBuiltCommit(call: OpCall, target: string, before: number): Promise<string | undefined> {
  const earlier = (await deploymentsOfBranch(call, call.context.branch, target)).filter(
    ({ createdAt }) => createdAt < before,
  );
  return [...new Set(earlier.toReversed().flatMap(({ sha }) => sha ?? []))].at(-1);
}
