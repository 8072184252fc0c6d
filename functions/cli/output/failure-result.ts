import { codes } from '../../../shared/errors/codes.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import type { CommandResult } from '../../queries/result.ts';
import { errorText } from './problem-text.ts';

/** The result of a command that threw, for front ends that report every outcome alike. */
export const failureResult = (problem: Problem, exit: number = codes[problem.code].exit || 1): CommandResult => ({
  exit,
  problem,
  document: {},
  text: (screen) => errorText(problem, screen),
});
