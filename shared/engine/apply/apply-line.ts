import { together } from '../../async/together.ts';
import type { Step } from '../../errors/advice.ts';
import { requestOf } from '../../errors/details.ts';
import { LockkeeperError, type Problem } from '../../errors/error.ts';
import { areEffectsApproved, type Effect } from '../../model/approval/effect.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { ResourceEntry } from '../../model/ledger/resource-entry.ts';
import { PartlyApplied } from '../../model/op/partly-applied.ts';
import type { Applied, OutputReasons, Outputs } from '../../model/op/resource.ts';
import { stepScope } from '../../model/run/advice/run-steps.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { reconciles } from '../../model/run/run.ts';
import { isUser, takeClaim } from '../../store/lease/claim.ts';
import { LedgerConflict } from '../../store/ledger/ledger-line.ts';
import { endAcceptance } from '../../store/overrides/acceptance.ts';
import { secondsUntil } from '../../time/timestamps.ts';
import { addressOf, effectsOf, givenOutputs } from '../inspect/effects.ts';
import { entryFor, inspect, registerOutputs } from '../inspect/inspect.ts';
import { acceptanceNote, recordShownAdoptions, recordShownDrift } from '../inspect/overrides.ts';
import type { ApplyContext, EvaluatedResource, Inspection } from '../inspect/ownership/context.ts';
import { reclaimIfLost } from '../inspect/ownership/owner-mark.ts';
import { ownedByOther } from '../inspect/ownership/ownership-conflict.ts';
import { underParentLock } from '../inspect/ownership/parent.ts';
import { isReplaced, pendingReplacement, removeReplaced } from '../inspect/replace.ts';
import { sharingNotes } from '../inspect/shared-use.ts';
import { hasOnceInputs, onceInputs, onceValues } from '../inspect/values/once-outputs.ts';
import { rotationNote } from '../inspect/values/rotation.ts';
import { onceOutputFields } from '../inspect/values/stored-once.ts';
import { hasFormerLiterals } from '../inspect/values/written-literals.ts';
import { withheldIds } from '../values/secret-in-identity.ts';
import { claimBeforePreviews, dropUnusedClaims, newToProduction } from './claim-before-previews.ts';
import { inheritEntry } from './inherit.ts';
import { dropIntent } from './intents.ts';
import { hasOutdatedSettings } from './outdated-settings.ts';
import { recordIntents, saveEntries } from './record-intents.ts';
import { idleLines, recordUses } from './record-uses.ts';
import { dropRefusedUpdates, watchWrites } from './refused-updates.ts';
import { afterFailedCheck, isUnready, whyStillUnready } from './unready.ts';

/** `later`: the provider is still working or asked for a retry. `moved`: the changes no longer match the approval. */
export type ApplyOutcome =
  | {
      readonly outcome: 'applied' | 'unchanged';
      readonly resources: readonly EvaluatedResource[];
      readonly outputs: Outputs;
      readonly unavailable?: OutputReasons | undefined;
      readonly warnings?: readonly Problem[] | undefined;
      readonly notes: Readonly<Record<string, string>>;
    }
  | {
      readonly outcome: 'refused';
      readonly resources: readonly EvaluatedResource[];
      readonly problem: Problem;
      readonly warnings?: readonly Problem[] | undefined;
    }
  | {
      readonly outcome: 'failed';
      readonly resources: readonly EvaluatedResource[];
      readonly problem: Problem;
      readonly notes?: Readonly<Record<string, string>>;
      readonly next?: readonly Step[];
    }
  | { readonly outcome: 'moved' }
  | {
      readonly outcome: 'later';
      readonly cause: 'provisioning' | 'pause' | 'busy';
      readonly seconds: number;
      readonly why: string;
      readonly notes?: Readonly<Record<string, string>>;
      readonly next?: readonly Step[];
    };

const pollIn = (seconds: number, why: string): ApplyOutcome => ({
  outcome: 'later',
  cause: 'provisioning',
  seconds,
  why,
});

const readyPollSeconds = 5;

/** Keys of the resources that already match the plan and have another owner. */
type Relied = ReadonlySet<string>;

/**
 * Applies one line (P4): inspect, claim each identity, record intents, call the provider, record the result.
 * A crash between any two steps is recoverable: the next attempt retakes a claim that has no entry, looks up an intent at the provider, and
 * treats a recorded resource as unchanged.
 * A line that writes part of a shared parent object is inspected again under the parent's lock, which is taken after all other waits.
 * @throws ParentBusy
 */
