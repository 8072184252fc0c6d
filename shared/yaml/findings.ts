import type { Problem } from '../errors/error.ts';
import { MOST_PROBLEMS } from './tree.ts';

/** Takes a factory, so that expensive suggestions are not computed once the limit is reached. */
export type Add = (problem: () => Problem) => void;

export interface Findings {
  readonly add: Add;
  /** Returns all problems in file order. */
  all(): readonly Problem[];
}

/** Collects up to `MAX_PROBLEMS`. Skips positions that already have a problem in `earlier`, so that one mistake is reported once. */
export function findings(earlier: readonly Problem[] = []): Findings {
  const found = [...earlier];
  const told = new Set(earlier.map(place));
  return {
    add: (make) => {
      if (found.length >= MOST_PROBLEMS) return;
      const problem = make();
      if (!told.has(place(problem))) found.push(problem);
    },
    all: () => found.toSorted(byPlace),
  };
}

/** Sorts in file order. Problems without a position come first. */
export function byPlace(a: Problem, b: Problem): number {
  return (a.at?.line ?? 0) - (b.at?.line ?? 0) || (a.at?.column ?? 0) - (b.at?.column ?? 0);
}

const place = ({ at }: Problem): string => `${at?.line}:${at?.column}`;
