import type { CommitSummary } from '../../shared/model/run/commit-summary.ts';
import type { Repository } from '../../shared/ports/code-host.ts';

/** By full hash. Leaves out the commits that the clone lacks. */
export type DescribeCommits = (commits: readonly string[]) => Promise<ReadonlyMap<string, CommitSummary>>;

export const withoutClone: DescribeCommits = async () => new Map();

/** What the clone and the host add to receipts. */
export interface CommitSources {
  readonly describe?: DescribeCommits;
  readonly pullRequests?: (repository: Repository) => Promise<ReadonlyMap<string, number>>;
}
