/** Describes the commits that an approval would release. Returns plain text, which the caller must escape. */

import type { UnreleasedCommit } from '../../../model/approval/unreleased.ts';
import type { ReportedApprovalRequest, RunReport } from '../../../model/run/report.ts';
import { count, formatUtc } from '../labels.ts';

export interface UnreleasedText {
  /** For example `2 commits since the last release (3f2a9c8), by alex, kim`. */
  readonly summary: string;
  readonly rejections: readonly string[];
  /** Newest first. */
  readonly commits: readonly string[];
}

export function unreleasedText(request: ReportedApprovalRequest | undefined): UnreleasedText | undefined {
  if (!request?.unreleased?.commits.length) return undefined;
  const { since, commits, omitted = 0, authors } = request.unreleased;
  const range = since === undefined ? 'not released yet' : `since the last release (${since.slice(0, 7)})`;
  return {
    summary: `${count(commits.length + omitted, 'commit')} ${range}${authors.length === 0 ? '' : `, by ${authors.join(', ')}`}`,
    rejections: commits.flatMap(({ sha, rejections = [] }) =>
      rejections.map(
        ({ person, at, reason }) =>
          `${person} rejected the release of ${sha.slice(0, 7)} at ${formatUtc(at)}${reason ? `: ${reason}` : ''}`,
      ),
    ),
    commits: [...commits.map(commitText), ...(omitted > 0 ? [`and ${omitted} older`] : [])],
  };
}

/** Leaves out the run's own commit, which the request has named already, unless it has more authors. */
export function earlierCommitsText({ approvalRequest, commit, commits: named }: RunReport): UnreleasedText | undefined {
  const whole = unreleasedText(approvalRequest);
  const { commits = [], omitted = 0, authors = [] } = approvalRequest?.unreleased ?? {};
  const [own] = commits;
  if (!whole || own?.sha !== commit || own.authors.join() !== named?.[commit]?.author) return whole;
  const summary = `With ${count(commits.length + omitted - 1, 'earlier commit')}`;
  return {
    ...whole,
    summary: `${summary}${omitted > 0 || commits.length > maxCommitsUnnamed ? `; all authors: ${authors.join(', ')}` : ''}`,
    commits: whole.commits.slice(1),
  };
}

/** A longer list may be cut, and would then hide an author. */
const maxCommitsUnnamed = 6;

function commitText({ sha, subject, authors, changesPlan }: UnreleasedCommit): string {
  return `${sha.slice(0, 7)} ${subject} (${authors.join(', ') || 'no GitHub account'}${changesPlan ? '; plan change' : ''})`;
}
