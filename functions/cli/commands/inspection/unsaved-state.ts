import { resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { codedError, usageError } from '../../../../shared/errors/error.ts';
import { createFile, writeError } from '../../../../shared/platform/write-file.ts';
import { findRun } from '../../../../shared/store/runs/find-run.ts';
import { findUnsavedState } from '../../../../shared/store/tool-jobs/unsaved-state.ts';
import type { View } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { readEncrypted } from '../../../queries/tool-text.ts';
import type { Input } from '../../model/input.ts';
import { type CommandHandler, readCommand } from '../command.ts';

export const unsavedStateCommand: CommandHandler<Input<'run' | 'other' | 'output'>> = (input, context) =>
  readCommand<typeof input>(unsavedState)({ ...input, output: resolve(context.cwd, input.output) }, context);

/**
 * `unsaved-state`: writes a state that the tool could not save to a new private file. It is never printed: it holds secrets, and masking would corrupt it.
 *
 * @throws LockkeeperError NOT_FOUND, USAGE, SEAL_UNREADABLE.
 */
async function unsavedState(view: View): Promise<CommandResult> {
  const { store, repository, run: wanted = '', other: line = '', output: file = '' } = view;
  const run = await findRun(store, repository.id, wanted);
  const packed = await readEncrypted(store, await findUnsavedState(store.table, run.id, line));
  if (packed === undefined)
    throw codedError(
      'NOT_FOUND',
      `Run ${run.id.slice(0, 12)} has no unsaved state for line ${line}.`,
      'A state is kept for 90 days, and only if the tool could not save it.',
      { verb: 'log', run: run.id, to: 'see what the run did' },
    );
  writeNew(file, gunzipSync(packed));
  const rows = [
    `Wrote the unsaved state of line ${line}. The file holds secrets in plain text.`,
    'Push it from the initialised root, in the same workspace, then delete it:',
    `  terraform state push '${file.replaceAll("'", "'\\''")}'`,
    'With OpenTofu or Terragrunt, use that command instead of terraform.',
  ];
  return { exit: 0, document: { run: run.id, line, file }, text: () => `${rows.join('\n')}\n` };
}

function writeNew(file: string, bytes: Uint8Array): void {
  try {
    createFile(file, bytes, 0o600);
  } catch (error) {
    const hint = 'Name another file with --output.';
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw writeError(file, error, hint);
    throw usageError(`${file} already exists, and was not overwritten.`, hint);
  }
}
