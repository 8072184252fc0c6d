import { codedError, usageError } from '../../shared/errors/error.ts';
import { outputsSoFar } from '../../shared/model/run/lines/job-outputs.ts';
import { runningLine, storedToolOutput } from '../../shared/model/run/lines/run-line.ts';
import { findRun } from '../../shared/store/runs/find-run.ts';
import { readRunLine } from '../../shared/store/runs/run-store.ts';
import type { View } from './reader.ts';
import type { CommandResult } from './result.ts';
import { diffText, printable, readEncrypted } from './tool-text.ts';

/**
 * Shows what a line's jobs printed and its diff, with known secrets masked. Output can hold unknown secrets, so decrypting it needs
 * access to both the table and the bucket. For a running line, it shows the output so far.
 * @param isInterrupted no process works on the run, whatever its stored phase says.
 * @throws LockkeeperError NOT_FOUND, USAGE, SEAL_UNREADABLE
 */
export async function toolOutput(
  { store, repository, run: wanted, other: line }: View,
  isInterrupted = false,
): Promise<CommandResult> {
  if (wanted === undefined || line === undefined) throw usageError('A run id and a line id are required.');
  const run = await findRun(store, repository.id, wanted);
  const found = await readRunLine(store.table, run.id, line);
  const stored = found && storedToolOutput(found);
  const outputs = found ? outputsSoFar(found) : [];
  const [diff, ...texts] = await Promise.all(
    [stored?.diff, ...outputs].map(async (encrypted) => (await readEncrypted(store, encrypted))?.toString('utf8')),
  );
  const jobs = texts.filter((text) => text !== undefined);
  const isRunning = found?.round === run.round && found.phase === run.phase && runningLine(found) !== undefined;
  if (jobs.length === 0 && diff === undefined && !isRunning) {
    const id = run.id.slice(0, 12);
    throw codedError(
      'NOT_FOUND',
      found ? `Run ${id} has no tool output for line ${line}.` : `Run ${id} has no line ${line}.`,
      'Tool output is kept for 90 days, and only for lines that run a command or a stack. A `destroy` command keeps it only if it fails.',
      { verb: 'log', run: id, to: 'see what the run did' },
    );
  }
  // After a rollback, the result still names the output of the apply that failed.
  const named = isRunning ? undefined : stored?.toolOutput?.sha256;
  const text = texts[outputs.findIndex(({ sha256 }) => sha256 === named)] ?? jobs.at(-1) ?? '';
  return {
    exit: 0,
    document: {
      run: run.id,
      line,
      toolOutput: text,
      ...(isRunning && (isInterrupted ? { interrupted: true } : { running: true })),
      ...(jobs.length > 1 && { jobs }),
      ...(diff === undefined ? {} : { diff }),
    },
    text: ({ paint }) =>
      `${jobsText(jobs)}\n${diff === undefined ? '' : `\nPlanned changes:\n\n${diffText(diff, paint)}\n`}${isRunning ? unfinishedNote(isInterrupted) : ''}`,
  };
}

const unfinishedNote = (isInterrupted: boolean): string =>
  isInterrupted
    ? '… the run was interrupted, and this is the line’s last report …\n'
    : '… the line is still running …\n';

const jobsText = (jobs: readonly string[]): string =>
  jobs
    .map(
      (text, at) =>
        `${jobs.length > 1 ? `--- Output ${at + 1} of ${jobs.length} ---\n` : ''}${printable(text).trimEnd()}`,
    )
    .join('\n\n');
