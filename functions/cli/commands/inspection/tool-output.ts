import { toolOutput } from '../../../queries/tool-output.ts';
import type { Input } from '../../model/input.ts';
import type { CommandHandler } from '../command.ts';

export const toolOutputCommand: CommandHandler<Input<'run' | 'other'>> = async (input, { backend }) => {
  const read = (isInterrupted: boolean) =>
    backend.read(({ store, repository }) => toolOutput({ ...input, store, repository, flags: input }, isInterrupted));
  const result = await read(false);
  if (!result.document['running']) return result;
  const waiting = await backend.waitingRuns();
  return waiting.some(({ run }) => run === result.document['run']) ? read(true) : result;
};
