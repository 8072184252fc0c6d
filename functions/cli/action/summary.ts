import type { Problem } from '../../../shared/errors/error.ts';
import { renderComment } from '../../../shared/render/github/comment.ts';
import { problemText } from '../../../shared/render/github/sections.ts';
import { message } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { type Block, shorten } from '../../../shared/render/text/shorten.ts';
import type { ShownReport } from '../../../shared/render/text/shown-report.ts';
import type { Findings } from './findings.ts';

/** The runner drops a summary of more than 1 MiB, and a UTF-16 unit takes up to three bytes. */
const maxLength = 330_000;

export const renderRunSummary = (report: ShownReport): string =>
  renderComment(report, { longest: maxLength, channel: 'summary' }).body;

/** The job summary of a step that has no run to show. */
export function renderFindingsSummary(
  title: string,
  { errors, warnings }: Findings,
  installation: string | undefined,
): string {
  const section = (problems: readonly Problem[], noun: string, rank: number): Block => ({
    head: `\n**${count(problems.length, noun)}**\n\n`,
    items: problems.map((problem) => `- ${problemText(problem, { installation })}`),
    tail: '',
    left: (omitted) => count(omitted, noun),
    rank,
  });
  const { text, left } = shorten([section(errors, 'error', 0), section(warnings, 'warning', 1)], maxLength);
  const omission = left.length === 0 ? '' : `\nOmitted for length: ${left.join(', ')}. See the step’s log.\n`;
  return `### ${errors.length === 0 ? '✅' : '❌'} Lockkeeper: ${message(title)}\n${text}${omission}`;
}