export async function applyLine(job: ApplyContext): Promise<ApplyOutcome> {
  const first = await inspect(job);
  const unclaimed = first.refusal ? [] : newToProduction(job, first.resources.filter(needsClaim));
  if (unclaimed.length > 0) return applyAfterPreviews(job, unclaimed);
  const parent =
    job.parent === undefined || first.refusal || !first.resources.some(isWrite)
      ? undefined
      : { adapter: job.op.adapter, account: job.call.identity, key: job.parent };
  const outcome = await underParentLock(job.ports, parent, job.attempt, async () =>
    applyInspected(job, parent ? await inspect(job) : first),
  );
  return 'again' in outcome
    ? withTaken(job, await applyLine(outcome.again), first.resources)
    : withTaken(job, outcome, []);
}

/** Claims the resources, and starts again once no preview can write to them (P16). */
async function applyAfterPreviews(job: ApplyContext, resources: readonly EvaluatedResource[]): Promise<ApplyOutcome> {
  const busy = await claimBeforePreviews(job, resources);
  if (busy) return pollIn(2, busy);
  const cleared = [...(job.cleared ?? []), ...resources.map(({ change }) => change.key)];
  const outcome = await applyLine({ ...job, cleared });
  if (['moved', 'refused', 'failed'].includes(outcome.outcome))
    await dropUnusedClaims(
      job,
      resources.map(({ identity }) => identity),
    );
  return outcome;
}

/** Once taken, a resource reads as unchanged. The report still shows that the run took it. */
function withTaken(job: ApplyContext, outcome: ApplyOutcome, earlier: readonly EvaluatedResource[]): ApplyOutcome {
  if (outcome.outcome !== 'applied' && outcome.outcome !== 'unchanged') return outcome;
  const takes = earlier.filter(({ verdict }) => verdict.do === 'take');
  const taken = new Map(takes.map((resource) => [resource.change.key, resource]));
  const resources = outcome.resources.map((one) => (!isWrite(one) && taken.get(one.change.key)) || one);
  const notes = { ...outcome.notes, ...sharingNotes(job, resources) };
  return { ...outcome, resources, notes, ...(taken.size > 0 && { outcome: 'applied' }) };
}

async function applyInspected(
  job: ApplyContext,
  inspection: Inspection,
): Promise<ApplyOutcome | { readonly again: ApplyContext }> {
  const approved = job.line.spec.approved;
  if (
    approved &&
    (inspection.refusal || !areEffectsApproved(effectsOf(job, inspection.resources), approved, givenOutputs(job)))
  )
    return { outcome: 'moved' };
  if (approved && leavesApproved(job, inspection, approved)) return { outcome: 'moved' };
  if (inspection.refusal) return recordRefusal(job, inspection, inspection.refusal);
  const used = await recordUses(job, inspection.resources);
  if (used) return 'again' in used ? used : pollIn(2, used.busy);
  await updateAcceptance(job, inspection);
  const ready = await inheritRenamed(job, inspection.resources);
  const claimed = await claimAll(ready, inspection.resources);
  if (claimed.problem) return { outcome: 'refused', resources: inspection.resources, problem: claimed.problem };
  const writes = inspection.resources.filter(isWrite);
  if (writes.length === 0) return recordWithoutWrites(ready, inspection, claimed.relied);
  if (writes.some(isReplaced)) return applyReplacement(ready, inspection, claimed.relied);
  return writeAndRecord(ready, inspection, writes, claimed.relied);
}

/** Whether an approved write would be left out, as when its drift was accepted after the approval (I14). */
function leavesApproved(job: ApplyContext, { resources }: Inspection, approved: readonly Effect[]): boolean {
  const left = resources.filter(({ verdict, change }) => verdict.do === 'leave' && change.kind !== 'unchanged');
  if (left.length === 0) return false;
  const certain = approved.filter(({ waitsFor }) => waitsFor.length === 0);
  return left.some(({ change }) => certain.some(({ address }) => address === addressOf(job.op, job.call, change)));
}

/** Records the drift that an acceptance covers or, when reconciling, ends the acceptance before the line is written. */
async function updateAcceptance(job: ApplyContext, inspection: Inspection): Promise<void> {
  const { ports, scope, run, line, guard } = job;
  const ends = reconciles(run, line.spec.id);
  if (!ends && !inspection.accepted) return;
  guard.beforeWrite(ports.timing.storeTimeout);
  await (ends ? endAcceptance(ports, scope, run.id, line.spec.id) : recordShownDrift(job, inspection));
}

