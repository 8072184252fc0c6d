import { say } from '../../../shared/advice/sentences.ts';
import type { AdviceParts } from '../../../shared/errors/advice.ts';
import type { Context } from './context.ts';

/** Shows a note that may advise steps. */
export type Note = (...advice: AdviceParts) => void;

export const noteFor =
  ({ reader, reporter }: Pick<Context, 'reader' | 'reporter'>): Note =>
  (...advice) =>
    reporter.note(say(reader, ...advice));
