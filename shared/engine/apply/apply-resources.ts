import { LockkeeperError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Scalar } from '../../model/config/plan.ts';
import type { Op } from '../../model/op/op.ts';
import type { Outputs } from '../../model/op/resource.ts';
import type { JobOutcome, LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { notRevertedNote } from '../../model/run/report.ts';
import { pauseProvider } from '../../runtime/provider-pause.ts';
import { listed } from '../../text/quoted.ts';
import {
  addressFields,
  type ExternalOutputs,
  externalFields,
  givesAddress,
  onlyOutputs,
  pollLineOutputs,
} from '../inspect/await-external.ts';
import { unselectedNote } from '../inspect/dashboard-selection.ts';
import { ignoredNote } from '../inspect/ignored-drift.ts';
import { inspect, shownChanges } from '../inspect/inspect.ts';
import type { ApplyContext, EvaluatedResource } from '../inspect/ownership/context.ts';
import { rebuildNote, rebuildSteps } from '../inspect/rebuild/rebuild.ts';
import { findUnmanagedAfterApply } from '../inspect/unmanaged.ts';
import { recordedOnceOutputs } from '../inspect/values/once-outputs.ts';
import { fingerprintOnceOutputs, storedOnceOutputs } from '../inspect/values/stored-once.ts';
import { compareKnown } from '../values/compare-known.ts';
import { decryptLineOutputs } from '../values/encrypted-outputs.ts';
import { emptyResult } from '../values/job-outcomes.ts';
import { storeOutputs, unavailableOutputs } from '../values/outputs.ts';
import type { RunSecrets } from '../values/run-secrets.ts';
import { withheldOutputs } from '../values/secret-in-identity.ts';
import { type ApplyOutcome, applyLine, driftOf } from './apply-line.ts';
import { markStale } from './mark-stale.ts';

/** Applies a line of resources, and builds its result and outputs. */
export async function applyResources(job: ApplyContext, secrets: RunSecrets): Promise<JobOutcome> {
  const outcome = await applyLine(job);
  const { ports, line, op } = job;
  if (outcome.outcome === 'later') return deferJob(job, outcome);
  if (outcome.outcome === 'moved') return markStale(job);
  const account = line.spec.account ? {} : { account: job.call.identity };
  const found = { changes: shownChanges(outcome.resources), drift: driftOf(outcome.resources), ...account };
  if (outcome.outcome === 'refused') {
    const { problem, warnings = [] } = outcome;
    return { result: { ...found, outputs: {}, status: 'blocked', problem, ...(warnings.length > 0 && { warnings }) } };
  }
  if (outcome.outcome === 'failed') {
    const notes = definedFields({ notes: outcome.notes, next: outcome.next });
    return { result: { ...found, outputs: {}, status: 'failed', problem: outcome.problem, ...notes } };
  }

  const given = {
    ...reuseOnceOutputs(job, secrets, outcome.resources),
    ...(await storedOnceOutputs(job, outcome.resources)),
    ...outcome.outputs,
  };
  const awaited = await withExternalOutputs(job, given);
  const stored = storeOutputs(ports, line.spec, op as Op, awaited.outputs as Outputs);
  const once = { ...recordedOnceOutputs(outcome.resources), ...fingerprintOnceOutputs(job, given) };
  const result: LineResult = {
    ...found,
    drift: [...found.drift, ...(await findUnmanagedAfterApply(job, outcome))],
    status: outcome.outcome,
    outputs: stored.outputs,
    notes: {
      ...outcome.notes,
      ...(await readBackNotes(job, outcome.resources)),
      ...withheldOutputs(stored.withheld),
      ...ignoredNote(outcome.resources),
      ...rebuildNote(outcome.resources),
      ...unselectedNote(job, outcome.resources),
    },
    ...rebuildSteps(outcome.resources),
    ...externalFields(job, awaited),
    ...(!op.redeploy && addressFields(job, awaited.outputs)),
    ...unavailableOutputs(op, line.spec, given, outcome.unavailable),
    ...(outcome.warnings ? { warnings: outcome.warnings } : {}),
    ...(Object.keys(once).length > 0 ? { once } : {}),
  };
  return { result, secret: stored.secret };
}

/** If the line has a redeploy, deployment outputs come from that redeploy instead (P8). */
async function withExternalOutputs(job: ApplyContext, outputs: Outputs): Promise<ExternalOutputs> {
  const { dependants, redeployedBy } = job.line.spec;
  if (dependants.length > 0 && redeployedBy === undefined) return pollLineOutputs(job, outputs);
  return !job.op.redeploy && givesAddress(job) ? onlyOutputs(await pollLineOutputs(job, outputs)) : { outputs };
}

/** For a run that an older version began: recovers once-only outputs from an earlier round, if their fingerprints still match the ledger. */
function reuseOnceOutputs(job: ApplyContext, secrets: RunSecrets, resources: readonly EvaluatedResource[]): Outputs {
  const { ports, run, line } = job;
  const { sealed } = line as RunLine;
  const carried = Object.entries(recordedOnceOutputs(resources));
  if (sealed === undefined || carried.length === 0) return {};
  const outputs = decryptLineOutputs(ports, secrets, { run: run.id, spec: line.spec, sealed });
  const now = fingerprintOnceOutputs(job, outputs);
  const unchanged = carried.filter(([name, of]) => compareKnown(now[name], of) === 'same');
  return Object.fromEntries(unchanged.map(([name]) => [name, outputs[name] as Scalar]));
}

/** Requeues the job. Polling has a time limit, and a provider's request to pause is stored so that other jobs respect it too. */
async function deferJob(job: ApplyContext, outcome: Extract<ApplyOutcome, { outcome: 'later' }>): Promise<JobOutcome> {
  const { ports, line } = job;
  const notes = definedFields({ notes: outcome.notes, next: outcome.next });
  if (outcome.cause === 'busy') return { later: outcome.seconds, busy: outcome.why, ...notes };
  if (outcome.cause === 'pause') {
    await pauseProvider(ports, line.spec, ports.clock.now() + outcome.seconds * 1000);
    return { later: outcome.seconds };
  }
  const since = (line as RunLine).pollingSince ?? ports.clock.now();
  const longestPoll = job.op.longestPollMs ?? defaultLongestPoll;
  if (ports.clock.now() - since <= longestPoll) return { later: outcome.seconds, pollingSince: since };
  const message = `Timed out after ${longestPoll / 60_000} minutes: ${outcome.why}.`;
  return { result: { ...emptyResult, status: 'failed', problem: { code: 'WAIT_TIMEOUT', message }, ...notes } };
}

/** How long a line polls a provider that is still provisioning, in ms. */
export const defaultLongestPoll: number = 10 * 60_000;

/**
 * Notes the overwritten resources that still differ from the plan, or that could not be read.
 * A provider can accept a write and still keep its value, so a line that overwrote an outside edit is read once more.
 */
async function readBackNotes(
  job: ApplyContext,
  resources: readonly EvaluatedResource[],
): Promise<Record<string, string>> {
  const overwritten = resources.filter(
    ({ verdict, change }) => verdict.do === 'update' && verdict.drift && !change.unreadable,
  );
  if (overwritten.length === 0) return {};
  const labels = (of: readonly EvaluatedResource[]): string => listed(of.map(({ change }) => change.label));
  const now = new Map((await readAgain(job)).map(({ change }) => [change.key, change]));
  const unread = overwritten.filter(({ change }) => !now.has(change.key));
  const left = overwritten.filter(({ change }) => (now.get(change.key)?.kind ?? 'unchanged') !== 'unchanged');
  return {
    ...(left.length > 0 && { [notRevertedNote]: `${labels(left)}, as read after the write` }),
    ...(unread.length > 0 && { 'not read again': labels(unread) }),
  };
}

async function readAgain(job: ApplyContext): Promise<readonly EvaluatedResource[]> {
  try {
    // The write is recorded, so the read must not make the job miss its deadline.
    job.guard.beforeWrite(job.ports.timing.httpTimeout);
  } catch {
    return [];
  }
  try {
    return (await inspect(job)).resources;
  } catch (error) {
    if (error instanceof LockkeeperError) return [];
    throw error;
  }
}
