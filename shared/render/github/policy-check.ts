import { anyReader } from '../../advice/reader.ts';
import { everyProblem } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import { policyPath } from '../../policy/policy.ts';
import { code } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import { listBlock, shorten } from '../text/shorten.ts';
import type { Check } from './check.ts';
import { problemText } from './markdown-view.ts';

const MAX_SUMMARY_BYTES = 30_000;
const name = 'lockkeeper / policy';

/** Renders a failed check that lists the policy's errors and their positions. */
export function renderInvalidPolicy(broken: Problem): Check {
  const all = everyProblem(broken);
  const rows = all.map((problem) => `- ${problemText(problem, anyReader)}`);
  const { text, left } = shorten([listBlock(rows, 'error')], MAX_SUMMARY_BYTES);
  const cut = left.length === 0 ? '' : `\nOmitted for length: ${left.join(', ')}.\n`;
  const summary = `${code(policyPath)} on the default branch is invalid, so no runs were started. Fix it on that branch, then re-run this check.\n${text}${cut}`;
  return { name, title: `${count(all.length, 'error')} in ${policyPath}`, summary, text: '', conclusion: 'failure' };
}

/** Replaces the failed check when it is re-run after the policy was fixed. */
export const renderValidPolicy = (): Check => ({
  name,
  title: `${policyPath} is valid`,
  summary: `${code(policyPath)} on the default branch is now valid. The runs for this commit have started.`,
  text: '',
  conclusion: 'success',
});
