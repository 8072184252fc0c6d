import { codedError, usageError } from '../../../shared/errors/error.ts';
import { storedToolOutput } from '../../../shared/model/run/run-line.ts';
import { findRun } from '../../../shared/store/runs/find-run.ts';
import { readRunLine } from '../../../shared/store/runs/run-store.ts';
import type { CommandResult } from '../model/result.ts';
import { diffText, printable, readEncrypted } from '../output/tool-text.ts';
import type { View } from './view.ts';

/**
 * Shows the end of a line's tool output and its diff, with known secrets masked. Output can hold unknown secrets, so decrypting it needs
 * access to both the table and the bucket.
 * @throws LockkeeperError NOT_FOUND, USAGE, SEAL_UNREADABLE
 */
export async function toolOutput({ store, repository, run: wanted, other: line }: View): Promise<CommandResult> {
  if (wanted === undefined || line === undefined) throw usageError('A run id and a line id are required.');
  const run = await findRun(store, repository.id, wanted);
  const found = await readRunLine(store.table, run.id, line);
  const stored = found && storedToolOutput(found);
  const [text = '', diff] = await Promise.all(
    [stored?.toolOutput, stored?.diff].map(async (encrypted) =>
      (await readEncrypted(store, encrypted))?.toString('utf8'),
    ),
  );
  if (text === '' && diff === undefined) {
    const id = run.id.slice(0, 12);
    throw codedError(
      'NOT_FOUND',
      found ? `Run ${id} has no tool output for line ${line}.` : `Run ${id} has no line ${line}.`,
      `Tool output is kept for 90 days, and only for lines that run a command or a stack. See what the run did with \`lockkeeper log ${id}\`.`,
    );
  }
  return {
    exit: 0,
    document: { run: run.id, line, toolOutput: text, ...(diff === undefined ? {} : { diff }) },
    text: ({ paint }) =>
      `${printable(text).trimEnd()}\n${diff === undefined ? '' : `\nPlanned changes:\n\n${diffText(diff, paint)}\n`}`,
  };
}
