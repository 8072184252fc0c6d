/** Each hold is a `HOLD` item in its environment's partition. It is not fenced, and changes by compare-and-swap. */

import { definedFields } from '../../json/defined-fields.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Person } from '../../model/approval/decision.ts';
import { causeText, type Hold, hold, isActive } from '../../model/approval/hold.ts';
import { channelOf } from '../../model/run/status/decision-channel.ts';
import { mainScope } from '../../plan/scope.ts';
import { absent, type Condition, equal, type Item, type Table } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { rejectNewerFormat, unchangedSince } from '../../table/damaged.ts';
import { freezeKey, holdKey, holdKeys, holdPrefix } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { isoTime } from '../../time/timestamps.ts';
import { type GateEvent, gateEventKey, recordGateEvent } from '../receipts/gate-event.ts';
import { runTtl } from '../runs/run-log.ts';

const format = 1;

export type HoldPorts = Pick<Ports, 'table' | 'ids' | 'clock' | 'objects'>;

/** One plan in one environment. */
export interface HoldAddress {
  /** The repository's id. */
  readonly repository: string;
  readonly plan: string;
  readonly environment: string;
}

/** @param start what caused the hold: a run's id, or a command's. */
export const holdIdOf = (start: string): string => sha256(`hold:${start}`).slice(0, 16);

/**
 * Reads with strong consistency, oldest first, in every state.
 * @throws LockkeeperError RECEIPT_VERSION for a newer format.
 */
export async function readHolds(table: Pick<Table, 'query'>, at: HoldAddress): Promise<Hold[]> {
  const { pk, prefix } = holdKeys(at);
  const holds = (await table.query(pk, prefix)).map((item) => holdOf(item, at, item.sk.slice(prefix.length)));
  return holds.sort((one, other) => one.at.localeCompare(other.at));
}

/** Like {@link readHolds}, for every plan of the environment, listed in the policy or not. */
export async function listHolds(table: Pick<Table, 'query'>, repository: string, environment: string): Promise<Hold[]> {
  const holds = (await table.query(freezeKey(repository, environment).pk, holdPrefix)).map((item) => {
    const [, plan = '', id = ''] = item.sk.split('#');
    return holdOf(item, { repository, plan: decodeURIComponent(plan), environment }, id);
  });
  return holds.sort((one, other) => one.at.localeCompare(other.at));
}

/** The holds on releases of the default branch. */
export const readActiveHolds = async (table: Pick<Table, 'query'>, at: HoldAddress): Promise<Hold[]> =>
  (await readHolds(table, at)).filter((one) => isActive(one) && one.scope === mainScope);

/** A damaged hold stays in force, and can be lifted like any other. */
function holdOf(item: Item, { plan, environment }: HoldAddress, id: string): Hold {
  rejectNewerFormat('A hold', item['format'], format);
  const stored = hold.safeParse(item).data;
  if (stored) return stored;
  const cause = {
    is: 'person',
    by: { name: 'somebody', through: 'machine' },
    reason: 'its record is damaged',
  } as const;
  const at = isoTime(0);
  return { id, plan, environment, scope: mainScope, state: 'active', cause, at, authors: [], refused: [], votes: [] };
}

/** Returns the stored hold. One that exists stays as it is, even if it has been lifted since. */
export async function setHold(ports: HoldPorts, repository: string, created: Hold): Promise<Hold> {
  if (await storeHold(ports, repository, created, absent)) return created;
  // The attempt that stored it may have crashed before recording it.
  return (await updateHold(ports, { ...created, repository }, created.id, () => undefined)) ?? created;
}

/**
 * Changes a hold, and repeats `change` on the newer one if another writer came first. Returns the result.
 * @param change returns the fields to replace, or undefined to leave the hold alone.
 */
export async function updateHold(
  ports: HoldPorts,
  at: HoldAddress,
  id: string,
  change: (before: Hold) => Partial<Hold> | undefined | Promise<Partial<Hold> | undefined>,
): Promise<Hold | undefined> {
  for (;;) {
    const item = await ports.table.get(holdKey(at, id));
    const before = item && holdOf(item, at, id);
    if (before) await recordHold(ports, at.repository, before);
    const changed = before && (await change(before));
    if (!before || !changed) return before;
    const after = { ...before, ...changed };
    if (await storeHold(ports, at.repository, after, unchangedSince(item), before)) return after;
  }
}

/**
 * Writes a hold and records what is new in it. Returns false if `when` did not hold.
 *
 * One that binds nothing stays for as long as a run, so that a late duplicate cannot set it again. It gets that expiry
 * only once it is recorded, since until then the audit trail has nothing else.
 */
async function storeHold(
  ports: HoldPorts,
  repository: string,
  one: Hold,
  when: Condition,
  before?: Hold,
): Promise<boolean> {
  const key = holdKey({ ...one, repository }, one.id);
  const result = await write(ports, key, { put: { format, ...one } }, when);
  if (!result.won) return false;
  await recordHold(ports, repository, one, before);
  if (one.scope !== mainScope || (one.state === 'ended' && one.refused.length === 0))
    await write(ports, key, { set: { ttl: runTtl(ports.clock.now()) } }, equal('writeId', result.writeId));
  return true;
}

/** Safe to repeat. @param recorded an earlier form of the hold, whose events need no second write. */
async function recordHold(ports: HoldPorts, repository: string, one: Hold, recorded?: Hold): Promise<void> {
  const known = new Set((recorded ? holdEvents(recorded) : []).map((event) => gateEventKey(repository, event)));
  for (const event of holdEvents(one))
    if (!known.has(gateEventKey(repository, event))) await recordGateEvent(ports, repository, event);
}

const actorOf = (person: Person): GateEvent['by'] => ({
  name: person.name,
  ...definedFields({ through: channelOf(definedFields(person)), principal: person.principal }),
});

/** What a hold tells of its history, oldest first: that it was set, its current votes, and that it was lifted. */
export function holdEvents(hold: Hold): GateEvent[] {
  const { id, plan, environment, scope, cause, commit, authors, votes, lifted } = hold;
  // A rejected removal or repair only refuses values. Its run is in the trail already.
  if (hold.state === 'ended' && !lifted && votes.length === 0 && commit === undefined) return [];
  const common = { environment, plan, hold: id, scope, cause: cause.is, summary: causeText(hold), commit };
  const by = 'by' in cause ? cause.by : undefined;
  const set: GateEvent = {
    ...common,
    kind: 'hold',
    id: `${plan}#${id}`,
    at: hold.at,
    by: typeof by === 'string' ? { name: by } : by && actorOf(by),
    reason: 'reason' in cause ? cause.reason : undefined,
    run: 'run' in cause ? cause.run : undefined,
    authors,
  };
  const voted = votes.map(
    ({ person, at }): GateEvent => ({
      ...common,
      kind: 'vote',
      id: `${set.id}#${person.name}#${at}`,
      at,
      by: actorOf(person),
    }),
  );
  const ended: GateEvent[] = lifted
    ? [{ ...common, kind: 'lift', id: set.id, at: lifted.at, run: lifted.run, approvers: lifted.by }]
    : [];
  // The stand-in for a damaged hold has no time.
  return [...(Date.parse(hold.at) > 0 ? [set] : []), ...voted, ...ended];
}
