import { type Entry, entryOf, isIntent } from '../../../model/ledger/entry.ts';
import { isScan } from '../../../model/run/purpose/purpose.ts';
/** Captures values for a later restore. They are saved with the intent and the final entry, so they cost no extra write. */

import type { Params, PlanValue } from '../../../model/config/plan.ts';
import { recordedValue } from '../../../model/ledger/previous-value.ts';
import type { PreviousValue, RecordedValue } from '../../../model/ledger/resource-entry.ts';
import type { LiveResource, Reading, ResourceChange } from '../../../model/op/resource.ts';
import { outputsIn } from '../../../plan/references.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../../secrets/fingerprint.ts';
import { encryptValue } from '../../values/encrypted-value.ts';
import { storableIdAndLabel } from '../../values/secret-in-identity.ts';
import type { ApplyContext, EvaluatedResource, InspectContext, Inspection } from '../ownership/context.ts';
import { matchesPendingWrite } from '../ownership/evaluate-resource.ts';

/** The previous value for the intent of an update. A run's first capture stays: a later attempt may already see the new value. */
export function previousToKeep(
  job: ApplyContext,
  reading: Reading<unknown>,
  resource: EvaluatedResource,
  pendingSince: number,
): Pick<Entry, 'previous'> {
  const { ports, run, op, line, call, lease } = job;
  const { live, verdict, ownership, change } = resource;
  const known = ownership.entry;
  if (!live || verdict.do !== 'update' || (known && isIntent(known) && !verdict.adopts)) return {};
  const found = fingerprint(ports.keys.fingerprint, live.hash);
  if (known?.updatedBy === run.id) {
    if (known.previous?.run !== run.id) return {};
    const written = !verdict.drift && compareFingerprints(known.previous.before, found) !== 'same';
    return { previous: { ...known.previous, ...(written && { after: found }), pendingSince } };
  }
  const sealed = encryptedLiveValue(job, reading, resource);
  const redeploy = op.redeploy?.group(line.spec.params, call.context);
  const previous: PreviousValue = {
    run: run.id,
    fence: lease.fence,
    ...locationOf(job, live),
    before: found,
    ...(sealed !== undefined && { sealed }),
    recorded: recordedBefore(known, live, found),
    ...(known?.previous && { earlier: withoutEarlier(known.previous) }),
    sources: sourcesOf(line.spec.params, change),
    ...(redeploy !== undefined && { redeploy }),
    pendingSince,
  };
  return { previous };
}

const withoutEarlier = ({ earlier: _earlier, ...previous }: PreviousValue): PreviousValue => previous;

function locationOf({ ports }: InspectContext, live: LiveResource): Pick<PreviousValue, 'id' | 'recall'> {
  const { id } = storableIdAndLabel(ports, live);
  return { ...(id !== undefined && { id }), ...(live.recall && { recall: live.recall }) };
}

/** The live value, from the provider or else from the ledger's copy if that is still current. */
function encryptedLiveValue(
  { ports, op, params }: InspectContext,
  reading: Reading<unknown>,
  { change, identity, live, ownership }: EvaluatedResource,
): string | undefined {
  if (!op.restore || !live || change.unrestorable) return undefined;
  const captured = op.capture?.(change.key, reading, params);
  if (captured) return encryptValue(ports, identity, captured);
  const copy = ownership.entry?.copy;
  return copy && compareFingerprints(copy.of, fingerprint(ports.keys.fingerprint, live.hash)) === 'same'
    ? copy.sealed
    : undefined;
}

/** A reconciled edit keeps the old fingerprint, so that it shows as drift again once it is restored. */
function recordedBefore(known: Entry | undefined, live: LiveResource, found: Fingerprint): RecordedValue {
  const asFound = { fingerprint: found, ...(live.recall && { recall: live.recall }) };
  if (!known || isIntent(known) || (known.id !== undefined && known.id !== live.id)) return asFound;
  return { ...recordedValue(known), ...(matchesPendingWrite(known, found) && asFound) };
}

/** Where a field's path names no parameter, every reference of the line counts. */
function sourcesOf(params: Params, { fields }: ResourceChange): string[] {
  const valueAt = (path: string): PlanValue | undefined =>
    path.split('.').reduce<PlanValue | undefined>((value, name) => (value as Params | undefined)?.[name], params);
  return [
    ...new Set(fields.flatMap(({ path }) => outputsIn({ value: valueAt(path) ?? params }).map(({ line }) => line))),
  ];
}

/** Restore fields for the final entry: the previous value from its intent, and a copy of a write-only value. */
export function restoreStateOf(
  job: InspectContext,
  resource: EvaluatedResource,
  made: LiveResource,
): Pick<Entry, 'previous' | 'copy'> {
  const { ports, run, op, params, ledger } = job;
  const { identity, change, verdict, live } = resource;
  const known = verdict.do === 'create' ? undefined : entryOf(ledger, identity);
  const after = fingerprint(ports.keys.fingerprint, made.hash);
  const written = made.writeOnly && made !== live ? op.captureWritten?.(change.key, params) : undefined;
  const copy = written ? { of: after, sealed: encryptValue(ports, identity, written) } : made.writeOnly && known?.copy;
  if (!known?.previous) return copy ? { copy } : {};
  const { pendingSince: _confirmed, ...previous } = known.previous;
  return {
    previous: previous.run === run.id ? { ...previous, ...locationOf(job, made), after } : previous,
    ...(copy && { copy }),
  };
}

/** Plan notes that explain what `rollback: restore` will do for a line's updates. */
export function rollbackNotes(
  job: InspectContext,
  { resources, reading, refusal }: Inspection,
): Readonly<Record<string, string>> {
  if (job.run.settings.rollback !== 'restore' || isScan(job.run.kind) || refusal) return {};
  const updates = resources.filter(({ verdict }) => verdict.do === 'update');
  const lost = updates
    .filter((resource) => encryptedLiveValue(job, reading, resource) === undefined)
    .map(({ change, live }) => live?.label ?? change.label);
  return {
    ...(lost.length < updates.length && { rollback: 'previous values are restored if this run fails' }),
    ...(lost.length > 0 && { unrestorable: `${lost.join(', ')}: cannot be restored if this run fails` }),
  };
}
