/** The only reader of `Problem.details`. A field of the wrong type counts as absent. */

import type { Code } from './codes.ts';
import {
  commonFields,
  type Details,
  type Fields,
  fieldsByCode,
  type RequestDetails,
  requestFields,
  type ValuesOf,
} from './detail-fields.ts';
import { LockkeeperError, type Problem } from './error.ts';

type DetailedCode = keyof typeof fieldsByCode;

const decode = <F extends Fields>(fields: F, details: Problem['details']): ValuesOf<F> =>
  Object.fromEntries(
    Object.entries(details ?? {}).filter(([name, value]) => Object.hasOwn(fields, name) && fields[name]?.(value)),
  ) as ValuesOf<F>;

/** Released versions, and custom ops written for them, give these details only in the message. */
const inOlderMessages: { readonly [C in DetailedCode]?: RegExp } = {
  SUPERSEDED: /^Superseded by run (?<by>[^ .]+)/,
  PARAM_INVALID: /`(?<param>[^`]+)`(?: is `keep`, but (?<missing>.*?)\. )?/,
};

/** The details of a problem with this code. Empty for any other problem. */
export function detailsOf<C extends DetailedCode>(
  problem: Problem | undefined,
  code: C,
): ValuesOf<(typeof fieldsByCode)[C]> {
  if (problem?.code !== code) return {};
  return decode(fieldsByCode[code], problem.details ?? inOlderMessages[code]?.exec(problem.message)?.groups);
}

/** The request behind a problem. Empty if it has another cause. */
export const requestOf = (problem: Problem): RequestDetails => decode(requestFields, problem.details);

/** The request behind a thrown value. Empty if it has another cause. */
export const failedRequest = (thrown: unknown): RequestDetails =>
  thrown instanceof LockkeeperError ? requestOf(thrown.problem) : {};

export const lineOfProblem = (problem: Problem): string | undefined => decode(commonFields, problem.details).line;

/** The variable of a credential that is missing or malformed. Undefined if a provider refused the credential. */
export const variableOf = (problem: Problem): string | undefined =>
  requestOf(problem).status === undefined ? detailsOf(problem, 'PROVIDER_AUTH').variable : undefined;

/** Why the tool job behind a problem failed or was lost. */
export const jobCauseOf = (problem: Problem | undefined): string | undefined =>
  decode(commonFields, problem?.details).cause;

/** Whether retrying cannot help: AWS denied the request, or a wait has passed its deadline. The line or run fails at once. */
export const isPermanent = (problem: Problem): boolean => decode(commonFields, problem.details).permanent === true;

/** Whether AWS refused a request for good, as it does under a permissions boundary that lacks the permission. */
export const isDenied = (problem: Problem): boolean => problem.code === 'STORE_UNREACHABLE' && isPermanent(problem);

/** The first of some problems as an error. If there are several, it lists them all in `details.problems`. */
export function combinedError(problems: readonly Problem[]): LockkeeperError {
  const [first, second] = problems as [Problem, ...Problem[]];
  return new LockkeeperError(second ? withDetails(first, { problems }) : first);
}

export function throwProblems(problems: readonly Problem[]): void {
  if (problems.length > 0) throw combinedError(problems);
}

/** The problems that {@link combinedError} has listed in this one, if any. */
export function listedProblems({ details }: Problem): readonly Problem[] | undefined {
  const all = details?.['problems'];
  const isProblem = (one: Partial<Problem> | null): boolean =>
    typeof one?.code === 'string' && typeof one.message === 'string';
  return Array.isArray(all) && all.every(isProblem) ? all : undefined;
}

/** Expands an aggregate problem, such as a plan file's errors, into its individual problems. */
export const everyProblem = (problem: Problem): readonly Problem[] => listedProblems(problem) ?? [problem];

/** A copy without these details of its request. */
export function withoutDetails(problem: Problem, ...names: (keyof RequestDetails)[]): Problem {
  const kept = Object.entries(problem.details ?? {}).filter(([name]) => !names.some((one) => one === name));
  return { ...problem, details: Object.fromEntries(kept) };
}

/** A copy with these details added. */
export const withDetails = <C extends Code>(
  problem: Problem & { readonly code: C },
  more: NoInfer<Details<C>>,
): Problem => ({
  ...problem,
  details: { ...problem.details, ...more },
});
