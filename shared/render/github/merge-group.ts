import { commandOf } from '../../advice/command.ts';
import { anyReader } from '../../advice/reader.ts';
import { everyProblem } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import { code } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import { shorten } from '../text/shorten.ts';
import { type Check, MAX_CHECK_TEXT_BYTES } from './check.ts';
import { problemText } from './markdown-view.ts';

/** The result of validating one plan file on a merge queue's commit. */
export type QueueCheck = Pick<Check, 'title' | 'summary' | 'conclusion'>;

export const renderValidInQueue = (path: string): QueueCheck => ({
  title: 'The merged plan file is valid',
  summary: `${code(path)} is valid in this merge group. Nothing is applied in a merge queue; the pull request’s own checks show its results.`,
  conclusion: 'success',
});

export const renderMissingInQueue = (path: string): QueueCheck => ({
  title: 'No plan file',
  summary: `${code(path)} is not in this merge group, so there is nothing to validate.`,
  conclusion: 'neutral',
});

function errorList(path: string, problem: Problem): string {
  const items = everyProblem(problem).map((each) => `- ${problemText(each, { ...anyReader, plan: path })}`);
  const { text, left } = shorten(
    [{ head: '\n', items, tail: '', left: (n) => `\nOmitted for length: ${count(n, 'error')}.\n`, rank: 0 }],
    MAX_CHECK_TEXT_BYTES,
  );
  return `${text}${left.join('')}`;
}

/** The merge preview of a plan file that the release after the merge would refuse. */
export const renderInvalidAfterMerge = (path: string, environment: string, problem: Problem): QueueCheck => ({
  title: `The plan file is invalid: ${problem.code}`,
  summary: `After the merge, the release to ${code(environment, 100)} would fail.\n${errorList(path, problem)}`,
  conclusion: 'failure',
});

export function renderInvalidInQueue(path: string, problem: Problem): QueueCheck {
  const summary = `${code(path)} is invalid in this merge group. Update the branch, run ${code(commandOf({ verb: 'validate' }, { plan: path }), 1000)}, and queue the pull request again.\n${errorList(path, problem)}`;
  return { title: 'The merged plan file is invalid', summary, conclusion: 'failure' };
}
