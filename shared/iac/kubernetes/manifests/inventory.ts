/** The ConfigMap in which a manifests line lists its objects. Clusters hold this format, so it must stay readable. */
import { z } from 'zod';
import { definedFields } from '../../../json/defined-fields.ts';
import { tryParseJson } from '../../../json/json-value.ts';
import type { ClusterLine } from '../../../model/iac/cluster-work.ts';
import { addressOf, groupKindOf, type KubeObject, refOf, textAt } from '../object.ts';

export type Line = Pick<ClusterLine, 'namespace' | 'name'>;

/** An object without `uid` is one that an apply was about to create or adopt, and has not reported back on. */
export interface InventoryContent {
  /** Raised before an apply writes anything else. */
  readonly revision: number;
  /** The last revision whose objects became ready and whose deletions ended, or 0. */
  readonly completed: number;
  readonly objects: readonly KubeObject[];
  /** No longer declared, but kept. The line deletes them if it is later allowed to, and another may adopt them. */
  readonly kept: readonly KubeObject[];
  /** The addresses that the line took over. A restore or an undo does not delete them. */
  readonly received?: readonly string[];
  /** A removal has begun since the revision, so a missing object is not drift. */
  readonly removing?: true;
  /** The revision was applied with `wait: false`. */
  readonly unwaited?: true;
}

export interface Inventory extends InventoryContent {
  /** The live ConfigMap. */
  readonly stored: KubeObject;
}

const entries = z.array(
  z.object({
    apiVersion: z.string(),
    kind: z.string(),
    metadata: z.object({ name: z.string(), namespace: z.string().exactOptional(), uid: z.string().exactOptional() }),
  }),
);

const content = z.object({
  format: z.literal(1),
  revision: z.int().positive(),
  completed: z.int(),
  objects: entries,
  kept: entries,
  received: z.array(z.string()).exactOptional(),
  removing: z.literal(true).exactOptional(),
  unwaited: z.literal(true).exactOptional(),
});

const prefix = 'lockkeeper.';

/** Whether the name is one of an inventory or its revisions. */
export const isReserved = (object: KubeObject): boolean =>
  ['ConfigMap', 'Secret'].includes(groupKindOf(object)) && object.metadata.name.startsWith(prefix);

export const inventoryRef = ({ namespace, name }: Line): KubeObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { namespace, name: prefix + name },
});

/** Undefined if the ConfigMap is no inventory that this version can read. */
export function parseInventory(stored: KubeObject): Inventory | undefined {
  const { data } = content.safeParse(tryParseJson(textAt(stored, 'data', 'inventory') ?? ''));
  return data && { ...data, stored };
}

function entryOf(object: KubeObject): KubeObject {
  const ref = refOf(object);
  return { ...ref, metadata: { ...ref.metadata, ...definedFields({ uid: object.metadata.uid }) } };
}

/** @param replaces the server refuses the write unless this is still the current inventory. */
export function inventoryObject(line: Line, next: InventoryContent, replaces: Inventory | undefined): KubeObject {
  const ref = inventoryRef(line);
  const { revision, completed, received = [], removing, unwaited } = next;
  const [objects, kept] = [next.objects.map(entryOf), next.kept.map(entryOf)];
  const inventory = JSON.stringify({
    format: 1,
    revision,
    completed,
    objects,
    kept,
    ...(received.length > 0 && { received }),
    ...(removing && { removing }),
    ...(unwaited && { unwaited }),
  });
  return { ...ref, metadata: replaces?.stored.metadata ?? ref.metadata, data: { inventory } };
}

export const entriesOf = (inventory: InventoryContent | undefined): KubeObject[] =>
  inventory === undefined ? [] : [...inventory.objects, ...inventory.kept];

export function entryFor(inventory: InventoryContent | undefined, object: KubeObject): KubeObject | undefined {
  const address = addressOf(object);
  return entriesOf(inventory).find((one) => one.metadata.name === object.metadata.name && addressOf(one) === address);
}
