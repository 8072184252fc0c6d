import type { CommitSummary } from '../../../shared/model/run/commit-summary.ts';
import { describeCommits } from '../../../shared/platform/git/describe-commits.ts';
import { summaryOf } from '../../../shared/render/text/commit-text.ts';
import type { Context } from '../model/context.ts';

/** By full hash. Leaves out the commits that the clone lacks. */
export type DescribeCommits = (commits: readonly string[]) => Promise<ReadonlyMap<string, CommitSummary>>;

export const withoutClone: DescribeCommits = async () => new Map();

/** Reads the clone without fetching. A host's merge commit is described by its pull request's title and last author. */
export const commitsInClone =
  ({ cwd, redactor }: Pick<Context, 'cwd' | 'redactor'>): DescribeCommits =>
  async (commits) =>
    new Map(
      [...(await describeCommits(cwd, commits))].map(([sha, commit]) => [
        sha,
        summaryOf(commit, (text) => redactor.mask(text)),
      ]),
    );
