/** A freeze blocks new applies in an environment until a given time. It is stored in the environment's `FREEZE` item. */

import { z } from 'zod';
import { usageError } from '../../errors/error.ts';
import type { Freeze } from '../../model/approval/freeze.ts';
import type { Objects } from '../../ports/objects.ts';
import type { Item, Table } from '../../ports/table.ts';
import { unchangedSince } from '../../table/damaged.ts';
import { freezeKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { type Actor, actorSchema, parseUntil } from '../overrides/override.ts';
import { type GateEvent, recordGateEvent } from '../receipts/gate-event.ts';

/** Longer freezes must be renewed, so that a forgotten one cannot block releases forever. */
export const maxFreezeDays = 30;

const format = 1;

const stored = z.object({
  environment: z.string().min(1),
  reason: z.string().min(1),
  /** When the freeze ends (ISO 8601, UTC). */
  until: z.iso.datetime(),
  /** `ci` is what the host reported about the user's job. Older versions ignore it. */
  by: actorSchema.extend({ ci: z.unknown().optional() }),
  at: z.iso.datetime(),
  /** Set by `unfreeze`. */
  lifted: z.literal(true).optional(),
  /** `start` and `previous` are the ids of the last two commands, used to ignore duplicates. */
  start: z.string(),
  previous: z.string().optional(),
});

/** The end time of a freeze that has none, such as an unreadable one. */
export const noEnd = '9999-12-31T23:59:59.000Z';

/** Treats an unreadable item as an active freeze. Throwing instead would end waiting runs and discard their approvals. */
const unreadable = (environment: string, reason: string): Freeze => ({
  environment,
  reason,
  until: noEnd,
  by: 'somebody',
  unreadable: true,
});

type FreezeWriter = Writer & { readonly objects: Pick<Objects, 'put'> };

/** Who issued a freeze or unfreeze command, and when. */
export interface FreezeOrigin {
  readonly by: Actor;
  /** The command's id. */
  readonly start: string;
  /** ISO 8601. */
  readonly at: string;
}

/**
 * Freezes an environment, replacing any existing freeze.
 * @param until user input: a date, time or duration.
 * @throws LockkeeperError USAGE if the reason is empty or the end is invalid, past or too far ahead.
 */
export async function freeze(
  writer: FreezeWriter,
  repository: string,
  environment: string,
  { by, start, at }: FreezeOrigin,
  until: string,
  reason: string,
): Promise<Freeze> {
  const why = reason.trim();
  if (why === '') throw usageError(`A reason is required to freeze ${environment}.`, 'Give a reason with --reason.');
  const end = parseUntil(until, Date.parse(at), maxFreezeDays);
  await writeFreeze(writer, repository, environment, { by, start, at }, () => ({ reason: why, until: end }));
  return { environment, reason: why, until: end, by: by.name };
}

/** Ends the freeze, regardless of who set it. Does nothing if there is none. */
export async function unfreeze(
  writer: FreezeWriter,
  repository: string,
  environment: string,
  origin: FreezeOrigin,
): Promise<void> {
  await writeFreeze(
    writer,
    repository,
    environment,
    origin,
    (before) => before && before['lifted'] !== true && { ...endOf(before), lifted: true },
  );
}

/** The fields that are kept when a freeze ends. */
const endOf = ({ reason, until }: Item) => ({
  ...(typeof reason === 'string' && { reason }),
  ...(typeof until === 'string' && { until }),
});

/**
 * Replaces the freeze item by compare-and-swap, so clock skew cannot reorder commands. A retried command is ignored, even if one other command
 * came in between. Each command is also recorded for the audit trail.
 * @param content computes the new fields, or a falsy value to skip the write.
 */
async function writeFreeze(
  writer: FreezeWriter,
  repository: string,
  environment: string,
  { by, start, at }: FreezeOrigin,
  content: (before: Item | undefined) => object | undefined | false,
): Promise<void> {
  const key = freezeKey(repository, environment);
  for (;;) {
    const before = await writer.table.get(key);
    await recordFreezeCommand(writer, repository, before);
    if (before && [before['start'], before['previous']].includes(start)) return;
    const fields = content(before);
    if (!fields) return;
    const put = {
      environment,
      ...fields,
      by,
      at,
      start,
      ...(typeof before?.['start'] === 'string' && { previous: before['start'] }),
      format,
    };
    const result = await write(writer, key, { put }, unchangedSince(before));
    if (result.won) return recordFreezeCommand(writer, repository, put);
  }
}

const lastCommand = stored.partial({ reason: true, until: true });

/** The command that wrote a freeze item. Undefined if the item is missing or cannot be read. */
export function freezeEventOf(item: Readonly<Record<string, unknown>> | undefined): GateEvent | undefined {
  const found = Number(item?.['format']) > format ? undefined : lastCommand.safeParse(item).data;
  if (!found) return undefined;
  const { start: id, environment, at, reason, until, lifted } = found;
  const { ci, ...actor } = found.by;
  const by = ci === undefined ? actor : { ...actor, through: 'ci' };
  if (lifted) return { kind: 'unfreeze', id, environment, at, by };
  return until === undefined ? undefined : { kind: 'freeze', id, environment, at, by, reason, until };
}

/** Call it before an item is replaced: a crash, or an older version, may have left its command unrecorded. */
export async function recordFreezeCommand(
  ports: Pick<FreezeWriter, 'objects'>,
  repository: string,
  item: Readonly<Record<string, unknown>> | undefined,
): Promise<void> {
  const event = freezeEventOf(item);
  if (event) await recordGateEvent(ports, repository, event);
}

/** Reads the active freeze with a consistent read. A corrupt or newer-format item counts as active. */
export async function readFreeze(
  { table, clock }: FreezePorts,
  repository: string,
  environment: string,
): Promise<Freeze | undefined> {
  const item = await table.get(freezeKey(repository, environment));
  if (!item) return undefined;
  if (Number(item['format']) > format)
    return unreadable(environment, `it has format ${Number(item['format'])}, and this version reads ${format}`);
  if (item['lifted'] === true) return undefined;
  const found = stored.safeParse(item).data;
  if (!found) return unreadable(environment, 'it is corrupt');
  if (clock.now() >= Date.parse(found.until)) return undefined;
  return { environment: found.environment, reason: found.reason, until: found.until, by: found.by.name };
}

export interface FreezePorts {
  readonly table: Pick<Table, 'get'>;
  readonly clock: { now(): number };
}
