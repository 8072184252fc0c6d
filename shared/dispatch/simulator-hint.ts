import type { Code } from '../errors/codes.ts';
import { withAdvice } from '../errors/error.ts';
import type { LineResult } from '../model/run/lines/line-result.ts';
import type { LineSpec } from '../model/run/lines/line-spec.ts';

/** Failures that a difference between the real API and the simulated one can cause. */
const mismatches: ReadonlySet<Code> = new Set([
  'PROVIDER_AUTH',
  'PROVIDER_CONFLICT',
  'PROVIDER_INVALID',
  'PROVIDER_NOT_FOUND',
  'PROVIDER_RESPONSE',
  'PROVIDER_TIMEOUT',
  'WAIT_TIMEOUT',
  'DESTROY_FAILED',
  'ROLLBACK_FAILED',
]);

const hint =
  'This may be a limit of the simulator: apart from the built-in recipes, `--sim` has only a generic REST API and no GraphQL (see docs/guides/http.md). ' +
  'Plan without `--sim` to check the line against the real API.';

/** For simulated runs: says that a line which calls an API of the user's choice may be valid although it failed. */
export function withSimulatorHint({ adapter }: LineSpec, result: LineResult): LineResult {
  const { problem } = result;
  return problem && mismatches.has(problem.code) && (adapter === 'http' || adapter === 'manual')
    ? { ...result, problem: withAdvice(problem, hint) }
    : result;
}
