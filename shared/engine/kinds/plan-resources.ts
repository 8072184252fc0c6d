import { keylessReasons } from '../../model/run/keyless.ts';
import type { JobOutcome, LineResult } from '../../model/run/lines/line-result.ts';
import { isScan, rollbackOf } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { backNote } from '../../model/run/purpose/rollback.ts';
import type { PlannedStatus } from '../../model/run/report.ts';
import { needsEffects } from '../../model/run/run.ts';
import { acceptedNote, driftOf, isWrite } from '../apply/apply-line.ts';
import { type ExternalOutputs, pollLineOutputs } from '../inspect/await-external.ts';
import { unselectedNote } from '../inspect/dashboard-selection.ts';
import { acceptedDriftOf, effectsOf, readOnlyEffectsOf } from '../inspect/effects.ts';
import { ignoredNote, listIgnoredAddresses } from '../inspect/ignored-drift.ts';
import { inspect, shownChanges } from '../inspect/inspect.ts';
import { isAdoption, recordShownAdoptions, recordShownDrift } from '../inspect/overrides.ts';
import type { InspectContext, Inspection } from '../inspect/ownership/context.ts';
import { unrestorableWarning } from '../inspect/ownership/evaluate-resource.ts';
import { rebuildNote, rebuildSteps } from '../inspect/rebuild/rebuild.ts';
import { sharingNotes } from '../inspect/shared-use.ts';
import { findUnmanaged } from '../inspect/unmanaged.ts';
import { rollbackNotes } from '../inspect/values/keep-previous.ts';
import { recordedOnceOutputs } from '../inspect/values/once-outputs.ts';
import { rotationNote } from '../inspect/values/rotation.ts';
import { storedOnceOutputs } from '../inspect/values/stored-once.ts';
import { plannedAfterMerge } from '../values/job-outcomes.ts';
import { storeOutputs, unavailableOutputs } from '../values/outputs.ts';
import { withheldOutputs } from '../values/secret-in-identity.ts';
import type { PlanJob } from './line-kind.ts';
import { waitOf } from './plan-result.ts';
import { namesOf } from './planned-names.ts';
import { buildScannedLine, withDriftAsUpdates } from './scan-result.ts';
import type { ReadValidityCheck } from './scope-activity.ts';

/** Reads the line's resources and compares them with the plan. @param isReadValid passed by scans only. */
export async function planResources(job: PlanJob, isReadValid?: ReadValidityCheck): Promise<JobOutcome> {
  const inspection = await inspect(job);
  const lacksOutputs = traitsOf(job.run).hasReadOnlyAccess || job.ports.keyless;
  if (lacksOutputs && inspection.refusal?.code === 'OUTPUT_UNAVAILABLE')
    return plannedAfterMerge('it needs a one-time output');
  const planned = await toJobResult(job, inspection, await (isReadValid?.() ?? true));
  return job.ports.keyless ? withoutKeys(planned, inspection) : planned;
}

/** A recorded resource is judged by its fingerprints, unless it can be read whole and matches the plan. */
function withoutKeys(planned: JobOutcome, { resources }: Inspection): JobOutcome {
  const recorded = resources.flatMap(({ change, ownership }) =>
    ownership.entry || ownership.owner.by === 'other' ? change : [],
  );
  if (recorded.some(({ unreadable, unread }) => unreadable || unread?.length))
    return plannedAfterMerge(keylessReasons.hidden);
  const differs = resources.some(
    ({ change, live, ownership }) => ownership.entry && live && change.kind !== 'unchanged',
  );
  if (!differs || !('result' in planned) || planned.result.problem || planned.result.waitingFor) return planned;
  const { result } = planned;
  const notes = { ...result.notes, 'planned after merge': keylessReasons.differs };
  return { ...planned, result: { ...result, status: 'pending', waitingFor: 'the merge', notes } };
}

async function toJobResult(job: PlanJob, found: Inspection, isReadValid: boolean): Promise<JobOutcome> {
  const { ports, run, line, op, pending } = job;
  // Previews of unmerged code and invalidated scans must not become the basis for a later accept or adopt.
  if (!traitsOf(run).isUnmerged && isReadValid) {
    await recordShownAdoptions(job, found);
    await recordShownDrift(job, found);
  }
  const inspection = isScan(run.kind) ? withDriftAsUpdates(found) : found;
  const awaited = await plannedOutputs(job, inspection);
  const stored = storeOutputs(ports, line.spec, op, {
    ...(await storedOnceOutputs(job, inspection.resources)),
    ...awaited.outputs,
  });
  const drift = [...driftOf(inspection.resources), ...(await findUnmanaged(job, inspection))];
  const wait = pending[0] === undefined ? {} : waitOf(pending[0]);
  const status = statusOf(inspection, pending.length > 0);
  const result: LineResult = {
    status,
    changes: shownChanges(inspection.resources),
    ...(inspection.refusal ? {} : approvalEffects(job, inspection)),
    outputs: stored.outputs,
    ...(line.spec.account ? {} : { account: job.call.identity }),
    ...(inspection.refusal ? {} : { names: namesOf(inspection.resources) }),
    drift,
    ...(isScan(run.kind) && !inspection.refusal ? { scanned: buildScannedLine(job, inspection) } : {}),
    ...(inspection.refusal ? { problem: inspection.refusal } : {}),
    ...(awaited.failed ? { externalFailed: awaited.failed } : {}),
    // A write may still bring a missing output. A scan reports its users as impossible to check.
    ...(status === 'unchanged' && !isScan(run.kind)
      ? unavailableOutputs(op, line.spec, awaited.outputs, inspection.reading.unavailable)
      : {}),
    ...carriedOnce(inspection),
    ...(inspection.reading.warnings ? { warnings: inspection.reading.warnings } : {}),
    ...notesOf({
      ...rotationNote(ports, inspection.resources),
      ...withheldOutputs(stored.withheld),
      ...acceptedNote(inspection),
      ...ignoredNote(inspection.resources),
      ...reconciledNote(inspection),
      ...rebuildNote(inspection.resources),
      ...rollbackNotes(job, inspection),
      ...alreadyBackNote(job, inspection),
      ...adoptedNote(job, inspection),
      ...sharingNotes(job, inspection.resources),
      ...unselectedNote(job, inspection.resources),
    }),
    ...rebuildSteps(inspection.resources),
    ...wait,
  };
  return { result: isReadValid ? result : discardScanResult(result), secret: stored.secret };
}