/** Deletes the resources to be replaced, inspects the line again, and creates what is missing. */
async function applyReplacement(job: ApplyContext, inspection: Inspection, relied: Relied): Promise<ApplyOutcome> {
  let removed: ApplyContext;
  try {
    removed = await removeReplaced(job, inspection.resources);
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    return handleFailure(job, inspection.resources, error.problem);
  }
  const again = await inspect(removed);
  if (again.refusal) return recordRefusal(removed, again, again.refusal);
  if (again.resources.some(isReplaced)) return pollIn(2, 'the resource being replaced is still being deleted');
  return writeAndRecord(removed, again, again.resources.filter(isWrite), relied);
}

async function recordRefusal(job: ApplyContext, inspection: Inspection, problem: Problem): Promise<ApplyOutcome> {
  await recordShownAdoptions(job, inspection);
  await recordShownDrift(job, inspection);
  // Whoever adopts or reconciles the line should first learn what its update would lose.
  const warnings = inspection.reading.warnings?.filter(({ code }) => code === 'FIELD_NOT_KEPT');
  return { outcome: 'refused', resources: inspection.resources, problem, warnings };
}

export const isWrite = (resource: EvaluatedResource): boolean =>
  resource.verdict.do === 'create' || resource.verdict.do === 'update' || isReplaced(resource);
const needsClaim = (resource: EvaluatedResource): boolean =>
  isWrite(resource) || ['adopt', 'own', 'refresh'].includes(resource.verdict.do);

/** Note for a line that was left unchanged because a user accepted its drift. */
export function acceptedNote({ accepted, resources }: Inspection): Readonly<Record<string, string>> {
  if (!accepted) return {};
  const others = resources
    .filter(({ verdict }) => verdict.do === 'leave' && !verdict.drift?.accepted && !verdict.ignored)
    .map(({ change }) => change.label);
  return acceptanceNote(accepted, others.join(', '));
}

export const driftOf = (resources: readonly EvaluatedResource[]): DriftItem[] =>
  resources.flatMap(({ verdict }) => ('drift' in verdict && verdict.drift ? [verdict.drift] : []));

async function inheritRenamed(job: ApplyContext, resources: readonly EvaluatedResource[]): Promise<ApplyContext> {
  let ledger = job.ledger;
  for (const resource of resources) {
    if (resource.ownership.inherited)
      ledger = await inheritEntry({ ...job, ledger }, resource.identity, resource.ownership.inherited);
  }
  return { ...job, ledger };
}

/** Claims each identity about to be written or recorded. A resource with another owner is refused if it needs a write, and otherwise returned in `relied`. */
async function claimAll(
  job: ApplyContext,
  resources: readonly EvaluatedResource[],
): Promise<{ relied: ReadonlySet<string>; problem?: Problem }> {
  const ownedElsewhere = new Set<string>();
  const writing = { run: job.run.id, until: job.attempt.until };
  for (const resource of resources.filter(needsClaim)) {
    job.guard.beforeWrite(job.ports.timing.storeTimeout);
    const write = isWrite(resource) ? writing : undefined;
    const claim = await takeClaim(job.ports, resource.identity, job.scope, job.line.spec.id, idleLines(job), write);
    // mutation-point: use.joined-meanwhile
    if (claim.ours && isWrite(resource) && claim.users?.some((user) => !isUser(resource.ownership.claim, user)))
      throw new LedgerConflict(`another scope started to use ${resource.change.key}`);
    if (claim.ours) continue;
    if (!isWrite(resource)) {
      ownedElsewhere.add(resource.change.key);
      continue;
    }
    const problem = ownedByOther(job.op, resource.change, claim.owner, { scope: job.scope, line: job.line.spec.id });
    return { relied: ownedElsewhere, problem };
  }
  return { relied: ownedElsewhere };
}

