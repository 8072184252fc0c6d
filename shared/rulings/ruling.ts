import { z } from 'zod';
import { LockkeeperError } from '../errors/error.ts';
import type { Item, Table } from '../ports/table.ts';
import { absent, all, any, below, equal, lacks } from '../table/condition.ts';
import { rulingKey } from '../table/keys.ts';
import { type Writer, write } from '../table/write.ts';
import { foundShape } from './found.ts';

/** `accept` tolerates a line's drift until a deadline. `lift` lets it adopt and change existing resources. `confirm` marks its manual step as done. */
export type RulingKind = 'accept' | 'lift' | 'confirm';

export const ruler = z.object({
  /** GitHub login, or the local OS user name. */
  name: z.string().min(1),
  /** How the user was identified. `machine`: unverified local user. `aws`: a principal that the policy maps to a GitHub user. `github`: reported by GitHub. */
  through: z.enum(['machine', 'aws', 'github']),
  /** The AWS principal, for `aws`. */
  principal: z.string().min(1).optional(),
});
/** The user who gave a command. */
export type Ruler = z.infer<typeof ruler>;

const stored = z.object({
  kind: z.enum(['accept', 'lift', 'confirm']),
  line: z.string().min(1),
  by: ruler,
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
  found: foundShape.optional(),
  /** Ordering key, `<at>#<event or command id>`. The greatest wins, and duplicates compare equal. */
  said: z.string(),
  /** Id of the run that consumed the override. */
  usedBy: z.string().optional(),
  writeId: z.string(),
});

/** A user's override for one line of a scope, stored as `ACCEPT#`, `LIFT#` or `CONFIRM#`. */
export type Ruling = Readonly<z.infer<typeof stored>>;
export type NewRuling = Omit<Ruling, 'said' | 'usedBy' | 'writeId'>;

const format = 1;

/**
 * Stores an override unless a newer one exists. Unfenced, because users hold no lease. A repeated command has no effect and cannot restore a
 * consumed override (I10).
 * @param start id of the event or command.
 */
export async function rule(writer: Writer, scope: string, start: string, ruling: NewRuling): Promise<void> {
  const said = `${ruling.at}#${start}`;
  const put = { ...ruling, said, format };
  await write(writer, rulingKey(scope, ruling.kind, ruling.line), { put }, any(absent, below('said', said)));
}

/** Advances `at` past the previous override if necessary, so that clock skew cannot reorder them. */
export const after = (before: Pick<Ruling, 'at'> | undefined, at: string): string =>
  before === undefined || before.at < at ? at : new Date(Date.parse(before.at) + 1).toISOString();

/** Uses a strongly consistent read. @throws LockkeeperError RECEIPT_VERSION for a newer format. */
export async function readRuling(table: Table, scope: string, kind: RulingKind, line: string): Promise<Ruling | undefined> {
  return rulingOf(await table.get(rulingKey(scope, kind, line)));
}

const kinds: readonly RulingKind[] = ['accept', 'lift', 'confirm'];

/** Returns the line's unconsumed overrides. */
export async function readRulings(table: Table, scope: string, line: string): Promise<Ruling[]> {
  const found = await Promise.all(kinds.map((kind) => readRuling(table, scope, kind, line)));
  return found.flatMap((ruling) => (ruling && ruling.usedBy === undefined ? [ruling] : []));
}

/** Copies an override to another scope, unless that scope has a newer one or the same one, consumed or not. */
export async function passOn(writer: Writer, ruling: Ruling, scope: string): Promise<void> {
  const put = { ...ruling, format };
  await write(writer, rulingKey(scope, ruling.kind, ruling.line), { put }, any(absent, below('said', ruling.said)));
}

/** Marks an override as consumed by `run`, unless it was already consumed or replaced. */
export async function useUp(writer: Writer, scope: string, run: string, ruling: Ruling): Promise<void> {
  if (ruling.usedBy !== undefined) return;
  const same = all(equal('said', ruling.said), lacks('usedBy'));
  await write(writer, rulingKey(scope, ruling.kind, ruling.line), { set: { usedBy: run } }, same);
}

/** Whether `run` may use the override: it is unconsumed, or this run consumed it. */
export const isUnused = ({ usedBy }: Ruling, run: string): boolean => usedBy === undefined || usedBy === run;

/** Whether the override has not expired. Allows for clock skew by expiring early. */
// mutation-point: override.expiry
export const holds = ({ until }: Ruling, { clock, timing }: { clock: { now(): number }; timing: { skew: number } }): boolean =>
  until === undefined || clock.now() + timing.skew < Date.parse(until);

function rulingOf(item: Item | undefined): Ruling | undefined {
  if (!item) return undefined;
  if (Number(item['format']) > format)
    throw new LockkeeperError({
      code: 'RECEIPT_VERSION',
      message: `Item ${item.sk} has format ${String(item['format'])}; this version reads format ${format}.`,
    });
  return stored.safeParse(item).data;
}
