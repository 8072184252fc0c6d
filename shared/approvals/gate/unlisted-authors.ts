/** A CI job cannot list the authors of the commits that it releases. Whoever started their runs stands in. */

import type { Hold } from '../../model/approval/hold.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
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
  for (const { commit, authors } of changes.slice(0, maxUnlistedChanges)) {
    const isIncluded = commit !== undefined && (await isOnBranch(ports, run, commit, run.commit));
    if (isIncluded && !(released !== undefined && (await isOnBranch(ports, run, commit, released))))
      found.push(authors);
  }
  return found;
}
