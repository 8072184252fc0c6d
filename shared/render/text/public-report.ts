/**
 * A merge preview for everyone who reads the repository. The engine has already hidden the values that `drift.show` does not list, and
 * reduced a tool's errors to their kind, file, line and address. This removes what providers said.
 */

import { codes } from '../../errors/codes.ts';
import { jobCauseOf, listedProblems, requestOf, withDetails } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import type { RunReport } from '../../model/run/report.ts';
import { capitalize } from '../../text/quoted.ts';

export function publicReport<R extends RunReport>(report: R): R {
  return {
    ...withPublicProblem(report),
    lines: report.lines.map(withPublicProblem),
    warnings: report.warnings.map(publicProblem),
  };
}

const withPublicProblem = <T extends Pick<RunReport, 'problem'>>(owner: T): T =>
  owner.problem ? { ...owner, problem: publicProblem(owner.problem) } : owner;

/** Replaces a message that may quote a provider with the meaning of its code. The position and the advice stay. */
export function publicProblem(problem: Problem): Problem {
  const listed = listedProblems(problem)?.map(publicProblem);
  const own = mayQuote(problem) ? withoutQuotes(problem) : problem;
  return listed ? withDetails(own, { problems: listed }) : own;
}

function mayQuote(problem: Problem): boolean {
  const { code } = problem;
  // Of a tool job's failures, only this one repeats the tool: it names the lock's holder.
  if (jobCauseOf(problem) !== undefined) return code === 'TOOL_LOCKED';
  const isForeign = code.startsWith('PROVIDER_') || code === 'EXTERNAL_FAILED' || code === 'INTERNAL';
  return isForeign || requestOf(problem).status !== undefined;
}

function withoutQuotes(problem: Problem): Problem {
  const { details: _details, ...rest } = problem;
  const { status } = requestOf(problem);
  const meaning = capitalize(codes[problem.code]?.when ?? 'an error occurred');
  return { ...rest, message: `${meaning}${status === undefined ? '' : ` (HTTP ${status})`}.` };
}
