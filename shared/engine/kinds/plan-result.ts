import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { isAppliedWhole } from '../../model/run/lines/line-spec.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { needsEffects } from '../../model/run/run.ts';
import { splitReference } from '../../plan/references.ts';
import { maxLineBytes, readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { secretInKey, shownChanges, withPendingCreates } from '../inspect/inspect.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';
import { parentOf } from '../inspect/ownership/parent.ts';
import { withBuildInputs } from '../redeploy/build-inputs.ts';
import { withKeptVariables, withPlannedRedeploy } from '../redeploy/promotions.ts';
import { upstreamReport } from '../stacks/assumptions.ts';
import { blockedBy, emptyResult } from '../values/job-outcomes.ts';
import { type PlanJob, refuseOverride } from './line-kind.ts';
import { changesWithPendingNames, effectsWithPendingNames, namesWithPlaceholders } from './planned-names.ts';

/** Reads the line's ledger entries, and calls `plan` unless the run asks for an override that the line cannot take. */
export async function planWithLedger(job: PlanJob, plan: (job: PlanJob) => Promise<JobOutcome>): Promise<JobOutcome> {
  const { ports, run, scope, line, op, params, needs } = job;
  const ledger = await readLedgerLine(ports.table, scope, line.spec.id);
  const own = withKeptVariables(ports, run, line.spec, needs, withPendingCreates(job.call, ledger));
  const call = await withBuildInputs(job, withPlannedRedeploy(ports, run, line.spec, needs, own));
  const read = { ...job, call, ledger, parent: parentOf(ports, op, params, call) };
  const refused = refuseOverride(read);
  return refused ? blockedBy(refused) : plan(read);
}

/** Plans a line whose resource names depend on pending outputs, so live state cannot be read. Approvers see creates with placeholders in the names. */
export function planWithPendingNames(job: InspectContext, ref: string): JobOutcome {
  if (!needsEffects(job.run)) return { result: { ...emptyResult, status: 'pending', ...waitOf(ref) } };
  const changes = changesWithPendingNames(job);
  const problem = secretInKey(job.ports, changes);
  if (problem) return blockedBy(problem);
  const shown = {
    changes: shownChanges(changes.map((change) => ({ change }))),
    effects: effectsWithPendingNames(job, changes),
    names: namesWithPlaceholders(job, changes),
  };
  return { result: { ...emptyResult, ...shown, status: 'pending', ...waitOf(ref) } };
}

/** Reports the line as impossible to check, with its pending work, so that it never appears to be in sync. */
export function unscannable(planned: JobOutcome, waits?: string): JobOutcome {
  if (!('result' in planned) || planned.result.problem) return planned;
  const pending = { deeds: planned.result.effects ?? [], ...(waits !== undefined && { waits }) };
  return { ...planned, result: { ...planned.result, scanned: { looked: 'cannot', resources: [], ...pending } } };
}

/** Blocks a result too large for the line's item, which keeps the approved effects throughout the apply. */
export function limitSize({ run, line: { spec } }: InspectContext, planned: JobOutcome): JobOutcome {
  if (!('result' in planned) || !needsEffects(run)) return planned;
  const { changes, effects, unchangedEffects, scanned } = planned.result;
  const size = Buffer.byteLength(JSON.stringify([spec.params, changes, effects, unchangedEffects, scanned]));
  if (size <= maxLineBytes) return planned;
  const message = `The planned changes for line ${spec.id} take ${Math.ceil(size / 1024)} KB. The limit is ${maxLineBytes / 1024} KB per line.`;
  return blockedBy({ code: 'LINE_TOO_LARGE', message });
}

/** The outputs of stacks that the line uses, and that their plans do not know. */
export const unknownStackOutputs = ({ pending, needs }: Pick<PlanJob, 'pending' | 'needs'>): string[] =>
  pending.filter((ref) => needs.some(({ spec }) => isAppliedWhole(spec) && spec.id === splitReference(ref).line));

/** A preview names the unknown outputs of stacks for every kind of line. A stack that was planned has said which it reads. */
export function withUnknownOutputs(job: PlanJob, planned: JobOutcome): JobOutcome {
  if (!traitsOf(job.run).assumesOutputs || !('result' in planned)) return planned;
  const { result } = planned;
  const unknown = isAppliedWhole(job.line.spec) ? job.pending : unknownStackOutputs(job);
  if (unknown.length === 0 || result.problem || result.upstream || result.status === 'unchanged') return planned;
  const changed = [...new Set(unknown.map((ref) => splitReference(ref).line))];
  return { ...planned, result: { ...result, upstream: upstreamReport(changed, { unknown }) } };
}

export const waitOf = (ref: string): { readonly waitingOn: string; readonly waitingFor: string } => ({
  waitingOn: splitReference(ref).line,
  waitingFor: ref,
});
