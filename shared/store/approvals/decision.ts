import { type Decision, decision, decisionCodec, type Person, verdicts } from '../../model/approval/decision.ts';
import { absent, all, any, below, equal, has, lacks, present, type Table } from '../../ports/table.ts';
import { rejectNewerFormat, unchangedSince } from '../../table/damaged.ts';
import { decisionKey, decisionPrefix, planPartition } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import type { ApprovalRequest } from './approval-request.ts';

/**
 * Format 2 added the `github`, `slack` and dashboard channels; format 3 added withdrawal, and format 4 the console. Older code must stop
 * at these, or it would drop a rejection or count a withdrawn approval.
 */
const format = 4;
const withdrawnFormat = 3;
const formatOf = ({ through }: Person): number =>
  through === 'machine' || through === 'aws' ? 1 : through === 'console' ? 4 : 2;

const consumed = decisionCodec.attribute('consumed');

type RequestKey = Pick<ApprovalRequest, 'digest' | 'run' | 'q'>;

/** Identifies a user across channels. Everyone except a local or CI user is keyed by GitHub login. */
export const accountOf = ({ name, through, ci }: Person): string =>
  through === 'machine' ? (ci ? `ci:${name.toLowerCase()}` : `machine:${name}`) : `github:${name.toLowerCase()}`;

// mutation-point: decision.query
const itemsOf = (table: Table, request: RequestKey) =>
  table.query(planPartition(request.digest), decisionPrefix(request.run, request.q));

export const decisionKeyOf = (request: RequestKey, by: Person) =>
  decisionKey(request.digest, request.run, request.q, accountOf(by));

/**
 * Stores a decision. Call this before waking the run, so that an early click or a crash loses nothing.
 * Each user has one decision per request. Until it is consumed (P7), an approval can become a rejection or be repeated through another
 * channel, since the first channel may no longer count. An ignored decision can be replaced too: otherwise anyone with write access could
 * block a user by rejecting in their name. A late or duplicate event cannot restore a withdrawn decision.
 * @returns the user's stored decision, which may be a withdrawn one.
 */
export async function recordDecision(writer: Writer, request: RequestKey, incoming: Decision): Promise<Decision> {
  const key = decisionKeyOf(request, incoming.person);
  const first = await write(
    writer,
    key,
    { put: { ...decisionCodec.encode(incoming), format: formatOf(incoming.person) } },
    absent,
  );
  if (first.won) return incoming;
  if (first.found && !decision.safeParse(first.found).success) {
    rejectNewerFormat('A decision', first.found['format'], format);
    // A damaged decision counts for nothing, so it must not keep its user from deciding again.
    await write(writer, key, { delete: true }, unchangedSince(first.found));
    return recordDecision(writer, request, incoming);
  }
  const found = decisionCodec.decode(first.found);
  if (found.withdrawn !== undefined) {
    if (isStaleDelivery(incoming, found)) return found;
    const rewritten = await write(
      writer,
      key,
      { put: { ...decisionCodec.encode(incoming), format: formatOf(incoming.person) } },
      all(present, equal('withdrawn', found.withdrawn)),
    );
    return rewritten.won ? incoming : recordDecision(writer, request, incoming);
  }
  // Repeating a carried decision would date it after the merge, so only one that does not count is replaced.
  // A CI job that is run again asks for a new evaluation.
  const isRepeated =
    found.from || found.person.ci ? found.ignored === undefined : isSameChannel(incoming.person, found.person);
  if (incoming.verdict === found.verdict && isRepeated) return found;
  const set = {
    verdict: incoming.verdict,
    at: incoming.at,
    person: incoming.person,
    format: formatOf(incoming.person),
    ...(incoming.eventId !== undefined && { eventId: incoming.eventId }),
    ...(incoming.reason !== undefined && { reason: incoming.reason }),
  };
  const replaceable = all(
    present,
    any(equal('verdict', 'approve'), has('ignored')),
    lacks(consumed),
    lacks('withdrawn'),
  );
  const changed = await write(
    writer,
    key,
    {
      set: decisionCodec.encode(set),
      remove: ['ignored', 'from', ...(incoming.reason === undefined ? ['reason'] : [])],
    },
    replaceable,
  );
  return changed.won ? incoming : decisionCodec.decode(changed.found);
}

