import { advised } from '../errors/advice.ts';
import { LockkeeperError, permanentError } from '../errors/error.ts';
import { stillReachable } from '../intake/cli/retire.ts';
import { findOnCodeHost } from '../intake/requests/find-repository.ts';
import { traitsOf } from '../model/run/purpose/purpose-traits.ts';
import type { Run } from '../model/run/run.ts';
import type { CodeHost } from '../ports/code-host.ts';
import type { Ports } from '../runtime/ports.ts';

/**
 * The ports for a run's control step. A retirement needs no approval, so it checks again before each round that the repository
 * is still gone.
 * @throws LockkeeperError USAGE, which fails the run, if the repository is back.
 */
export async function portsForRun(ports: Ports, run: Run): Promise<Ports> {
  if (!traitsOf(run).retires) return ports;
  const found =
    run.phase === 'preparing' && !run.progress.stopping ? await findOnCodeHost(ports, run.repository) : undefined;
  if (found) throw permanentError(stillReachable(found));
  return { ...ports, codeHost: emptyCodeHost };
}

const nothing = async (): Promise<undefined> => undefined;
const none = async (): Promise<never[]> => [];

/** Answers for a repository that has no commits, people, checks or comments. */
const emptyCodeHost: CodeHost = {
  repository: nothing,
  file: nothing,
  async archive({ id }) {
    throw new LockkeeperError({
      code: 'PLAN_MISSING',
      message: 'The repository was deleted.',
      ...advised({
        verb: 'retire',
        name: id,
        flags: { forget: true },
        first: 'destroy it with its own tool from a copy of the source',
      }),
    });
  },
  pullRequest: nothing,
  pullRequestsAt: none,
  mergedPullRequest: nothing,
  branchTip: nothing,
  defaultTip: nothing,
  comment: nothing,
  mergeBase: nothing,
  ancestry: async () => 'unknown',
  permission: async () => 'none',
  isPerson: async () => false,
  inTeam: async () => false,
  authorsOf: none,
};