/** Drops findings and refusals that may reflect another run's unfinished writes. Keeps the outputs for dependent lines. */
function discardScanResult(scanned: LineResult): LineResult {
  const { effects: _effects, unchangedEffects: _unchanged, drift: _drift, problem, status, ...result } = scanned;
  return { ...result, status: problem ? 'pending' : status, scanned: { looked: 'busy', resources: [] } };
}

/** In a rollback, a resource that matches the earlier commit and not the ledger. */
const alreadyBackNote = ({ run }: PlanJob, { resources }: Inspection): Record<string, string> =>
  rollbackOf(run) && resources.some(({ verdict, ownership }) => verdict.do === 'refresh' && !ownership.entry?.orphan)
    ? { [backNote]: 'somebody has set it back outside Lockkeeper' }
    : {};

const notesOf = (notes: Readonly<Record<string, string>>): Pick<LineResult, 'notes'> =>
  Object.keys(notes).length === 0 ? {} : { notes };

/** The effects to store for approval. Never called for a refused line, whose resource names may contain secrets. */
function approvalEffects(
  job: InspectContext,
  inspection: Inspection,
): Pick<LineResult, 'effects' | 'unchangedEffects' | 'accepted' | 'ignored'> {
  if (!needsEffects(job.run)) return {};
  const { resources } = inspection;
  const unchangedEffects = readOnlyEffectsOf(job, resources);
  const accepted = acceptedDriftOf(job, inspection);
  const ignored = listIgnoredAddresses(job, resources);
  return {
    effects: effectsOf(job, resources),
    ...(unchangedEffects.length > 0 ? { unchangedEffects } : {}),
    ...(accepted.length > 0 ? { accepted } : {}),
    ...(ignored.length > 0 ? { ignored } : {}),
  };
}

/** Includes external outputs only if the line would not write. Otherwise a new event will replace them, and the approval would cover outdated values. */
async function plannedOutputs(job: InspectContext, inspection: Inspection): Promise<ExternalOutputs> {
  const { reading, resources, refusal } = inspection;
  const writes = resources.some(isWrite);
  // A rebuilt database has another address.
  if (writes && resources.some(({ rebuild }) => rebuild?.is === 'due')) return { outputs: {} };
  return writes || refusal ? { outputs: reading.outputs } : pollLineOutputs(job, reading.outputs);
}

/** Passes the fingerprints of the line's once-only outputs to its dependents. */
function carriedOnce({ resources }: Inspection): Pick<LineResult, 'once'> {
  const once = recordedOnceOutputs(resources);
  return Object.keys(once).length > 0 ? { once } : {};
}

/** Tells approvers which resources would be adopted, and which of them could not be restored. */
function adoptedNote(
  { op, params }: InspectContext,
  { resources, reading, refusal }: Inspection,
): Readonly<Record<string, string>> {
  const taken = resources.filter(({ verdict }) => isAdoption(verdict));
  if (refusal || taken.length === 0) return {};
  const lost = taken.filter(({ change }) => op.capture?.(change.key, reading, params) === undefined);
  const labels = (some: typeof taken) => some.map(({ change }) => change.label).join(', ');
  const warning = lost.length === 0 ? '' : `. ${labels(lost)}: ${unrestorableWarning(op.adapter)}`;
  return { adopts: `${labels(taken)}, not created by Lockkeeper${warning}` };
}

/** Flags updates that overwrite outside changes, since they look like ordinary updates in the diff. */
function reconciledNote({ resources }: Inspection): Readonly<Record<string, string>> {
  const back = resources
    .filter(({ verdict }) => verdict.do === 'update' && verdict.drift?.kind === 'changed')
    .map(({ change }) => change.label);
  return back.length === 0
    ? {}
    : { reconciles: `${back.join(', ')}: changed outside Lockkeeper and would be overwritten` };
}

/** Blocked takes precedence over pending, and pending over any write. */
function statusOf(inspection: Inspection, pending: boolean): PlannedStatus {
  if (inspection.refusal) return 'blocked';
  if (pending) return 'pending';
  const verdicts = inspection.resources.map((resource) => resource.verdict.do);
  if (inspection.resources.some(({ verdict }) => verdict.do === 'update' && verdict.adopts)) return 'adopt';
  if (verdicts.includes('create') || verdicts.includes('replace')) return 'create';
  return verdicts.includes('update') || verdicts.includes('take') ? 'update' : 'unchanged';
}
