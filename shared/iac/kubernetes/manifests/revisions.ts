/**
 * The Secrets with the manifests of a line's last revisions, for drift and for a restore. They have a fixed set of
 * names, so none is ever left over. Clusters hold this format, so it must stay readable.
 */
import { gunzipSync, gzipSync } from 'node:zlib';
import { orUndefined } from '../../../errors/error.ts';
import { type KubeObject, listAt, serializeObjects, textAt } from '../object.ts';
import { parseObjects } from '../parse-objects.ts';
import { revisionType } from '../secret-data.ts';
import { type Inventory, inventoryRef, type Line } from './inventory.ts';

const slots = 5;

/** A Secret may hold 1 MiB. */
const mostBytes = 1_000_000;

const revisionMark = 'lockkeeper.dev/revision';
/** The revision that was the last completed one when this one began. */
const followsMark = 'lockkeeper.dev/follows';

export function revisionRefs(line: Line): KubeObject[] {
  const { metadata } = inventoryRef(line);
  return Array.from({ length: slots }, (_, slot) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { ...metadata, name: `${metadata.name}.${slot}` },
  }));
}

/** 0 for a Secret of an earlier inventory of that name. */
function revisionOf(secret: KubeObject | undefined, { stored }: Inventory): number {
  const isChild = listAt(secret, 'metadata', 'ownerReferences').some(
    (one) => textAt(one, 'uid') === stored.metadata.uid,
  );
  return (isChild && Number(secret?.metadata.annotations?.[revisionMark])) || 0;
}

/**
 * The Secret for the inventory's current revision. It replaces the oldest, but never that of the completed revision.
 * Undefined if the manifests are too large.
 */
export function revisionObject(
  line: Line,
  inventory: Inventory,
  secrets: readonly KubeObject[],
  manifests: readonly KubeObject[],
): KubeObject | undefined {
  const packed = gzipSync(serializeObjects(manifests));
  const held = ({ metadata }: KubeObject): number =>
    revisionOf(
      secrets.find((one) => one.metadata.name === metadata.name),
      inventory,
    );
  const [slot] = revisionRefs(line)
    .filter((ref) => held(ref) === 0 || held(ref) !== inventory.completed)
    .sort((one, other) => held(one) - held(other));
  if (slot === undefined || packed.length > mostBytes) return undefined;
  const { uid = '', name } = inventory.stored.metadata;
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name, uid }];
  const metadata = {
    ...slot.metadata,
    annotations: { [revisionMark]: String(inventory.revision), [followsMark]: String(inventory.completed) },
    ownerReferences,
  };
  return { ...slot, metadata, type: revisionType, data: { manifests: packed.toString('base64') } };
}

/** Undefined if none of the Secrets holds the revision. */
export function manifestsOf(
  revision: number,
  inventory: Inventory,
  secrets: readonly KubeObject[],
): KubeObject[] | undefined {
  const secret = secrets.find((one) => revision > 0 && revisionOf(one, inventory) === revision);
  const packed = Buffer.from(textAt(secret, 'data', 'manifests') ?? '', 'base64');
  const unpack = (): string => gunzipSync(packed, { maxOutputLength: 64 * mostBytes }).toString();
  return secret && orUndefined(() => parseObjects(unpack(), `revision ${revision}`));
}

/** The manifests of the last two completed revisions, as far as the Secrets hold them. Oldest first. */
export function completedManifests(inventory: Inventory, secrets: readonly KubeObject[]): KubeObject[] {
  const { completed } = inventory;
  const before = secrets.find((one) => revisionOf(one, inventory) === completed)?.metadata.annotations?.[followsMark];
  return [Number(before), completed].flatMap((revision) => manifestsOf(revision, inventory, secrets) ?? []);
}
