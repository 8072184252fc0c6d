import { type Problem, problemOf } from '../../errors/error.ts';

/** Transient problems are retried instead of being reported to the user. */
export const isTransientProblem = ({ code }: Problem): boolean =>
  /^(INTERNAL|CODE_HOST|STORE_UNREACHABLE|PROVIDER_.*)$/.test(code);

/** The problem to report for a thrown value. Rethrows a transient error, so that the event is retried. */
export function unlessTransient(error: unknown): Problem {
  const problem = problemOf(error);
  if (isTransientProblem(problem)) throw error;
  return problem;
}
