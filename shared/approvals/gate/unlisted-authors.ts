/** A CI job cannot list the authors of the commits that it releases. Whoever started their runs stands in. */

import { isDeepStrictEqual } from 'node:util';
import type { Hold } from '../../model/approval/hold.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { planFileAt } from '../../plan/plan-path.ts';
import type { FileContent } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { releasesCommit } from './holds-of-run.ts';
import { readReleasedCommit } from './is-released.ts';
import { isRefusedExactly } from './refused-values.ts';

type AuthorPorts = Pick<Ports, 'table' | 'codeHost'>;
type Change = Pick<Hold, 'commit' | 'authors'>;

/** Each costs two calls of git. */
const maxUnlistedChanges = 25;

/** Bounds the calls of git for an environment that is far behind. */
const maxStartedCommits = 100;

type Release = Pick<Run, 'repository' | 'plan' | 'environment' | 'scope' | 'commit'>;

interface StartedCommit {
  readonly commit: string;
  readonly authors: string[];
}

/** The commits that have had a run in the scope, of any plan and environment, oldest first. Each has its first starter. */
export async function startedCommits(
  { table }: AuthorPorts,
  { repository, scope }: Pick<Run, 'repository' | 'scope'>,
): Promise<StartedCommit[]> {
  const runs = (await recentRuns(table, repository.id)).filter((one) => one.scope === scope && releasesCommit(one));
  return [...Map.groupBy(runs.toReversed(), ({ commit }) => commit)].map(([commit, [first]]) => ({
    commit,
    authors: first?.request.options.localUser ? [first.request.options.localUser] : [],
  }));
}

/**
 * The starters of each commit that a release would bring, even if its pipeline never reached this plan or environment.
 * @param isAnyFile whether the plan runs files. Otherwise only a commit that changed the plan file counts.
 */
export async function unreleasedStarters(
  ports: AuthorPorts,
  release: Release,
  isAnyFile: boolean,
): Promise<string[][]> {
  const { repository, plan } = release;
  const released = await readReleasedCommit(ports, repository, { ...release, plan: plan.name });
  const started = await startedCommits(ports, release);
  const fileAt = async (commit: string | undefined): Promise<FileContent> =>
    isAnyFile || commit === undefined ? undefined : planFileAt(ports.codeHost, repository, plan.path, commit);
  const found: string[][] = [];
  let before = await fileAt(released);
  for (const { commit, authors } of started
    .slice(started.findIndex((one) => one.commit === released) + 1)
    .slice(-maxStartedCommits)) {
    if (!(await isBrought(ports, release, commit, released))) continue;
    const file = await fileAt(commit);
    if (isAnyFile || !isDeepStrictEqual(file, before)) found.push(authors);
    before = file;
  }
  return found;
}

const isBrought = async (
  ports: AuthorPorts,
  release: Release,
  commit: string,
  released: string | undefined,
): Promise<boolean> =>
  (await isOnBranch(ports, release, commit, release.commit)) &&
  !(released !== undefined && (await isOnBranch(ports, release, commit, released)));

/** The commits whose release to the run's scope was started, and did not complete. */
export async function startedChanges(
  { table }: AuthorPorts,
  run: Run,
  counts: (earlier: Run) => boolean,
): Promise<Change[]> {
  return (await recentRuns(table, run.repository.id))
    .filter((one) => runScope(one) === runScope(run) && releasesCommit(one) && one.outcome !== 'complete')
    .filter(counts)
    .map(({ commit, request: { options } }) => ({ commit, authors: options.localUser ? [options.localUser] : [] }));
}

/**
 * The authors of held changes that the run may write under another commit id: those whose value it repeats, and those
 * whose commit it does not contain, as after a rebase.
 * @param holds those that bind the run or refuse one of its values.
 */
export async function authorsOfCopied(
  ports: AuthorPorts,
  run: Run,
  holds: readonly Hold[],
  values: ReadonlySet<string>,
): Promise<string[][]> {
  const found: string[][] = [];
  for (const hold of holds) {
    const { commit, authors, cause } = hold;
    const isRewritten = commit !== undefined && !(await isOnBranch(ports, run, commit, run.commit));
    // A person's hold lists the authors of several changes.
    if (isRewritten || isRefusedExactly(hold, values))
      found.push(...(cause.is === 'person' ? authors.map((one) => [one]) : [authors]));
  }
  return found;
}

/** The authors of each of these changes that the run would release. */
export async function authorsOfIncluded(ports: AuthorPorts, run: Run, changes: readonly Change[]): Promise<string[][]> {
  if (changes.length === 0) return [];
  const released = await readReleasedCommit(ports, run.repository, { ...run, plan: run.plan.name });
  const found: string[][] = [];
  for (const { commit, authors } of changes.slice(0, maxUnlistedChanges))
    if (commit !== undefined && (await isBrought(ports, run, commit, released))) found.push(authors);
  return found;
}
