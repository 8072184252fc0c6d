import type { Problem } from '../../../shared/errors/error.ts';

/** Thrown when the context's signal aborts a wait, as on Ctrl-C. */
export class Interrupted extends Error {
  override readonly name = 'Interrupted';
  /** The id of the unfinished run, if one was started. */
  readonly run: string | undefined;
  /** Replaces the default advice on how to resume. */
  readonly hint: string | undefined;

  constructor(run?: string, hint?: string) {
    super('interrupted');
    this.run = run;
    this.hint = hint;
  }
}

export function throwIfInterrupted(signal: AbortSignal): void {
  if (signal.aborted) throw new Interrupted();
}

export function interruptedProblem({ run, hint }: Interrupted, isShared = false): Problem {
  const withoutRun = hint === undefined ? 'Stopped before a run was started.' : 'Stopped waiting.';
  const message = run === undefined ? withoutRun : `Stopped waiting for run ${run}.`;
  const cancelHint = run === undefined ? '' : ` To abandon it, run \`lockkeeper run cancel ${run.slice(0, 12)}\`.`;
  const resumes = isShared
    ? 'The next command that writes in its scope and environment, on any runner, takes over an unfinished run.'
    : 'The next apply command in this folder resumes any unfinished run.';
  return {
    code: 'INTERRUPTED',
    message,
    hint: hint ?? `${resumes}${cancelHint}`,
  };
}

/** The exit code after Ctrl-C: 128 + SIGINT. */
export const interruptedExit = 130;
