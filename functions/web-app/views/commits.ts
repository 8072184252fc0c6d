/** The commits that a request releases, or that a rollback takes back. */
import { readReleasedCommit } from '../../../shared/approvals/gate/is-released.ts';
import type { CommitSummary } from '../../../shared/model/run/commit-summary.ts';
import { purposeIf } from '../../../shared/model/run/purpose/purpose.ts';
import { traitsOf } from '../../../shared/model/run/purpose/purpose-traits.ts';
import { type Run, runAddress } from '../../../shared/model/run/run.ts';
import type { ListedCommit } from '../../../shared/ports/code-host.ts';
import { summaryOf } from '../../../shared/render/text/commit-text.ts';
import { count } from '../../../shared/render/text/labels.ts';
import type { CommitsView, ReleaseName } from '../model/views.ts';
import { linkTo, nameOf, type Page } from './page.ts';

const maxCommits = 20;

/** An installation stores them with the request. For any other, the clone tells, but only until the environment moves on. */
export async function commitsOf(page: Page, run: Run, isOpen: boolean): Promise<CommitsView | undefined> {
  const rollback = purposeIf(run, 'rollback');
  if (rollback) {
    const [older, newer] = rollback.isForward ? [rollback.from.commit, run.commit] : [run.commit, rollback.from.commit];
    return between(page, older, newer, rollback.isForward ? 'to bring back' : 'to take back');
  }
  const { unreleased } = run.approval;
  if (unreleased?.commits.length) {
    const { since, commits, omitted = 0 } = unreleased;
    return {
      title: `${count(commits.length + omitted, 'commit')} ${since === undefined ? 'not released yet' : sinceRelease}`,
      compareUrl: since && linkTo(page, 'compare', `${since}...${run.commit}`),
      commits: commits.map((one) => listedName(page, one, run.settings.commits?.[one.sha])),
      omitted,
    };
  }
  if (!isOpen || !traitsOf(run).releasesCommit || !page.project?.history) return undefined;
  const since = await readReleasedCommit(page.store, run.repository, runAddress(run));
  return since === undefined || since === run.commit ? undefined : between(page, since, run.commit, sinceRelease);
}

const sinceRelease = 'since the last release';

async function between(page: Page, since: string, commit: string, what: string): Promise<CommitsView | undefined> {
  const { commits, total } = await (page.project?.history ? fromClone : fromHost)(page, since, commit);
  const compareUrl = linkTo(page, 'compare', `${since}...${commit}`);
  if (total === 0 && compareUrl === undefined) return undefined;
  const title = `${total === 0 ? 'Commits' : count(total, 'commit')} ${what}`;
  return { title, compareUrl, commits, omitted: total - commits.length };
}

interface Newest {
  readonly commits: readonly ReleaseName[];
  readonly total: number;
}

async function fromClone(page: Page, since: string, commit: string): Promise<Newest> {
  const all = (await page.project?.history?.(commit, since)) ?? [];
  const newest = all.slice(-maxCommits).toReversed();
  const summaries = await page.project?.describe?.(newest);
  return { commits: newest.map((sha) => nameOf(page, sha, summaries?.get(sha))), total: all.length };
}

/** A rollback must be open to a decision while the code host is down. */
async function fromHost(page: Page, since: string, commit: string): Promise<Newest> {
  const all = (await page.user?.codeHost.commits?.(page.repository, { commit, since }).catch(() => [])) ?? [];
  return { commits: all.slice(0, maxCommits).map((one) => listedName(page, one)), total: all.length };
}

const listedName = (page: Page, { sha, subject, authors }: ListedCommit, stored?: CommitSummary): ReleaseName =>
  nameOf(
    page,
    sha,
    stored ??
      summaryOf({ message: subject, author: authors[0] ?? '' }, (text) => page.user?.redactor.mask(text) ?? text),
  );