/** Records resources that already match the plan but whose ledger entries are missing or outdated. */
async function recordWithoutWrites(job: ApplyContext, inspection: Inspection, relied: Relied): Promise<ApplyOutcome> {
  const { resources, reading } = inspection;
  const unready = await whyStillUnready(job, resources, reading);
  if (unready) return pollIn(readyPollSeconds, unready);
  const found = resources.flatMap((resource) => observedEntry(job, resource, relied) ?? []);
  const observed = await together(found.map((entry) => reclaimIfLost(job, entry)));
  if (observed.length > 0) await saveEntries(job, observed);
  const finished = resources.some((resource) => resource.verdict.do === 'own' || isSentUpdate(job, resource));
  const outcome = finished ? 'applied' : 'unchanged';
  const { outputs, unavailable, warnings } = reading;
  return { outcome, resources, outputs, unavailable, warnings, notes: acceptedNote(inspection) };
}

/** Builds the entry for a resource that matches the plan and is newly found, left by an interrupted create, or recorded differently. */
function observedEntry(
  job: ApplyContext,
  resource: EvaluatedResource,
  ownedElsewhere: Relied,
): ResourceEntry | undefined {
  const { verdict, live, ownership, change } = resource;
  if (!live || ownedElsewhere.has(change.key)) return undefined;
  if (verdict.do === 'adopt') return entryFor(job, resource, live, 'adopted');
  if (verdict.do === 'own') return entryFor(job, resource, live, 'lockkeeper');
  if (verdict.do === 'nothing' && ownership.entry && hasOutdatedSettings(ownership.entry, job.line.spec, live, change))
    return entryFor(job, resource, live, ownership.entry.createdBy);
  if (
    verdict.do === 'nothing' &&
    ownership.entry &&
    (hasFormerLiterals(job, ownership.entry) || isUnready(job, resource))
  )
    return entryFor(job, resource, live, ownership.entry.createdBy);
  const inputs = onceInputs(job);
  if (verdict.do === 'nothing' && ownership.entry && inputs && !hasOnceInputs(ownership.entry, inputs))
    return { ...ownership.entry, onceInputs: inputs, onceValues: onceValues(job, ownership.entry) };
  if (verdict.do !== 'refresh' || !ownership.entry) return undefined;
  const replaced = ownership.entry.id !== undefined && ownership.entry.id !== live.id;
  return entryFor(job, resource, live, replaced ? 'adopted' : ownership.entry.createdBy);
}

/** Whether an earlier attempt in this run sent the update and crashed before recording it. */
const isSentUpdate = ({ run }: ApplyContext, { verdict, ownership: { entry } }: EvaluatedResource): boolean =>
  verdict.do === 'refresh' && entry?.expectedFingerprint !== undefined && entry.updatedBy === run.id;

async function writeAndRecord(
  job: ApplyContext,
  inspection: Inspection,
  writes: readonly EvaluatedResource[],
  ownedElsewhere: ReadonlySet<string>,
): Promise<ApplyOutcome> {
  const begun = await recordIntents(job, inspection, writes);
  const changes = writes.map((resource) => resource.change);
  const { http, allRefused } = watchWrites(job.call.http);
  let applied: Applied;
  try {
    applied = await job.op.apply(job.params, inspection.reading, changes, { ...job.call, http });
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    const replacedLabels = labelsBeingReplaced(job, writes);
    if (error instanceof PartlyApplied) await recordPart(begun, inspection, error.written, ownedElsewhere);
    const isRefused = allRefused(error) && !(error instanceof PartlyApplied);
    const failed = isRefused ? await dropRefusedUpdates(job, begun, writes) : begun;
    const outcome = await handleFailure(failed, inspection.resources, error.problem);
    return replacedLabels.length > 0 && (outcome.outcome === 'failed' || outcome.outcome === 'later')
      ? { ...outcome, ...leftDeleted(job, replacedLabels) }
      : outcome;
  }
  if (!applied.done) return pollIn(applied.seconds, applied.why);
  registerOutputs(job, applied.outputs);
  const unready = await whyStillUnready(job, writes);
  if (unready) return pollIn(readyPollSeconds, unready);
  await record(begun, inspection, applied, ownedElsewhere);
  return {
    outcome: 'applied',
    resources: inspection.resources,
    outputs: { ...inspection.reading.outputs, ...applied.outputs },
    unavailable: { ...inspection.reading.unavailable, ...applied.unavailable },
    warnings: applied.warnings
      ? [...(inspection.reading.warnings ?? []), ...applied.warnings]
      : inspection.reading.warnings,
    notes: {
      ...notesOf(job, writes, applied),
      ...rotationNote(job.ports, writes),
      ...withheldIds(job.ports, applied.resources),
    },
  };
}

