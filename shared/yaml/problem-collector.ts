import type { Problem } from '../errors/error.ts';
import { MAX_PROBLEMS } from './tree.ts';

/** Takes a factory, so that expensive suggestions are not computed once the limit is reached. */
export type AddProblem = (problem: () => Problem) => void;

export interface ProblemCollector {
  readonly add: AddProblem;
  /** Returns all problems in file order. */
  all(): readonly Problem[];
}

/** Collects up to `MAX_PROBLEMS`. Skips positions that already have a problem in `earlier`, so that one mistake is reported once. */
export function collectProblems(earlier: readonly Problem[] = []): ProblemCollector {
  const found = [...earlier];
  const reported = new Set(earlier.map(positionKey));
  return {
    add: (make) => {
      if (found.length >= MAX_PROBLEMS) return;
      const problem = make();
      if (!reported.has(positionKey(problem))) found.push(problem);
    },
    all: () => found.toSorted(byPosition),
  };
}

/** Sorts in file order. Problems without a position come first. */
export function byPosition(a: Problem, b: Problem): number {
  return (a.at?.line ?? 0) - (b.at?.line ?? 0) || (a.at?.column ?? 0) - (b.at?.column ?? 0);
}

const positionKey = ({ at }: Problem): string => `${at?.line}:${at?.column}`;
