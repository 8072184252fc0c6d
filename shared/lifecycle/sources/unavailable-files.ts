/** What follows when the code host cannot give a commit's files, and asking again would not help. */
import { isPermanent } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';

/** GitHub answers 404, 409 or 422 for a commit that it does not have. https://docs.github.com/en/rest/git/trees#get-a-tree */
const refusals: ReadonlySet<string> = new Set(['PROVIDER_NOT_FOUND', 'PROVIDER_CONFLICT', 'PROVIDER_INVALID']);

/** Whether a problem of `CodeHost.archive` fails the lines that need the files. Any other is retried. */
export const failsItsLines = (problem: Problem): boolean =>
  refusals.has(problem.code) ||
  problem.code === 'SOURCE_TOO_LARGE' ||
  problem.code === 'PLAN_MISSING' ||
  isPermanent(problem);
