/** What the sweep sees of the simulated GitHub, and what must hold after two sweeps. */
import type { Repository as HostedRepository } from '../../../../infra/simulator/github/state.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import type { HostInventory, PullRequest } from '../../../../shared/ports/code-host.ts';

const listed = ({ id, owner, name, defaultBranch }: HostedRepository) => ({
  id: String(id),
  owner,
  name,
  defaultBranch,
});

const openPulls = ({ pulls }: HostedRepository): PullRequest[] =>
  pulls.flatMap(({ number, open, head, branch, base, labels = [], draft }) =>
    open ? [{ number, open, base, head: { sha: head, branch, fork: false }, labels, ...(draft && { draft }) }] : [],
  );

/** Reads the simulator's state directly, since the history's client is not an App. Every change looks new, so it takes both sweeps. */
export const directInventory = (hosted: () => readonly HostedRepository[], now: () => number): HostInventory => ({
  repositories: async () => hosted().map((one) => ({ node: String(one.id), repository: listed(one) })),
  states: async () =>
    hosted().map((one) => ({
      repository: listed(one),
      tip: one.branches[one.defaultBranch] as string,
      pushedAt: now(),
      pulls: openPulls(one).map((pull) => ({ ...pull, updatedAt: now() })),
    })),
  pullRequests: async ({ id }) => hosted().flatMap((one) => (String(one.id) === id ? openPulls(one) : [])),
  pusher: async () => 'kim',
});

/**
 * The scopes whose commit has a plan file but no run, and the closed pull requests whose last run is an apply. An apply that was refused
 * before it had lines leaves nothing to destroy. `runs` is oldest first.
 */
export function unconverged(
  { id, name, branches, pulls, commits }: HostedRepository,
  runs: readonly Run[],
  hasPreviews: boolean,
  hadLines: (run: Run) => boolean,
): string[] {
  const runsIn = (scope: string): Run[] =>
    runs.filter(
      (run) =>
        run.repository.id === String(id) &&
        run.scope === scope &&
        run.outcome !== 'superseded' &&
        run.request.intent !== 'plan',
    );
  const lacksRun = (scope: string, commit = ''): boolean =>
    'release.plan.yaml' in (commits[commit]?.files ?? {}) &&
    (commits[branches['main'] ?? '']?.files['lockkeeper.yaml'] ?? '').match(/[\s"']release\.plan\.yaml/) !== null &&
    !runsIn(scope).some((run) => run.commit === commit);
  const mayHaveWritten = (run: Run): boolean => run.kind === 'apply' && run.outcome !== 'skipped' && hadLines(run);
  const isLeft = (scope: string): boolean =>
    runsIn(scope).findLast((run) => mayHaveWritten(run) || run.kind === 'destroy')?.kind === 'apply';
  const scopes = pulls
    .filter(({ number, open, head }) => (open ? hasPreviews && lacksRun(`pr-${number}`, head) : isLeft(`pr-${number}`)))
    .map(({ number }) => `pr-${number}`);
  return [...(lacksRun('main', branches['main']) ? ['main'] : []), ...scopes].map((scope) => `${name} ${scope}`);
}
