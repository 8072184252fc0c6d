/** Keeps the log of each job that a line runs, such as its plan and its apply. The line's result refers to only one log. */
import type { EncryptedObjectRef } from '../../iac/tool-work.ts';
import { type RunLine, storedToolOutput } from './run-line.ts';

/** Limited, because a run that waits for events can plan again without end. */
const maxJobOutputs = 20;

/** The outputs of the line's latest jobs, oldest first. */
export function jobOutputsOf(line: RunLine): readonly EncryptedObjectRef[] {
  const { jobOutputs = [] } = line;
  const own = storedToolOutput(line)?.toolOutput;
  // A result that is carried over names an earlier job's output.
  return !own || jobOutputs.some(({ object }) => object === own.object) ? jobOutputs : withJobOutput(jobOutputs, own);
}

/** Also includes the output so far of a job that is still running, or whose end no worker saw. */
export const outputsSoFar = (line: RunLine): readonly EncryptedObjectRef[] =>
  line.progress?.output ? withJobOutput(jobOutputsOf(line), line.progress.output) : jobOutputsOf(line);

/** A repeated step stores the same text again, which then replaces the first copy. */
export const withJobOutput = (
  earlier: readonly EncryptedObjectRef[],
  output: EncryptedObjectRef,
): readonly EncryptedObjectRef[] =>
  [...(earlier.at(-1)?.sha256 === output.sha256 ? earlier.slice(0, -1) : earlier), output].slice(-maxJobOutputs);
