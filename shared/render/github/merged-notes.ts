/** What only a merged pull request is told about its release. */
import { say } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import { code, message } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import { readIn, type ShownReport } from '../text/shown-report.ts';
import type { Comment } from './comment.ts';
import { renderInvalidPolicy } from './policy-check.ts';

/** Links to the approval request that replaced this one. @param isIncluded false after a force push. */
export function replacedNote(
  repositoryUrl: string,
  { commit, isIncluded }: { readonly commit: string; readonly isIncluded: boolean },
  pullRequest: number | undefined,
): string {
  const where =
    pullRequest === undefined
      ? `[the check of commit ${commit.slice(0, 7)}](${repositoryUrl}/commit/${commit}/checks)`
      : `[pull request #${pullRequest}](${repositoryUrl}/pull/${pullRequest})`;
  if (!isIncluded) return `**A force push removed this merge from the branch**, so it is not released. See ${where}.`;
  return `**A later commit replaced this request.** Its release includes this merge, and approvals given here do not carry over. See ${where}.`;
}

/** A release never deletes, so a revert that removes a resource from the plan is green and changes nothing. */
export function orphansNote(report: ShownReport): string {
  const { status, drift, reader } = readIn('comment', report);
  const orphans = drift.filter(({ kind }) => kind === 'orphan').length;
  if (status !== 'complete' || orphans === 0) return '';
  const [are, them] = orphans === 1 ? ['is', 'it'] : ['are', 'them'];
  const prune = say(reader, {
    verb: 'prune-all',
    to: `remove ${them}`,
    how: 'here, unless that list names another step',
  });
  return `**${count(orphans, 'resource')} ${are} no longer in the plan but may still be live**, as listed under Drift. ${message(prune)}`;
}

export function renderInvalidPolicyComment(commit: string, problem: Problem): Comment {
  const marker = `<!-- lockkeeper invalid policy: ${commit} -->`;
  const { summary } = renderInvalidPolicy(problem);
  const body = `${marker}\n### ❌ Lockkeeper: commit ${code(commit.slice(0, 7))} was not released, because the policy is invalid.\n\n${summary}\n`;
  return { marker, body };
}
