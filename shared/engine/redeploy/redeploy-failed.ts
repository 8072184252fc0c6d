import type { LineResult, LineSpec } from '../../model/run/run-line.ts';

/** Result of a failed redeploy. It does not stop or roll back the run, but lines that need its outputs are skipped. */
export function redeployFailed({ adapter, redeploy }: Pick<LineSpec, 'adapter' | 'redeploy'>, why: string): LineResult {
  const lines = (redeploy?.lines ?? []).map((line) => `\`${line}\``).join(', ');
  const message = `${lines}: the values were written to ${adapter}, but the redeploy failed: ${why}`;
  const problem = { code: 'REDEPLOY_FAILED', message } as const;
  return { status: 'unchanged', changes: [], outputs: {}, problem, externalFailed: problem };
}
