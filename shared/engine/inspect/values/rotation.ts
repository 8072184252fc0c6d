import { type Entry, entryOf } from '../../../model/ledger/entry.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import type { LiveResource, ResourceChange } from '../../../model/op/resource.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../../secrets/fingerprint.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import type { OwnershipState } from '../ownership/ownership.ts';

type Keyed = Pick<WorkerPorts, 'keys'>;

/** Fingerprints of the secrets that a change writes, by reference. */
function writtenSecrets({ keys }: Keyed, { fields }: ResourceChange): Record<string, Fingerprint> {
  const secrets = fields.flatMap(({ after, hashAfter }) =>
    after.state === 'secret' && hashAfter !== undefined ? [[after.ref, hashAfter] as const] : [],
  );
  return Object.fromEntries(secrets.map(([ref, hash]) => [ref, fingerprint(keys.fingerprint, hash)]));
}

/**
 * Entry fields for written values: a fingerprint per secret reference, to detect rotation and tell a destroy what to mask, and the written
 * state if the provider hides it.
 */
export function writtenFingerprints(
  ports: Keyed,
  change: ResourceChange,
  live: LiveResource,
  before: Entry | undefined,
): Pick<Entry, 'secretFingerprints' | 'wrote'> {
  const secrets = { ...before?.secretFingerprints, ...writtenSecrets(ports, change) };
  const unseen = change.kind === 'unchanged' ? before?.wrote : hiddenWriteFingerprint(ports, change, live);
  return {
    ...(Object.keys(secrets).length === 0 ? {} : { secretFingerprints: secrets }),
    ...(unseen === undefined ? {} : { wrote: unseen }),
  };
}

const hiddenWriteFingerprint = (
  { keys }: Keyed,
  change: ResourceChange,
  live: LiveResource,
): Fingerprint | undefined =>
  change.hash === undefined || change.hash === live.hash ? undefined : fingerprint(keys.fingerprint, change.hash);

/** The entry that records the last write. Scopes can share an opaque value, so there the owner's entry counts. */
export async function lastWriteOf(
  { table }: WorkerPorts,
  identity: Identity,
  live: LiveResource | undefined,
  { entry, owner }: OwnershipState,
): Promise<Entry | undefined> {
  if (owner.by !== 'other') return entry;
  return live?.opaque && entryOf(await readLedgerLine(table, owner.scope, owner.line), identity);
}

/**
 * Diffs a hidden value against the ledger. It is unchanged if the planned value matches our last write and the resource has not been written
 * since. A rotated secret is a change.
 */
export function compareWithLastWrite(
  { keys }: Keyed,
  change: ResourceChange,
  live: LiveResource | undefined,
  entry: Entry | undefined,
): ResourceChange {
  if (change.unreadable !== true || change.hash === undefined || !live) return change;
  if (!entry?.wrote || !entry.fingerprint || entry.expectedFingerprint || entry.id !== live.id) return change;
  const untouched = compareFingerprints(entry.fingerprint, fingerprint(keys.fingerprint, live.hash)) === 'same';
  const wanted = compareFingerprints(entry.wrote, fingerprint(keys.fingerprint, change.hash));
  if (untouched && wanted === 'different') return { ...change, label: `${live.label}, new value` };
  if (!untouched || wanted !== 'same') return change;
  return { key: change.key, kind: 'unchanged', label: live.label, hash: change.hash, fields: [] };
}

/** Note listing the secrets rotated since the last write, and the run that made that write. */
export function rotationNote(
  ports: Keyed,
  resources: readonly { readonly change: ResourceChange; readonly ownership: OwnershipState }[],
): Record<string, string> {
  const rotated = new Map<string, string>();
  for (const { change, ownership } of resources) {
    if (change.kind !== 'update' || !ownership.entry) continue;
    for (const [ref, now] of Object.entries(writtenSecrets(ports, change))) {
      const then = ownership.entry.secretFingerprints?.[ref];
      if (then && compareFingerprints(then, now) === 'different')
        rotated.set(ref, ownership.entry.updatedBy ?? ownership.entry.run);
    }
  }
  if (rotated.size === 0) return {};
  return { rotated: [...rotated].map(([ref, run]) => `${ref}, since run ${run}`).join('; ') };
}
