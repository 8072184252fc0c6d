import { orUndefined } from '../../errors/error.ts';
import type { Effect } from '../../model/approval/effect.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { Original } from '../../model/ledger/resource-entry.ts';
import type { FieldStates, OriginalComparison } from '../../model/op/resource.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../secrets/fingerprint.ts';
import { listed } from '../../text/quoted.ts';
import { type LedgerContext, toLookupTarget } from '../apply/intents.ts';
import { decryptOriginal } from '../apply/original-value.ts';
import { restoreOriginalEffect } from './removal-effects.ts';

/**
 * Restores the value that an adopted resource had before Lockkeeper overwrote it, unless it has been changed outside Lockkeeper since (P4).
 * Safe to repeat after a crash.
 * @param mayWrite checks the write against the approval, if there is one.
 * @param mayLeave is false if the write was approved.
 * @returns a note to show after the resource's name, or `moved` if the outcome was not approved.
 * @throws LockkeeperError if the provider is unavailable, or SEAL_UNREADABLE. The entry is kept for a retry.
 */
export async function restoreOriginal(
  context: LedgerContext,
  entry: Entry,
  mayWrite: (effect: Effect) => boolean,
  mayLeave: boolean,
): Promise<string | 'moved'> {
  const evaluation = await evaluateOriginalRestore(context, entry);
  if ('says' in evaluation) return mayLeave || evaluation.says === originalNote ? evaluation.says : 'moved';
  if (!mayWrite(restoreOriginalEffect(entry, evaluation.found))) return 'moved';
  return writeOriginal(context, entry, evaluation);
}

const originalNote = 'already has its original value';
const changedNote = 'changed outside Lockkeeper, left unchanged';
const unreadableNote = 'original value could not be read, left unchanged';

/** Reads live state and returns either the reason not to restore (`says`) or the data needed to restore. */
export async function evaluateOriginalRestore(
  { ports, callOf }: Pick<LedgerContext, 'ports' | 'callOf'>,
  entry: Entry,
): Promise<{ readonly says: string } | Restore> {
  const { original } = entry;
  if (!original) return { says: 'existed before Lockkeeper managed it' };
  const { op, call } = await callOf(entry);
  const live = await op.lookup(toLookupTarget(entry), call);
  if (!live) return { says: 'gone' };
  if (live.moved) return { says: 'moved outside Lockkeeper, left unchanged' };
  const found = fingerprint(ports.keys.fingerprint, live.hash);
  const isOriginal = !live.opaque && compareFingerprints(original.of, found) === 'same';
  if (isOriginal && original.id !== live.id) return { says: 'recreated outside Lockkeeper, left unchanged' };
  const fields = await compareFields(ports, entry, { op, call, live, original });
  if (isOriginal && !fields?.ours.length) return { says: fields?.spared.length ? changedNote : originalNote };
  // mutation-point: original.restore-if-unchanged
  if (original.id !== live.id || !(isOriginal || isOurs(entry, found))) return { says: whyNotOurs(fields) };
  return original.sealed === undefined || !op.restore
    ? { says: unreadableNote }
    : { op, call, live, found, original, fields };
}

/** Undefined if the saved original cannot be decrypted. `writeOriginal` reports that. */
async function compareFields(
  ports: LedgerContext['ports'],
  entry: Entry,
  { op, call, live, original }: Omit<Restore, 'found' | 'fields'>,
): Promise<OriginalComparison | undefined> {
  if (!op.compareOriginal || live.opaque || original.id !== live.id) return undefined;
  const previous = orUndefined(() => decryptOriginal(ports, entry, original));
  return previous && op.compareOriginal(live, previous, call);
}

/** After an interrupted restore, the hash is not the original one if the line's fields have changed or the API kept one. */
function whyNotOurs(fields: FieldStates | undefined): string {
  if (!fields || fields.edited.length > 0) return changedNote;
  return fields.ours.length === 0 ? originalNote : `${originalNote}, except in ${listed(fields.ours, 'and')}`;
}

/** Whether live state matches what Lockkeeper wrote or was about to write. */
const isOurs = ({ fingerprint: recorded, expectedFingerprint }: Entry, found: Fingerprint): boolean =>
  [recorded, expectedFingerprint].some((ours) => ours !== undefined && compareFingerprints(ours, found) === 'same');

type Call = Awaited<ReturnType<LedgerContext['callOf']>>;
type Live = NonNullable<Awaited<ReturnType<Call['op']['lookup']>>>;
type Restore = Call & {
  readonly live: Live;
  readonly found: Fingerprint;
  readonly original: Original;
  readonly fields: OriginalComparison | undefined;
};

async function writeOriginal(
  { ports }: LedgerContext,
  entry: Entry,
  { op, call, live, original, fields }: Restore,
): Promise<string> {
  const previous = fields?.rest ?? decryptOriginal(ports, entry, original);
  if (!previous || !op.restore) return unreadableNote;
  await op.restore(live, previous, call);
  const spared = fields?.spared.length && `the outside edit of ${listed(fields.spared, 'and')} stays`;
  const reason = [spared, await op.whyNotRestored?.(live, previous, call)].filter(Boolean).join('; ');
  return reason === '' ? 'original value restored' : `original value written back, but ${reason}`;
}
