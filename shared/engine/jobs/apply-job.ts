import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { isIntent } from '../../model/ledger/entry.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { hasCertainWrites, notApplied, type RunLine } from '../../model/run/lines/run-line.ts';
import { environmentsOf, type Run, runScope } from '../../model/run/run.ts';
import { protectedIn } from '../../model/run/run-settings.ts';
import { deadline } from '../../runtime/deadline.ts';
import { bindLineOp, opOf } from '../../runtime/line-call.ts';
import type { Ports, WorkerPorts } from '../../runtime/ports.ts';
import { pausedUntil } from '../../runtime/provider-pause.ts';
import { isStale, readStaleRecords } from '../../store/approvals/stale-plans.ts';
import { enterLease } from '../../store/lease/lease.ts';
import { lockHolder } from '../../store/lease/parent-lock.ts';
import { createLedgerLine, readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { readLinesOfRound } from '../../store/runs/run-store.ts';
import { secondsUntil } from '../../time/timestamps.ts';
import { isUnselectedLine, unselectedResult } from '../inspect/dashboard-selection.ts';
import { withPendingCreates } from '../inspect/inspect.ts';
import type { ApplyContext } from '../inspect/ownership/context.ts';
import { markingOf } from '../inspect/ownership/owner-mark.ts';
import { parentOf } from '../inspect/ownership/parent.ts';
import { type ApplyJob, type LineKind, refuseOverride } from '../kinds/line-kind.ts';
import { lineKindOf } from '../kinds/line-kinds.ts';
import { withBuildInputs } from '../redeploy/build-inputs.ts';
import { withKeptVariables } from '../redeploy/promotions.ts';
import { hasBegunTool } from '../stacks/job/run.ts';
import { checkInputsReady } from '../values/check-inputs.ts';
import { warningsOfSkipped } from '../values/fallback-warnings.ts';
import { type DependencyState, findFailedEvent, readDependencies, resolveLine } from '../values/inputs.ts';
import { blockedBy, emptyResult, type LineJob, leaseLost } from '../values/job-outcomes.ts';
import { stateInParams } from '../values/state-database.ts';

/** The start that every kind of line shares when it is applied. Calls the kind under the lease, unless the line has to wait or be skipped. */
export const runApplyJob: LineJob = async (ports, run, line, secrets) => {
  const { runsFiles } = lineTraitsOf(opOf(ports, line.spec));
  const begun = runsFiles && (await hasBegunTool(ports, run, line));
  const skipAfterFailure = async (problem?: Problem): Promise<JobOutcome> => {
    const found = await warningsOfSkipped(ports, run, line, secrets);
    const warnings = found.length > 0 ? found : undefined;
    return { result: { ...emptyResult, status: 'skipped', ...definedFields({ problem, warnings }) } };
  };
  const skipped = begun ? undefined : await skipIfEnding(ports, run, line);
  if (skipped) return run.progress.stopping?.cause === 'failed' ? skipAfterFailure() : skipped;
  const readOnly = isUnselectedLine(run, line);
  // Its outputs would cost a tool job, so an unselected stack is read only if they are needed, and never fails.
  const isOptional = readOnly && lineTraitsOf(opOf(ports, line.spec)).isWhole;
  if (isOptional && line.spec.dependants.length === 0) return { result: unselectedResult };
  const needs = (await awaitsRelease(ports, run, line)) ?? (await readDependencies(ports, run, line));
  if (needs.state === 'dead' && !isOptional) return skipAfterFailure(needs.problem);
  if (needs.state !== 'ready')
    return readOnly || needs.state === 'dead'
      ? { result: unselectedResult }
      : { result: { ...emptyResult, status: 'waiting', waitingOn: needs.on, waitingFor: needs.event } };

  const scope = runScope(run);
  const entry = await enterLease(ports, scope, run.id);
  if (!entry.ours) return leaseLost(entry.current?.holder);
  const params = resolveLine(ports, run, line, needs.lines, secrets);
  const ofState = readOnly ? undefined : stateInParams(ports, run, params);
  if (ofState) return blockedBy(ofState);
  const refused = checkInputsReady(params, secrets.failures, needs.lines);
  if (refused) {
    const isIgnored = isOptional || (readOnly && refused.status !== 'blocked');
    return { result: isIgnored ? unselectedResult : { ...emptyResult, ...refused } };
  }

  // mutation-point: apply.deadline
  const guard = deadline(ports.clock, line.until, entry.lease.deadline);
  const paused = runsFiles ? undefined : await pausedUntil(ports, line.spec);
  if (paused !== undefined) return { later: secondsUntil(paused, ports.clock.now()) };
  const { op, call: bound } = await bindLineOp(ports, run, line, secrets, guard);
  const kind = lineKindOf(op);
  const started = { ports, run, scope, line, op, call: bound, params, secrets, needs: needs.lines };
  const unselected = readOnly ? await kind.applyUnselected({ ...started, pending: [], ledger: undefined }) : undefined;
  if (unselected) return unselected;
  const { lease } = entry;
  const ledger = await ensureLedgerLine(ports, run, line, scope, lease, guard);
  const attempt = { holder: lockHolder(run.id, line.spec.id, line.attempt), until: line.until };
  const own = withKeptVariables(
    ports,
    run,
    line.spec,
    needs.lines,
    withPendingCreates({ ...bound, ...markingOf(ports, run) }, ledger),
  );
  const call = await withBuildInputs(started, own);
  const job = { ...started, call, ledger, lease, guard, attempt, begun, parent: parentOf(ports, op, params, call) };
  const override = begun ? undefined : refuseOverride(job);
  return override ? blockedBy(override) : requireApplied(kind, job, await kind.apply(job));
};

/** Fails a line that would report approved writes as unchanged on the word of the ledger alone (I14). */
async function requireApplied(kind: LineKind, job: ApplyJob, outcome: JobOutcome): Promise<JobOutcome> {
  const { ports, scope, line } = job;
  if (!('result' in outcome) || outcome.result.status !== 'unchanged' || !hasCertainWrites(line.spec)) return outcome;
  if (kind.isSatisfied(job, job.ledger)) return outcome;
  const ledger = await readLedgerLine(ports.table, scope, line.spec.id);
  if (ledger && kind.isSatisfied(job, ledger)) return outcome;
  return { result: { ...outcome.result, status: 'failed', problem: notApplied(line.spec.id) } };
}

/** Skips a line that has not started when its run stops or its round ends. */
async function skipIfEnding(ports: WorkerPorts, run: Run, line: RunLine): Promise<JobOutcome | undefined> {
  // mutation-point: apply.stop-check
  if (run.progress.stopping) return { result: { ...emptyResult, status: 'skipped' } };
  // mutation-point: apply.stale-check
  if (run.settings.gated && (await isStale(ports, run)) && !(await mustFinish(ports, run, line)))
    return skipInStaleRound(ports, run, line);
  return undefined;
}

const mustFinish = async (ports: Pick<Ports, 'table'>, run: Run, line: RunLine): Promise<boolean> =>
  (await hasPendingCreate(ports, run, line)) || (await waitsForMemoryInStage(ports, run, line));

/** With more memory, the line would have begun before its stage ended. A small machine must not cost further approvals. */
async function waitsForMemoryInStage(ports: Pick<Ports, 'table'>, run: Run, line: RunLine): Promise<boolean> {
  if (!line.lockWait?.forMemory) return false;
  return (await readStaleRecords(ports, run.id)).some(({ round, waited }) => round === run.round && waited);
}

/** Reports any failed input, because a failure takes precedence over a stale plan (P7). */
async function skipInStaleRound(ports: Pick<Ports, 'table'>, run: Run, line: RunLine): Promise<JobOutcome> {
  const problem = await findFailedEvent(ports, run, line);
  return { result: { ...emptyResult, status: 'skipped', ...(problem ? { problem } : {}) } };
}

/**
 * Whether an earlier attempt in this run started a create. That create was approved and must finish even in a stale round; otherwise the next
 * approval request would include a resource that is already being created (P7).
 */
async function hasPendingCreate(ports: Pick<Ports, 'table'>, run: Run, line: RunLine): Promise<boolean> {
  if (line.attempt < 2) return false;
  const ledger = await readLedgerLine(ports.table, runScope(run), line.spec.id);
  return ledger?.entries.some((entry) => isIntent(entry) && entry.run === run.id) === true;
}

/** Reads the ledger line created when the run was prepared, and recreates it if it is missing. */
async function ensureLedgerLine(
  ports: Pick<Ports, 'table' | 'ids' | 'timing'>,
  run: Run,
  line: RunLine,
  scope: string,
  lease: ApplyContext['lease'],
  guard: ApplyContext['guard'],
): Promise<ApplyContext['ledger']> {
  const found = await readLedgerLine(ports.table, scope, line.spec.id);
  if (found) return found;
  const { id, adapter, op, needs, writes } = line.spec;
  const written = writes === undefined ? {} : { writes };
  const isProtected = environmentsOf(run, written).some((environment) =>
    protectedIn(run.settings).includes(environment),
  );
  // mutation-point: apply.insert-deadline
  guard.beforeWrite(ports.timing.storeTimeout);
  await createLedgerLine(ports, scope, lease, run.id, {
    line: id,
    adapter,
    op,
    needs,
    ...written,
    ...(isProtected ? { protected: true } : {}),
  });
  return (await readLedgerLine(ports.table, scope, line.spec.id)) as ApplyContext['ledger'];
}

/** A `verify` line checks the whole release, so it waits while any line does, for example for a deployment (P14). */
async function awaitsRelease(
  { table }: Pick<WorkerPorts, 'table'>,
  run: Run,
  line: RunLine,
): Promise<DependencyState | undefined> {
  if (!line.spec.verifies) return undefined;
  const waiting = (await readLinesOfRound(table, run)).find(
    ({ spec, result }) => !spec.verifies && result?.status === 'waiting',
  );
  return waiting && { state: 'waiting', on: waiting.spec.id, event: waiting.result?.waitingFor ?? 'its dependency' };
}
