import { describeCommits } from '../../../../shared/platform/git/describe-commits.ts';
import { summaryOf } from '../../../../shared/render/text/commit-text.ts';
import type { CommitSources, DescribeCommits } from '../../../queries/commit-sources.ts';
import type { Context } from '../../model/context.ts';
import { mergedPullRequests } from './listed-pull-requests.ts';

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

export const commitSources = (context: Context): Required<CommitSources> => ({
  describe: commitsInClone(context),
  pullRequests: (repository) => mergedPullRequests(context, repository),
});
