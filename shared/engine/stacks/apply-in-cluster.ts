import { advised } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import type { StackOp } from '../../model/op/kinds.ts';
import { stepScope } from '../../model/run/advice/run-steps.ts';
import type { JobOutcome, LineResult } from '../../model/run/lines/line-result.ts';
import { hasCertainWrites } from '../../model/run/lines/run-line.ts';
import { skippedStackNote } from '../../model/run/report.ts';
import { isDashboardRun, reconciles } from '../../model/run/run.ts';
import { isAcceptRun } from '../../store/overrides/acceptance.ts';
import { consumeOverride } from '../../store/overrides/override.ts';
import { markStale } from '../apply/mark-stale.ts';
import { openAcceptance, recordEdits } from './accepted-edits.ts';
import { applyStack } from './apply.ts';
import { staleMessage } from './finish-apply.ts';
import { planStack } from './plan.ts';

type Job = Parameters<typeof applyStack>[0];

/** Applies a line in a cluster, unless its drift is accepted. */
export async function applyInCluster(job: Job, stackOp: StackOp, begun: boolean): Promise<JobOutcome> {
  const held = begun ? undefined : await heldByAcceptance(job, stackOp);
  // mutation-point: cluster.accepted
  if (held) return held;
  const outcome = await applyStack(job, stackOp, begun);
  if (!('result' in outcome)) return outcome;
  await settleAcceptance(job, outcome.result);
  return { ...outcome, result: withOverwriteWarning(job, outcome.result) };
}

/** A deleted object or an ignored edit does not block the line, and without an approval nobody has seen it. */
function withOverwriteWarning({ run, line: { spec } }: Job, result: LineResult): LineResult {
  const overwritten = result.notes?.['reconciled'];
  if (overwritten === undefined || reconciles(run, spec.id) || isDashboardRun(run)) return result;
  const warning: Problem = {
    code: 'DRIFT_CHANGED',
    message: `Line ${spec.id} overwrote changes made outside Lockkeeper: ${overwritten}.`,
    ...advised('If a controller sets a field, list it in the line’s `controller_fields`.', {
      verb: 'accept',
      line: spec.id,
      scope: stepScope(run),
      to: 'keep such a change through a release',
    }),
  };
  return { ...result, warnings: [...(result.warnings ?? []), warning] };
}

/** A job that may write knows no acceptance, and would create a deleted object again. So a read-only plan decides first. */
async function heldByAcceptance(job: Job, stackOp: StackOp): Promise<JobOutcome | undefined> {
  const { run, line } = job;
  const { id, approved } = line.spec;
  const writes = hasCertainWrites(line.spec);
  const isPending = approved !== undefined && approved.length > 0 && !writes;
  if (isPending || reconciles(run, id) || !(isAcceptRun(run, id) || (await openAcceptance(job)))) return undefined;
  const planned = await planStack(job, stackOp);
  if ('later' in planned || planned.result.status === 'skipped') return planned;
  const { status, notes } = planned.result;
  if (status === 'error') return { result: { ...planned.result, status: 'failed' } };
  const isAsApproved = status !== 'blocked' && writes === (status !== 'unchanged');
  if (approved && !isAsApproved) return markStale(job, 'drift', staleMessage(id));
  return status === 'blocked' || notes?.['accepted'] !== undefined ? planned : undefined;
}

/** An applied line has no edits left, so neither its acceptance nor what was last reported may count for later ones. */
async function settleAcceptance(job: Job, { status, problem, drift = [], notes }: LineResult): Promise<void> {
  const { ports, scope, run, line } = job;
  if (problem?.code === 'DRIFT_CHANGED') return recordEdits(job, drift);
  if ((status !== 'applied' && status !== 'unchanged') || notes?.[skippedStackNote] !== undefined) return;
  const acceptance = await openAcceptance(job);
  const isReconciled = reconciles(run, line.spec.id);
  // It may be for an edit that was made after this run read the cluster.
  if (acceptance && acceptance.at > run.request.startedAt && !isReconciled) return;
  if (acceptance || isReconciled || drift.length > 0) await recordEdits(job, []);
  if (acceptance) await consumeOverride(ports, scope, run.id, acceptance);
}
