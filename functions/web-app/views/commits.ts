/** The commits that a request releases, or that a rollback takes back. */
import { purposeIf } from '../../../shared/model/run/purpose/purpose.ts';
import { traitsOf } from '../../../shared/model/run/purpose/purpose-traits.ts';
import { type Run, runScope } from '../../../shared/model/run/run.ts';
import { summaryOf } from '../../../shared/render/text/commit-text.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { readHead } from '../../../shared/store/ledger/head.ts';
import { recentRuns } from '../../../shared/store/runs/latest-runs.ts';
import { appliesIn, releasedCommit } from '../../../shared/store/runs/released-commit.ts';
import type { CommitsView } from '../model/views.ts';
import { linkTo, nameOf, type Page } from './page.ts';

const maxCommits = 20;

/** An installation stores them with the request. For any other, the clone tells, but only until the environment moves on. */
export async function commitsOf(page: Page, run: Run, isOpen: boolean): Promise<CommitsView | undefined> {
  const rollback = purposeIf(run, 'rollback');
  if (rollback) {
    const [older, newer] = rollback.isForward ? [rollback.from.commit, run.commit] : [run.commit, rollback.from.commit];
    return fromClone(page, older, newer, rollback.isForward ? 'to bring back' : 'to take back');
  }
  const { unreleased } = run.approval;
  if (unreleased?.commits.length) {
    const { since, commits, omitted = 0 } = unreleased;
    return {
      title: `${count(commits.length + omitted, 'commit')} ${since === undefined ? 'not released yet' : sinceRelease}`,
      compareUrl: since && linkTo(page, 'compare', `${since}...${run.commit}`),
      commits: commits.map(({ sha, subject, authors }) =>
        nameOf(
          page,
          sha,
          run.settings.commits?.[sha] ?? summaryOf({ message: subject, author: authors[0] ?? '' }, String),
        ),
      ),
      omitted,
    };
  }
  if (!isOpen || !traitsOf(run).releasesCommit || !page.project?.history) return undefined;
  const { table } = page.store;
  const applies = appliesIn(runScope(run), await recentRuns(table, run.repository.id));
  const since = releasedCommit(await readHead(table, runScope(run)), applies);
  return since === undefined || since === run.commit ? undefined : fromClone(page, since, run.commit, sinceRelease);
}

const sinceRelease = 'since the last release';

async function fromClone(page: Page, since: string, commit: string, what: string): Promise<CommitsView | undefined> {
  const { history, describe } = page.project ?? {};
  const all = (await history?.(commit, since)) ?? [];
  const newest = all.slice(-maxCommits).toReversed();
  const summaries = await describe?.(newest);
  const compareUrl = linkTo(page, 'compare', `${since}...${commit}`);
  if (all.length === 0 && compareUrl === undefined) return undefined;
  return {
    title: `${all.length === 0 ? 'Commits' : count(all.length, 'commit')} ${what}`,
    compareUrl,
    commits: newest.map((sha) => nameOf(page, sha, summaries?.get(sha))),
    omitted: all.length - newest.length,
  };
}
