import { definedFields } from '../../json/defined-fields.ts';
import type { StackChange } from '../../model/iac/tool-work.ts';
import { compareFingerprints, type Fingerprint } from '../../secrets/fingerprint.ts';

/** Sorted addresses at which two change sets differ. Both lists are empty if the sets match. */
export interface ChangeSetDiff {
  /** The address is in only one set, or its actions or their order differ. */
  readonly actions: readonly string[];
  /** The actions match, but the old or new values differ. */
  readonly values: readonly string[];
}

/**
 * Compares approved changes with a fresh plan by actions and by value fingerprints. No-ops are ignored, reads count, and the first of
 * duplicate addresses wins. Fingerprints from different keys are not treated as a difference.
 */
export function compareChanges(approved: readonly StackChange[], fresh: readonly StackChange[]): ChangeSetDiff {
  const [before, now] = [byAddress(approved), byAddress(fresh)];
  const addresses = [...new Set([...before.keys(), ...now.keys()])].sort();
  const sameActions = (address: string): boolean => actionKey(before.get(address)) === actionKey(now.get(address));
  const actions = addresses.filter((address) => !sameActions(address));
  const values = addresses.filter(
    (address) => sameActions(address) && valuesDiffer(before.get(address), now.get(address)),
  );
  return { actions, values };
}

/** Returns the addresses of unapproved changes in a fresh plan. Reads need no approval, and approved changes missing from the plan count as already applied. */
export function unapprovedAddresses(approved: readonly StackChange[], fresh: readonly StackChange[]): string[] {
  const writes = fresh.filter((change) => !isOnlyRead(change));
  const wanted = new Set(writes.map(({ address }) => address));
  const { actions, values } = compareChanges(
    approved.filter(({ address }) => wanted.has(address)),
    writes,
  );
  return [...actions, ...values].sort();
}

const isOnlyRead = ({ actions, previousAddress }: StackChange): boolean =>
  previousAddress === undefined && actions.every((action) => action === 'read');

export const hasWrites = (changes: readonly StackChange[]): boolean =>
  changes.some(
    ({ actions, previousAddress }) =>
      previousAddress !== undefined || actions.some((one) => one !== 'none' && one !== 'read'),
  );

/** Addresses of newly created resources, excluding replacements. */
export const createdAddresses = (changes: readonly StackChange[]): string[] =>
  changes.filter(({ type, actions }) => type !== 'output' && actions.join() === 'create').map(({ address }) => address);

/** An adopted CRD does not count. It has a mark that keeps it, and the rest of its release can be removed. */
export const hasImports = (changes: readonly StackChange[]): boolean =>
  changes.some(
    ({ actions, address }) =>
      actions.includes('import') && !address.startsWith('CustomResourceDefinition.apiextensions.k8s.io/'),
  );

/** Returns the resources outside `own` that a plan deletes without replacing them. A deposed object is the rest of a replacement. */
export function unownedDeletions(
  own: readonly string[],
  changes: readonly StackChange[],
  mask: (address: string) => string,
): string[] {
  const deletions = changes.filter(
    ({ address, actions }) => actions.join() === 'delete' && !/ \(deposed[^)]*\)$/.test(address),
  );
  return unownedAddresses(own, deletions, mask);
}

/**
 * Returns the resources that a destroy would touch but that are not in `own`.
 * @param mask masks an address as the ledger stores it, because addresses can contain secrets.
 */
export function unownedAddresses(
  own: readonly string[],
  removal: readonly StackChange[],
  mask: (address: string) => string,
): string[] {
  const ours = new Set(own);
  const touched = [...byAddress(removal.filter((change) => change.type !== 'output' && !isOnlyRead(change))).keys()];
  return touched.filter((address) => !ours.has(address) && !ours.has(mask(address))).sort();
}

function byAddress(changes: readonly StackChange[]): Map<string, StackChange> {
  const first = new Map<string, StackChange>();
  for (const change of changes) {
    const isNoOp = change.actions.every((action) => action === 'none') && change.previousAddress === undefined;
    if (!isNoOp && !first.has(change.address)) first.set(change.address, change);
  }
  return first;
}

/** Includes the previous address, because a move is a change too. */
const actionKey = (change: StackChange | undefined): string | undefined =>
  change === undefined ? undefined : JSON.stringify([change.actions, change.previousAddress]);

const valuesDiffer = (one: StackChange | undefined, other: StackChange | undefined): boolean =>
  fingerprintsDiffer(one?.before, other?.before) || fingerprintsDiffer(one?.after, other?.after);

function fingerprintsDiffer(one: Fingerprint | undefined, other: Fingerprint | undefined): boolean {
  if (one === undefined || other === undefined) return one !== other;
  return compareFingerprints(one, other) === 'different';
}

/** Approved changes carry names and fingerprints only. Adds the values to show from the comparison that their apply makes. */
export function withShownValues(approved: readonly StackChange[], described: readonly StackChange[]): StackChange[] {
  const byAddress = new Map(described.map((change) => [change.address, change]));
  return approved.map((change) => {
    const { shown, withheld } = byAddress.get(change.address) ?? {};
    return { ...change, ...definedFields({ shown, withheld }) };
  });
}
