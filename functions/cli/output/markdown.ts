/** Results as Markdown, for a CI job's summary and comment, and for `--format markdown`. */

import type { Reader } from '../../../shared/advice/reader.ts';
import { everyProblem } from '../../../shared/errors/details.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { renderComment } from '../../../shared/render/github/comment.ts';
import { problemText } from '../../../shared/render/github/markdown-view.ts';
import { message, plain, preformatted } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { type Block, shorten } from '../../../shared/render/text/shorten.ts';
import { readerOf } from '../../queries/reader.ts';
import { type CommandResult, plainScreen } from '../../queries/result.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import { filesUrlOf } from './files-url.ts';

type Job = Pick<Context, 'redactor' | 'environment'>;

export interface Findings {
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** GitHub's runner drops a summary of more than 1 MiB, and a UTF-16 unit takes up to three bytes. */
export const maxSummaryLength = 330_000;

/** Space for the heading and the note on what was omitted. */
const frameLength = 1_500;

/** One result for each plan that the command covered. */
export const resultsByPlan = (result: CommandResult): readonly CommandResult[] => result.parts ?? [result];

/** Masks before rendering, because escaping or shortening a secret would hide it from the redactor. */
export function resultMarkdown(result: CommandResult, input: Invocation, job: Job, longest: number): string {
  const parts = resultsByPlan(result);
  const render = (part: CommandResult): string =>
    (part.report ? runMarkdown : textMarkdown)(part, input, job, longest / parts.length);
  return parts.map(render).join('\n');
}

function runMarkdown(
  result: CommandResult,
  input: Invocation,
  { redactor, environment }: Job,
  longest: number,
): string {
  const { installation } = input;
  const report = redactor.maskJson(result.report as NonNullable<typeof result.report>);
  const reader = readerOf(input, report);
  // An installation goes on after the command has timed out. Otherwise nothing does, and the reader must know.
  const timeout = !installation && result.problem?.code === 'WAIT_TIMEOUT' && redactor.maskJson(result.problem);
  const notes = [
    ...(timeout ? [problemText(timeout, reader)] : []),
    ...(input.sim ? ['Simulated: no real provider was called.'] : []),
  ];
  const options = { longest, note: notes.join('\n\n') } as const;
  const filesUrl = filesUrlOf(environment, report);
  return renderComment({ ...report, reader, filesUrl }, options).body;
}

/** For a command that failed before its run, or that reports no run. */
function textMarkdown(result: CommandResult, input: Invocation, { redactor }: Job, longest: number): string {
  const { problem, document, exit } = result;
  const errors = problem ? redactor.maskJson(everyProblem(problem)) : [];
  const hasText = Object.keys(document).length > 0;
  const text = hasText ? redactor.mask(result.text(plainScreen)) : '';
  const rows = text.split('\n').flatMap((row) => (row.trim() ? [/^ */.exec(row)?.[0] + plain(row)] : []));
  const output: Block = {
    head: '\n<pre>',
    items: rows.map((row) => preformatted([row]).slice('<pre>'.length, -'</pre>'.length)),
    tail: '</pre>',
    left: (omitted) => count(omitted, 'line of output', 'lines of output'),
    rank: 1,
  };
  const subject = hasText ? '' : ` for \`${input.plan}\``;
  const title = `${input.command}${input.env ? ` in \`${input.env}\`` : ''}${subject}`;
  const blocks = [problemsBlock(errors, 'error', 0, readerOf(input)), output];
  return framed(redactor.mask(`${title} ${exit === 0 ? 'finished' : 'failed'}.`), exit === 0, blocks, longest);
}

/** The summary of a step that has no run to show. Mask the arguments first. */
export function findingsMarkdown(title: string, { errors, warnings }: Findings, reader: Reader): string {
  const blocks = [problemsBlock(errors, 'error', 0, reader), problemsBlock(warnings, 'warning', 1, reader)];
  return framed(title, errors.length === 0, blocks, maxSummaryLength);
}

const problemsBlock = (problems: readonly Problem[], noun: string, rank: number, reader: Reader): Block => ({
  head: `\n**${count(problems.length, noun)}**\n\n`,
  items: problems.map((problem) => `- ${problemText(problem, reader)}`),
  tail: '',
  left: (omitted) => count(omitted, noun),
  rank,
});

function framed(title: string, isSuccess: boolean, blocks: readonly Block[], longest: number): string {
  const { text, left } = shorten(blocks, longest - frameLength);
  const omission = left.length === 0 ? '' : `\nOmitted for length: ${left.join(', ')}. See the step’s log.\n`;
  return `### ${isSuccess ? '✅' : '❌'} Lockkeeper: ${message(title)}\n${text}${omission}`;
}
