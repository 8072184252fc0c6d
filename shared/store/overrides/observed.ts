import { z } from 'zod';
import { always, type Table } from '../../ports/table.ts';
import { rejectNewerFormat } from '../../table/damaged.ts';
import { shownStateKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';

const found = z.array(
  z.object({
    /** Hash of the resource's identity. */
    identity: z.string(),
    /** The provider's id. Recorded for drifted resources, if it may be stored. */
    id: z.string().optional(),
    /** Keyed fingerprint of the resource's value. */
    held: z.object({ key: z.string(), mac: z.string() }),
  }),
);

/** The resources that blocked a line, as observed: unmanaged ones, or ones changed outside Lockkeeper. */
export type ObservedResources = Readonly<z.infer<typeof found>>;
export const observedResourcesSchema = found;

const format = 1;

/**
 * Stores the resource states that a run is about to report, so that a later override is bound to them. The write is unfenced. That is safe,
 * because an override bound to a stale observation cannot cover a resource that has since changed. `until` is the run report's expiry time, in
 * epoch seconds.
 */
export async function storeObserved(
  writer: Writer,
  scope: string,
  line: string,
  kind: 'accept' | 'lift',
  { run, resources, until }: { run: string; resources: ObservedResources; until: number },
): Promise<void> {
  await write(writer, shownStateKey(scope, kind, line), { put: { format, run, found: resources, ttl: until } }, always);
}

/** Returns the last reported resource states, or undefined if there are none or they expired. @throws LockkeeperError RECEIPT_VERSION for a newer format. */
export async function readObserved(
  table: Table,
  scope: string,
  kind: 'accept' | 'lift',
  line: string,
): Promise<ObservedResources | undefined> {
  const item = await table.get(shownStateKey(scope, kind, line));
  if (!item) return undefined;
  rejectNewerFormat(`Item ${item.sk}`, item['format'], format);
  return found.safeParse(item['found']).data;
}
