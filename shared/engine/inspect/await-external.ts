import { advised } from '../../errors/advice.ts';
import type { Code } from '../../errors/codes.ts';
import { adviceOf, isTemporary, LockkeeperError, type Problem } from '../../errors/error.ts';
import type { Outputs } from '../../model/op/resource.ts';
import { isPlanning } from '../../model/phase/phase.ts';
import type { CommonResult } from '../../model/run/lines/line-result.ts';
import { isPreview } from '../../plan/preview-address.ts';
import { mainScope } from '../../plan/scope.ts';
import { untilNextRound } from '../../runtime/backoff.ts';
import { registerOutputs } from './inspect.ts';
import type { InspectContext } from './ownership/context.ts';

/**
 * Outputs including those from completed external events. `failed`: an event will never complete. `unasked`: the provider was unavailable and
 * must be polled again, because its event may already have fired.
 */
export interface ExternalOutputs {
  readonly outputs: Outputs;
  readonly failed?: Problem;
  readonly unasked?: true;
}

/** The fields of a line's result that report on the poll. */
export function externalFields(
  job: Pick<InspectContext, 'ports' | 'run'>,
  awaited: ExternalOutputs,
): Partial<CommonResult> {
  const resume = awaited.unasked && { resumeAt: job.ports.clock.now() + untilNextRound(job.run.round) };
  return { ...(awaited.failed && { externalFailed: awaited.failed }), ...resume };
}

/** Whether a reviewer expects an address from the line's deployment, even if no other line uses it. */
export const givesAddress = ({ run, op }: Pick<InspectContext, 'run' | 'op'>): boolean =>
  isPreview(run) && op.outputs['preview_url']?.available === 'external';

/** Marks a result whose address is still to come. The default branch has no comment to add it to. */
export function addressFields(job: Pick<InspectContext, 'run' | 'op'>, outputs: Outputs): Partial<CommonResult> {
  if (!givesAddress(job) || job.run.scope === mainScope || outputs['preview_url'] !== undefined) return {};
  return { addressPending: job.op.redeploy?.announced ? 'event' : 'poll' };
}

/** For a poll that only looks for the address: its failure must neither fail the run nor start another round. */
export const onlyOutputs = ({ outputs }: ExternalOutputs): ExternalOutputs => ({ outputs });

/** Polls once for outputs that depend on an external event. If they are not available, dependent lines wait for the event. */
export async function pollLineOutputs(job: InspectContext, outputs: Outputs): Promise<ExternalOutputs> {
  const { op, params, call } = job;
  if (!op.awaitExternal) return { outputs };
  const awaited = await pollExternalOutputs(outputs, async () => op.awaitExternal?.(params, call));
  registerOutputs(job, awaited.outputs);
  // A skipped build blocks no plan: lines that need its outputs stay pending.
  return isPlanning(job.run) && awaited.failed?.code === 'BUILD_SKIPPED' ? { outputs } : awaited;
}

/** Polls once and merges the result into `outputs`. */
export async function pollExternalOutputs(
  outputs: Outputs,
  poll: () => Promise<Outputs | undefined>,
): Promise<ExternalOutputs> {
  try {
    const external = await poll();
    return external ? { outputs: { ...outputs, ...external } } : { outputs };
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    const failed = waitFailure(error);
    if (failed) return { outputs, failed };
    return isTemporary(error.code) ? { outputs, unasked: true } : { outputs };
  }
}

/** The error that ends a wait: the event failed, or the provider refuses to report on it. Undefined if another poll may succeed. */
export function waitFailure({ problem }: LockkeeperError): Problem | undefined {
  if (problem.code === 'EXTERNAL_FAILED' || problem.code === 'BUILD_SKIPPED') return problem;
  if (!refusalCodes.has(problem.code)) return undefined;
  return {
    ...problem,
    code: 'EXTERNAL_FAILED',
    message: `Cannot wait for the deployment. ${problem.message}`,
    ...advised(...adviceOf(problem)),
  };
}

const refusalCodes: ReadonlySet<Code> = new Set([
  'PROVIDER_AUTH',
  'PROVIDER_NOT_FOUND',
  'PROVIDER_INVALID',
  'PARAM_INVALID',
]);
