/**
 * The lasting record of freezes and holds, whose table items are overwritten (P5). Each event is one object, written
 * once and kept as long as receipts are.
 *
 * The item takes effect first, and holds enough to rebuild its last events. So a crash loses none:
 *
 *     read the item > record its last events > replace the item > record the new events
 */

import { z } from 'zod';
import { orUndefined } from '../../errors/error.ts';
import { tryParseObject } from '../../json/json-value.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Objects, ObjectVersion, VersionPage } from '../../ports/objects.ts';

const format = 1;

/** A name, how it was established, and the AWS principal if there was one. */
const actor = z.object({ name: z.string(), through: z.string().optional(), principal: z.string().optional() });

const common = {
  /** Tells events of one kind and environment apart. A repeated command must give the same one. */
  id: z.string().min(1),
  environment: z.string().min(1),
  at: z.iso.datetime(),
  /** Absent if Lockkeeper acted by itself. */
  by: actor.optional(),
  reason: z.string().optional(),
};

const ofHold = {
  ...common,
  plan: z.string(),
  /** The hold's id, which its votes and its lifting repeat. */
  hold: z.string(),
  scope: z.string(),
  cause: z.string(),
  /** The cause in a sentence. */
  summary: z.string(),
  /** The commit that is held. */
  commit: z.string().optional(),
  /** The run that set or lifted the hold. */
  run: z.string().optional(),
};

const gateEvent = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('freeze'), ...common, until: z.iso.datetime() }),
  z.object({ kind: z.literal('unfreeze'), ...common }),
  z.object({ kind: z.literal('hold'), ...ofHold, authors: z.array(z.string()).readonly() }),
  z.object({ kind: z.literal('vote'), ...ofHold }),
  z.object({ kind: z.literal('lift'), ...ofHold, approvers: z.array(z.string()).readonly() }),
]);

export type GateEvent = Readonly<z.infer<typeof gateEvent>>;

/** Beside the repositories' folders, because older versions read everything inside those as a receipt. */
export const gateEventsRoot = 'receipts/gate-events/';

export const gateEventFolder = (repository: string): string => `${gateEventsRoot}${encodeURIComponent(repository)}/`;

export const gateEventKey = (repository: string, { environment, kind, id }: GateEvent): string =>
  `${gateEventFolder(repository)}${encodeURIComponent(environment)}/${kind}-${sha256(id).slice(0, 32)}.json`;

export function environmentOfGateEvent(key: string): string {
  const [, name = ''] = key.slice(gateEventsRoot.length).split('/');
  return orUndefined(() => decodeURIComponent(name)) ?? name;
}

/** Safe to repeat: the first write wins. Mask secrets in the reason first. */
export async function recordGateEvent(
  { objects }: { readonly objects: Pick<Objects, 'put'> },
  repository: string,
  event: GateEvent,
): Promise<void> {
  await objects.put(gateEventKey(repository, event), JSON.stringify({ format, ...event }), { ifAbsent: true });
}

/** The versions of each of a repository's events by key, newest first. */
export async function listGateEvents(objects: Objects, repository: string): Promise<Map<string, ObjectVersion[]>> {
  const versions: ObjectVersion[] = [];
  let page: VersionPage | undefined;
  do {
    page = await objects.list(gateEventFolder(repository), page?.next);
    // The S3 console stores an empty object for each folder that it creates.
    versions.push(...page.versions.filter(({ key }) => !key.endsWith('/')));
  } while (page.next);
  return Map.groupBy(versions, ({ key }) => key);
}

/** Undefined if the text is damaged or of a newer format. */
export function parseGateEvent(body: string): GateEvent | undefined {
  const stored = tryParseObject(body);
  return stored?.['format'] === format ? gateEvent.safeParse(stored).data : undefined;
}