/** Labels of the resources that this run deleted in order to recreate them. */
const labelsBeingReplaced = (job: ApplyContext, writes: readonly EvaluatedResource[]): string[] =>
  writes
    .filter(({ ownership, verdict }) => verdict.do === 'create' && pendingReplacement(job, ownership.entry))
    .map(({ change }) => change.label);

function recordPart(
  job: ApplyContext,
  inspection: Inspection,
  written: Done['resources'],
  relied: Relied,
): Promise<void> {
  const resources = inspection.resources.filter(({ change }) => written.some(({ key }) => key === change.key));
  const applied: Done = { done: true, resources: written, created: [], outputs: {} };
  return record(job, { ...inspection, resources }, applied, relied, afterFailedCheck);
}

/** Warns the user that a failed replacement left resources deleted. */
const leftDeleted = ({ run, line }: ApplyContext, labels: readonly string[]): Pick<LineResult, 'notes' | 'next'> => ({
  notes: { deleted: `${labels.join(', ')} (not recreated)` },
  next: [{ verb: 'apply', scope: stepScope(run), to: `create what line ${line.spec.id} deleted` }],
});

type Done = Extract<Applied, { done: true }>;

function notesOf(job: ApplyContext, writes: readonly EvaluatedResource[], applied: Done): Record<string, string> {
  const reconciled = writes.some(({ verdict }) => 'drift' in verdict && verdict.drift?.kind === 'changed');
  const adopted = writes
    .filter(({ verdict }) => verdict.do === 'update' && verdict.adopts)
    .map(({ change }) => change.label);
  const replacedLabels = labelsBeingReplaced(job, writes);
  return {
    ...applied.notes,
    ...(reconciled ? { reconciled: 'true' } : {}),
    ...(adopted.length > 0 ? { adopted: adopted.join(', ') } : {}),
    ...(replacedLabels.length > 0 ? { recreated: replacedLabels.join(', ') } : {}),
  };
}

/** Records the provider's response, even when the job's deadline is near. */
async function record(
  job: ApplyContext,
  inspection: Inspection,
  applied: Done,
  ownedElsewhere: Relied,
  amend?: typeof afterFailedCheck,
): Promise<void> {
  // mutation-point: apply.record-resources
  const entries = inspection.resources.flatMap((resource) => {
    const now = applied.resources.find((one) => one.key === resource.change.key) ?? resource.live;
    if (!now || ownedElsewhere.has(resource.change.key)) return [];
    if (!isWrite(resource)) return observedEntry(job, resource, ownedElsewhere) ?? [];
    // mutation-point: apply.record-entry
    const written = entryFor(job, resource, now, creatorOf(resource));
    const entry = amend?.(job, resource, written) ?? written;
    return [
      resource.verdict.do === 'create'
        ? { ...entry, ...onceOutputFields(job, entry, { id: now.id, outputs: applied.outputs }) }
        : entry,
    ];
  });
  await saveEntries(job, entries);
}

/** A created resource belongs to Lockkeeper, and an update keeps the recorded creator. A resource that was replaced outside Lockkeeper counts as adopted. */
function creatorOf({ verdict, ownership }: EvaluatedResource): Entry['createdBy'] {
  if (verdict.do === 'create') return 'lockkeeper';
  if (verdict.do === 'update' && (verdict.replaced || verdict.adopts || verdict.pointer)) return 'adopted';
  return ownership.entry?.createdBy === 'adopted' ? 'adopted' : 'lockkeeper';
}

/**
 * Maps a provider error to an outcome. If a single create failed because the resource exists, it is not ours and its intent is dropped. With
 * several creates the failing one is unknown, so rollback resolves their intents.
 */
async function handleFailure(
  job: ApplyContext,
  resources: readonly EvaluatedResource[],
  problem: Problem,
): Promise<ApplyOutcome> {
  const { at = job.ports.clock.now(), busy, exists } = requestOf(problem);
  if (problem.code === 'PROVIDER_AGAIN') {
    const seconds = secondsUntil(at, job.ports.clock.now());
    return { outcome: 'later', cause: busy ? 'busy' : 'pause', seconds, why: problem.message };
  }
  const [create, ...others] = resources.filter(({ verdict }) => verdict.do === 'create');
  // mutation-point: apply.drop-refused-intent
  if (exists && create && others.length === 0) await dropIntent(job, create);
  return { outcome: 'failed', resources, problem };
}
