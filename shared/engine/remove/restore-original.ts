import type { Effect } from '../../model/approval/effect.ts';
import type { Entry, Original } from '../../model/ledger/entry.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../secrets/fingerprint.ts';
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
const unreadableNote = 'original value could not be read, left unchanged';

/** Reads live state and returns either the reason not to restore (`says`) or the data needed to restore. */
export async function evaluateOriginalRestore(
  { ports, callOf }: Pick<LedgerContext, 'ports' | 'callOf'>,
  entry: Entry,
): Promise<
  { readonly says: string } | (Call & { readonly live: Live; readonly found: Fingerprint; readonly original: Original })
> {
  const { original } = entry;
  if (!original) return { says: 'existed before Lockkeeper managed it' };
  const { op, call } = await callOf(entry);
  const live = await op.lookup(toLookupTarget(entry), call);
  if (!live) return { says: 'gone' };
  if (live.moved) return { says: 'moved outside Lockkeeper, left unchanged' };
  const found = fingerprint(ports.keys.fingerprint, live.hash);
  if (!live.opaque && compareFingerprints(original.of, found) === 'same')
    return {
      says: original.id === live.id ? originalNote : 'recreated outside Lockkeeper, left unchanged',
    };
  // mutation-point: original.restore-if-unchanged
  if (original.id !== live.id || !isOurs(entry, found)) return { says: 'changed outside Lockkeeper, left unchanged' };
  return original.sealed === undefined || !op.restore ? { says: unreadableNote } : { op, call, live, found, original };
}

/** Whether live state matches what Lockkeeper wrote or was about to write. */
const isOurs = ({ fingerprint: recorded, expectedFingerprint }: Entry, found: Fingerprint): boolean =>
  [recorded, expectedFingerprint].some((ours) => ours !== undefined && compareFingerprints(ours, found) === 'same');

type Call = Awaited<ReturnType<LedgerContext['callOf']>>;
type Live = NonNullable<Awaited<ReturnType<Call['op']['lookup']>>>;

async function writeOriginal(
  { ports }: LedgerContext,
  entry: Entry,
  { op, call, live, original }: Call & { live: Live; original: Original },
): Promise<string> {
  const previous = decryptOriginal(ports, entry, original);
  if (!previous || !op.restore) return unreadableNote;
  await op.restore(live, previous, call);
  const reason = await op.whyNotRestored?.(live, previous, call);
  return reason === undefined ? 'original value restored' : `original value written back, but ${reason}`;
}
