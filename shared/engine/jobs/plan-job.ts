import { isJobOpen } from '../../model/iac/tool-record.ts';
import { pendingIn } from '../../model/op/value.ts';
import { rehearsalOf } from '../../model/run/lines/rehearsal.ts';
import { isRechecking, runScope } from '../../model/run/run.ts';
import { leaves } from '../../plan/resolve.ts';
import { readOnlyGuard } from '../../runtime/deadline.ts';
import { bindLineOp } from '../../runtime/line-call.ts';
import { enterLease } from '../../store/lease/lease.ts';
import { isUnselectedLine } from '../inspect/dashboard-selection.ts';
import { lineKindOf } from '../kinds/line-kinds.ts';
import { withUnknownOutputs } from '../kinds/plan-result.ts';
import { unresolvedSecret } from '../values/check-inputs.ts';
import { findFailedInput, readDependencies, resolveLine } from '../values/inputs.ts';
import { blockedBy, emptyResult, type LineJob, plannedAfterMerge } from '../values/job-outcomes.ts';
import { stateInParams } from '../values/state-database.ts';

/** The start that every kind of line shares when it is planned or scanned. It is safe to run twice, so only a rehearsal takes a claim (P1). */
const readLine =
  (step: 'plan' | 'scan'): LineJob =>
  async (ports, run, line, secrets) => {
    // A stopping run must still end a tool job that may be running, and remove a rehearsal's copy.
    if (run.progress.stopping && !isJobOpen(line.tool) && !rehearsalOf(line))
      return { result: { ...emptyResult, status: 'skipped' } };
    const { deferred, refusal } = line.spec;
    if (refusal) return blockedBy(refusal);
    if (deferred !== undefined) return plannedAfterMerge(deferred);
    const scope = runScope(run);
    // Every job renews the lease, as in an apply. If it was lost, the approval check notices before anything is applied.
    if (isRechecking(run)) await enterLease(ports, scope, run.id);
    const dependencies = await readDependencies(ports, run, line);
    if (dependencies.state === 'dead') return blockedBy(dependencies.problem);
    const needs = dependencies.state === 'ready' ? dependencies.lines : [];
    const params = resolveLine(ports, run, line, needs, secrets);
    const { op, call } = await bindLineOp(ports, run, line, secrets, readOnlyGuard);
    const pending = leaves(params).flatMap(({ value }) => pendingIn(value));
    const job = { ports, run, scope, line, op, call, params, secrets, needs, pending, ledger: undefined };
    const kind = lineKindOf(op);
    const unselected = isUnselectedLine(run, line) ? await kind.planUnselected(job) : undefined;
    if (unselected) return unselected;
    const missing = leaves(params).find((leaf) => leaf.value.kind === 'unresolved');
    if (missing?.value.kind === 'unresolved')
      return blockedBy(unresolvedSecret(missing.path, missing.value.ref, secrets.failures));
    const failed = findFailedInput(params, needs) ?? stateInParams(ports, run, params);
    return failed ? blockedBy(failed) : withUnknownOutputs(job, await kind[step](job));
  };

export const runPlanJob: LineJob = readLine('plan');
export const runScanJob: LineJob = readLine('scan');