/** Compares channel and principal, so that a decision from an unmapped principal cannot block the real user's. */
export const isSameChannel = (one: Person, other: Person): boolean =>
  one.through === other.through && one.principal === other.principal && one.via === other.via;

/** Whether the incoming decision repeats the withdrawn one or predates the withdrawal. */
const isStaleDelivery = ({ eventId, at }: Decision, found: Decision): boolean =>
  eventId !== undefined && found.withdrawn !== undefined && (eventId === found.eventId || at < found.withdrawn);

/**
 * Reads a request's decisions with a consistent read, skipping malformed and withdrawn items.
 * @throws LockkeeperError RECEIPT_VERSION for a newer format, which could be a rejection.
 */
export async function readDecisions(table: Table, request: RequestKey): Promise<Decision[]> {
  return (await readDecisionHistory(table, request)).filter(({ withdrawn }) => withdrawn === undefined);
}

/** Like {@link readDecisions}, with the withdrawn ones. */
export async function readDecisionHistory(table: Table, request: RequestKey): Promise<Decision[]> {
  const items = await itemsOf(table, request);
  for (const item of items) rejectNewerFormat('A decision', item['format'], format);
  return items.flatMap((item) => decision.safeParse(item).data ?? []).map(decisionCodec.decode);
}

/** Limits a delayed withdrawal to decisions made before these times (ISO 8601). */
export type WithdrawalCutoff = Readonly<Record<Decision['verdict'], string>>;

/**
 * Withdraws a user's decision and leaves the request open. Idempotent. This races with `consumeDecisions`: the first write wins and the other
 * fails.
 * @returns `none` if the user has no decision, `later` if it is newer than the cutoff, `consumed` if a run has used it.
 */
export async function withdrawDecision(
  writer: Writer,
  request: RequestKey,
  by: Person,
  at: string,
  given?: WithdrawalCutoff,
): Promise<'withdrawn' | 'consumed' | 'none' | 'later'> {
  // mutation-point: decision.withdraw-condition
  const free = all(present, lacks(consumed), lacks('withdrawn'));
  const meant = given
    ? all(free, any(...verdicts.map((verdict) => all(equal('verdict', verdict), below('at', given[verdict])))))
    : free;
  const taken = await write(
    writer,
    decisionKeyOf(request, by),
    { set: { withdrawn: at, format: withdrawnFormat } },
    meant,
  );
  if (taken.won || taken.found?.['withdrawn'] !== undefined) return 'withdrawn';
  if (taken.found === undefined) return 'none';
  return taken.found[consumed] === undefined ? 'later' : 'consumed';
}

/**
 * Locks the evaluated decisions against withdrawal by storing the step's attempt number. Idempotent.
 * @returns false if one was withdrawn or changed meanwhile, so all must be evaluated again.
 */
export async function consumeDecisions(
  writer: Writer,
  request: RequestKey,
  evaluated: readonly Decision[],
  attempt: number,
): Promise<boolean> {
  for (const one of evaluated) {
    // mutation-point: decision.consume-condition
    const unchanged = all(present, equal('verdict', one.verdict), lacks('withdrawn'));
    if (!(await write(writer, decisionKeyOf(request, one.person), { set: { [consumed]: attempt } }, unchanged)).won)
      return false;
  }
  return true;
}

/** Makes decisions withdrawable again when the request is still open. Only releases those consumed before `attempt`. */
export async function releaseDecisions(writer: Writer, request: RequestKey, attempt: number): Promise<void> {
  const items = await itemsOf(writer.table, request);
  for (const { pk, sk, [consumed]: by } of items) {
    if (by !== undefined)
      await write(writer, { pk, sk }, { set: {}, remove: [consumed] }, all(present, below(consumed, attempt)));
  }
}

/** Records why a decision does not count, unless the decision has since changed. Returns whether a new reason was stored. */
export async function markDecisionIgnored(
  writer: Writer,
  request: RequestKey,
  incoming: Decision,
  why: string,
): Promise<boolean> {
  if (incoming.ignored === why) return false;
  return (
    await write(
      writer,
      decisionKeyOf(request, incoming.person),
      { set: { ignored: why } },
      all(present, equal('verdict', incoming.verdict), equal('at', incoming.at)),
    )
  ).won;
}
