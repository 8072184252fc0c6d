import { advised } from '../../errors/advice.ts';
import { ownAdviceOf, type Problem } from '../../errors/error.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';

/** Result of a failed redeploy. It does not stop or roll back the run, but lines that need its outputs are skipped. */
export function redeployFailed(
  { adapter, redeploy }: Pick<LineSpec, 'adapter' | 'redeploy'>,
  cause: Problem,
): LineResult {
  const lines = (redeploy?.lines ?? []).map((line) => `\`${line}\``).join(', ');
  const message = `${lines}: the values were written to ${adapter}, but the redeploy failed: ${cause.message}`;
  // Advice without a step would not say how to repeat the redeploy.
  const advice = cause.next ? ['The changes were not rolled back.', ...ownAdviceOf(cause)] : [];
  const problem = { code: 'REDEPLOY_FAILED', message, ...advised(...advice) } as const;
  return { status: 'unchanged', changes: [], outputs: {}, problem, externalFailed: problem };
}
