/** The command line's flags for CI jobs: `--format markdown`, `--comment` and `--digest-file`. */

import { lstatSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { problemSentences, spellProblem } from '../../../shared/advice/sentences.ts';
import { problemOf, usageError } from '../../../shared/errors/error.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { replaceFile, writing } from '../../../shared/platform/write-file.ts';
import { Interrupted } from '../../queries/interrupted.ts';
import { readerOf } from '../../queries/reader.ts';
import type { CommandResult } from '../../queries/result.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import { maxSummaryLength, resultMarkdown } from '../output/markdown.ts';
import { failureResult } from '../output/problem-text.ts';
import { commentResult } from './comment-result.ts';

/**
 * Runs a command and reports it as its flags ask, also if it throws.
 * @param start the folder that `--digest-file` is relative to.
 */
export async function withJobOutput(
  input: Invocation,
  context: Context,
  start: string,
  run: (input: Invocation) => Promise<CommandResult>,
): Promise<CommandResult> {
  const { format, digestFile, ...rest } = input;
  const isMarkdown = format === 'markdown';
  checkFlags(input);
  const writeDigest = (digest: string): void => {
    if (digestFile !== undefined) writing(digestFile, () => replaceFile(resolve(start, digestFile), digest));
  };
  const comment = async (result: CommandResult): Promise<void> => {
    const { warning } = input.comment ? await commentResult(result, input, context, systemClock) : {};
    if (warning) context.reporter.note(`${warning.code} ${problemSentences(warning, readerOf(input))}`);
  };
  const path = digestFile === undefined ? undefined : resolve(start, digestFile);
  const isNew = path !== undefined && !writing(path, () => lstatSync(path, { throwIfNoEntry: false }));
  // An earlier job's digest must not survive a failure, and an unwritable file is found before anything runs.
  writeDigest('');
  // While the command runs, a new file would be an uncommitted one that changes before the approval.
  if (isNew) rmSync(path);
  const result: CommandResult = await run(isMarkdown ? { ...rest, text: true } : input)
    .finally(() => isNew && writeDigest(''))
    .catch(async (error: unknown) => {
      if (error instanceof Interrupted) throw error;
      const failure = failureResult(spellProblem(problemOf(error), readerOf(input)));
      // stdout may be redirected, so the job's log gets the error too.
      if (isMarkdown) return { ...failure, diagnostics: () => ({ error: failure.problem, notes: [] }) };
      await comment(failure);
      throw error;
    });
  const { status, approvalRequest } = result.report ?? {};
  if (status === 'awaiting' && approvalRequest) writeDigest(`${approvalRequest.digest}\n`);
  await comment(result);
  if (!isMarkdown) return result;
  // Only Markdown goes to stdout: others will read it.
  const { pieces: _pieces, commandOutput: _commandOutput, ...shown } = result;
  return { ...shown, text: () => resultMarkdown(result, input, context, maxSummaryLength) };
}

function checkFlags({ format, json, stream, text, output, comment, installation, sim }: Invocation): void {
  const other = Object.entries({ '--json': json, '--stream': stream, '--text': text, '-o': output });
  const [flag] = other.find(([, given]) => given) ?? [];
  if (format === 'markdown' && flag)
    throw usageError(`--format markdown and ${flag} cannot be combined.`, 'Choose one output format.');
  if (comment && (installation !== undefined || sim))
    throw usageError(
      `--comment cannot be combined with ${sim ? '--sim' : '--installation'}.`,
      `Remove --comment: ${sim ? 'a simulated run changes nothing real' : 'the installation keeps its own comment'}.`,
    );
}
