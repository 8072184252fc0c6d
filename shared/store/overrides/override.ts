import { z } from 'zod';
import type { Renamed } from '../../../events/renamed.ts';
import { type LockkeeperError, usageError } from '../../errors/error.ts';
import { codec } from '../../json/codec.ts';
import { durationMs, durationPattern } from '../../policy/schema/fields.ts';
import { absent, all, any, below, type Condition, equal, type Item, lacks, type Table } from '../../ports/table.ts';
import { rejectNewerFormat, unchangedSince } from '../../table/damaged.ts';
import { overrideKey, scopePartition } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { isoTime } from '../../time/timestamps.ts';
import { observedResourcesSchema } from './observed.ts';

/** `accept` tolerates a line's drift until a deadline. `lift` lets it adopt and change existing resources. `confirm` marks its manual step as done. */
type OverrideKind = 'accept' | 'lift' | 'confirm';

export const actorSchema = z.object({
  /** GitHub login, or the local OS user name. */
  name: z.string().min(1),
  /** How the user was identified. `machine`: unverified local user. `aws`: a principal that the policy maps to a GitHub user. `github`: reported by GitHub. */
  through: z.enum(['machine', 'aws', 'github']),
  /** The AWS principal, for `aws`. */
  principal: z.string().min(1).optional(),
});
/** The user who gave a command. */
export type Actor = z.infer<typeof actorSchema>;

const stored = z.object({
  kind: z.enum(['accept', 'lift', 'confirm']),
  line: z.string().min(1),
  by: actorSchema,
  at: z.iso.datetime(),
  reason: z.string().optional(),
  /** Expiry time, exclusive. */
  until: z.iso.datetime().optional(),
  /** For `confirm`: fingerprint of the instructions shown to the user. */
  shown: z.object({ key: z.string(), mac: z.string() }).optional(),
  /**
   * For `lift` and `accept`: id of the run started for this override. A `lift` applies only to that run, so one written by an older version
   * without this field never applies.
   */
  for: z.string().optional(),
  /** For `lift` and `accept`: the resource states reported before the override, if any. */
  found: observedResourcesSchema.optional(),
  /** Ordering key, `<at>#<event or command id>`. The greatest wins, and duplicates compare equal. */
  said: z.string(),
  /** Id of the run that consumed the override. */
  usedBy: z.string().optional(),
  writeId: z.string(),
});

/** A user's override for one line of a scope, stored as `ACCEPT#`, `LIFT#` or `CONFIRM#`. */
export type Override = Readonly<Renamed<z.infer<typeof stored>, { said: 'orderKey' }>>;
export type NewOverride = Omit<Override, 'orderKey' | 'usedBy' | 'writeId'>;

const format = 1;
const overrideCodec = codec<Override>({ orderKey: 'said' });
const order = overrideCodec.attribute('orderKey');

/** Holds unless another override has replaced this one. */
export const isStillStored = ({ orderKey }: Override): Condition => equal(order, orderKey);

/**
 * Stores an override unless a newer one exists. Unfenced, because users hold no lease. A repeated command has no effect and cannot restore a
 * consumed override (I10).
 * @param start id of the event or command.
 */
export async function writeOverride(
  writer: Writer,
  scope: string,
  start: string,
  override: NewOverride,
): Promise<void> {
  await copyOverride(writer, { ...override, orderKey: `${override.at}#${start}` }, scope);
}

/** Advances `at` past the previous override if necessary, so that clock skew cannot reorder them. */
export const timestampAfter = (before: Pick<Override, 'at'> | undefined, at: string): string =>
  before === undefined || before.at < at ? at : isoTime(Date.parse(before.at) + 1);

/** Uses a strongly consistent read. @throws LockkeeperError RECEIPT_VERSION for a newer format. */
export async function readOverride(
  table: Table,
  scope: string,
  kind: OverrideKind,
  line: string,
): Promise<Override | undefined> {
  return parseOverride(await table.get(overrideKey(scope, kind, line)));
}

