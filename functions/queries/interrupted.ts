import { type Advice, type AdviceParts, adviceFrom, advised } from '../../shared/errors/advice.ts';
import type { Problem } from '../../shared/errors/error.ts';

/** Thrown when the context's signal aborts a wait, as on Ctrl-C. */
export class Interrupted extends Error {
  override readonly name = 'Interrupted';
  /** The id of the unfinished run, if one was started. */
  readonly run: string | undefined;
  /** Unless empty, replaces the default advice on how to resume. */
  readonly advice: Advice;

  constructor(run?: string, ...advice: AdviceParts) {
    super('interrupted');
    this.run = run;
    this.advice = adviceFrom(...advice);
  }
}

export function throwIfInterrupted(signal: AbortSignal): void {
  if (signal.aborted) throw new Interrupted();
}

export function interruptedProblem({ run, advice }: Interrupted, isShared = false): Problem {
  const withoutRun = advice.length === 0 ? 'Stopped before a run was started.' : 'Stopped waiting.';
  const message = run === undefined ? withoutRun : `Stopped waiting for run ${run}.`;
  const resumes = isShared
    ? 'The next command that writes in its scope and environment, on any runner, takes over an unfinished run.'
    : 'The next apply command in this folder resumes any unfinished run.';
  const byDefault = adviceFrom(resumes, run !== undefined && { verb: 'cancel', run, to: 'abandon it' });
  return { code: 'INTERRUPTED', message, ...advised(...(advice.length > 0 ? advice : byDefault)) };
}

/** The exit code after Ctrl-C: 128 + SIGINT. */
export const interruptedExit = 130;
