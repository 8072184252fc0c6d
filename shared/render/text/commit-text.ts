/** Names a commit by its subject, pull request and author. Plain text: escape it for display. */

import { definedFields } from '../../json/defined-fields.ts';
import type { CommitSummaries, CommitSummary } from '../../model/run/commit-summary.ts';
import type { Run } from '../../model/run/run.ts';
import type { DescribedCommit } from '../../ports/code-host.ts';
import { plain } from './escape.ts';

const maxNameLength = 72;

/** For example `“Add the banner” (#12, kim)`. */
export const summaryText = ({ subject, author, pullRequest, edited }: CommitSummary, ...more: string[]): string =>
  `“${plain(subject, maxNameLength)}” (${[pullRequest && `#${pullRequest}`, plain(author, 40), ...more, edited && 'with uncommitted edits'].filter(Boolean).join(', ')})`;

/** For example `“Add the banner” (#12, kim, 3f2a9c8)`, or the hash if nothing else is known. */
export function commitName(commit: string, known: CommitSummaries | undefined): string {
  const [summary, hash] = [known?.[commit], commit.slice(0, 7)];
  return summary ? summaryText(summary, hash) : hash;
}

/** Names the commit that a run releases. */
export const releaseName = ({ commit, settings }: Pick<Run, 'commit' | 'settings'>): string =>
  commitName(commit, settings.commits);

/** The whole message is masked before it is cut, since a secret can span lines. */
export function summaryOf(commit: DescribedCommit, mask: (text: string) => string): CommitSummary {
  const title = titleOf(mask(commit.message));
  const pullRequest = commit.pullRequest ?? title.pullRequest;
  const author = (pullRequest !== undefined && commit.mergedAuthor) || commit.author;
  return { subject: plain(title.subject, 200), author: plain(mask(author), 100), ...definedFields({ pullRequest }) };
}

/** Knows the default messages of GitHub's merge and squash commits, and of GitLab's merge commits. */
function titleOf(message: string): Pick<CommitSummary, 'subject' | 'pullRequest'> {
  const [first = '', ...body] = message.split('\n').flatMap((row) => row.trim() || []);
  const [, onGitLab] = /^See merge request \S*!(\d{1,9})$/.exec(body.at(-1) ?? '') ?? [];
  if (onGitLab)
    return {
      subject: (first.startsWith('Merge branch ') && body.length > 1 && body[0]) || first,
      pullRequest: Number(onGitLab),
    };
  const [, merged] = /^Merge pull request #(\d{1,9}) from /.exec(first) ?? [];
  if (merged) return { subject: body[0] ?? first, pullRequest: Number(merged) };
  const [, title, squashed] = /^(.+) \(#(\d{1,9})\)$/.exec(first) ?? [];
  return title ? { subject: title, pullRequest: Number(squashed) } : { subject: first };
}