/** The scope's acceptances of drift that have not been ended. They may have expired. */
export async function listAcceptances(table: Table, scope: string): Promise<Override[]> {
  const items = await table.query(scopePartition(scope), 'ACCEPT#');
  return items.flatMap((item) => parseOverride(item) ?? []).filter(({ usedBy }) => usedBy === undefined);
}

const kinds: readonly OverrideKind[] = ['accept', 'lift', 'confirm'];

/** Returns the line's unconsumed overrides. */
export async function readOverrides(table: Table, scope: string, line: string): Promise<Override[]> {
  const found = await Promise.all(kinds.map((kind) => readOverride(table, scope, kind, line)));
  return found.flatMap((override) => (override && override.usedBy === undefined ? [override] : []));
}

/** Copies an override to another scope, unless that scope has a newer one or the same one, consumed or not. */
export async function copyOverride(
  writer: Writer,
  override: NewOverride & Pick<Override, 'orderKey'>,
  scope: string,
): Promise<void> {
  const put = { ...overrideCodec.encode(override), format };
  const isNewest = any(absent, below(order, override.orderKey));
  const key = overrideKey(scope, override.kind, override.line);
  const result = await write(writer, key, { put }, isNewest);
  // A damaged override counts for nothing, and may have no order to compare.
  if (!result.won && result.found && !parseOverride(result.found))
    await write(writer, key, { put }, unchangedSince(result.found));
}

/** Marks an override as consumed by `run`, unless it was already consumed or replaced. */
export async function consumeOverride(writer: Writer, scope: string, run: string, override: Override): Promise<void> {
  if (override.usedBy !== undefined) return;
  const same = all(isStillStored(override), lacks('usedBy'));
  await write(writer, overrideKey(scope, override.kind, override.line), { set: { usedBy: run } }, same);
}

/** Whether `run` may use the override: it is unconsumed, or this run consumed it. */
export const isUnused = ({ usedBy }: Override, run: string): boolean => usedBy === undefined || usedBy === run;

/** Whether the override has not expired. Allows for clock skew by expiring early. */
// mutation-point: override.expiry
export const isOverrideActive = (
  { until }: Override,
  { clock, timing }: { clock: { now(): number }; timing: { skew: number } },
): boolean => until === undefined || clock.now() + timing.skew < Date.parse(until);

function parseOverride(item: Item | undefined): Override | undefined {
  if (!item) return undefined;
  rejectNewerFormat(`Item ${item.sk}`, item['format'], format);
  const { data } = stored.safeParse(item);
  return data && overrideCodec.decode(data);
}

/** A change that should last longer belongs in the plan file. */
const maxAcceptDays = 90;

const day = z.iso.date();
const timestamp = z.iso.datetime({ offset: true });

/**
 * Parses a date (midnight UTC), a timestamp with an offset, or a duration from `now` (epoch ms).
 * @returns an ISO 8601 time in UTC.
 * @throws LockkeeperError USAGE if it is malformed, in the past, or more than `maxDays` ahead.
 */
export function parseUntil(text: string, now: number, maxDays = maxAcceptDays): string {
  const usage = (message: string) => untilError(message, maxDays);
  const at = parseTime(text, (duration) => now + duration);
  if (at === undefined) throw usage(`${JSON.stringify(text)} is not a valid date or duration.`);
  if (at <= now) throw usage(`${JSON.stringify(text)} is in the past.`);
  if (at > now + durationMs(`${maxDays}d`)) throw usage(`${JSON.stringify(text)} is more than ${maxDays} days away.`);
  return isoTime(at);
}

/** @param timeOf turns a duration into a time; both are in ms. */
export function parseTime(text: string, timeOf: (duration: number) => number): number | undefined {
  if (durationPattern.test(text)) return timeOf(durationMs(text));
  if (day.safeParse(text).success) return Date.parse(`${text}T00:00:00.000Z`);
  return timestamp.safeParse(text).success ? Date.parse(text) : undefined;
}

const untilError = (message: string, maxDays: number): LockkeeperError =>
  usageError(
    message,
    `Use a date (2027-01-31), a timestamp (2027-01-31T18:00:00Z) or a duration (7d, 12h, 30m), at most ${maxDays} days from now.`,
  );
