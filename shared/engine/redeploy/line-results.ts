import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';

/** Merges a redeploy's outcome into its line's result, because reports do not list redeploy jobs separately. */
export function withRedeployResult(line: RunLine, result: LineResult, lines: readonly RunLine[]): LineResult {
  const redeploy = lines.find((one) => one.spec.id === line.spec.redeployedBy && one.round === line.round);
  const of = lines.find((one) => one.result?.redeployed?.includes(line.spec.id));
  const redeployed = of === undefined ? {} : { notes: { ...result.notes, redeployed: 'true' } };
  if (!redeploy?.result || !successStatuses.has(result.status)) return { ...result, ...redeployed };
  const { outputs, problem, status, notes } = redeploy.result;
  if (problem && (result.status === 'applied' || problem.code === 'REDEPLOY_FAILED')) return { ...result, problem };
  if (status === 'skipped' && result.status === 'applied')
    return { ...result, notes: { ...result.notes, redeploy: 'due: the next run deploys it' } };
  return {
    ...result,
    ...redeployed,
    ...(notes ? { notes: { ...result.notes, ...notes } } : {}),
    outputs: { ...result.outputs, ...outputs },
  };
}

const successStatuses: ReadonlySet<string> = new Set(['applied', 'unchanged']);

/** False for the redeploy jobs that the engine adds. */
export const isPlanLine = (line: RunLine): boolean => line.spec.redeploy === undefined;
