import type { Table } from '../ports/table.ts';
import { absent, all, any, below, equal } from '../table/condition.ts';
import { dashboardPartition, tickKey, tickPrefix } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { type BoxMarker, boxId } from './box.ts';
import { type MarkWorld, markDashboard } from './mark.ts';
import { isStanding, type Tick, tickOf } from './tick.ts';

const remembered = 90 * 24 * 3600;

export async function readTicks(table: Table, repository: string): Promise<Tick[]> {
  return (await table.query(dashboardPartition(repository), tickPrefix)).map(tickOf);
}

/**
 * Records that a checkbox was checked. Idempotent. Replaces a withdrawn or unattributed request. Two users who check the same checkbox get
 * separate requests, because only one may be authorized.
 * @returns the request id if the request is new.
 */
export async function noteTick(world: MarkWorld, repository: string, marker: BoxMarker, tick: Pick<Tick, 'by' | 'at'>): Promise<string | undefined> {
  const put = (more: Pick<Tick, 'again' | 'late'>) => {
    const since = new Date(world.clock.now()).toISOString();
    const state = tick.by ? 'asked' : 'nameless';
    const item = { format: 1, repository, ...marker, ...tick, ...more, state, status: 'ticked', since, group: repository };
    return (version: string) => ({ put: { ...item, version } });
  };
  const free = tick.by ? any(absent, equal('state', 'nameless'), all(equal('state', 'withdrawn'), below('at', tick.at))) : absent;
  for (;;) {
    const first = await write(world, tickKey(repository, boxId(marker)), put({}), free);
    if (first.won) return boxId(marker);
    const known = first.found && tickOf(first.found);
    if (!known) continue;
    if (!tick.by || known.state === 'withdrawn') return undefined;
    const isTheirs = known.by?.login === tick.by.login;
    if (isTheirs && (known.last ?? known.at) >= tick.at) return undefined;
    if (isTheirs && isStanding(known)) {
      if (await noteLast(world, known, tick.at)) return undefined;
      continue;
    }
    const again = `${tick.by.login} ${tick.at}`;
    const more = isStanding(known) ? { again } : { again, late: true as const };
    const id = boxId({ ...marker, again });
    return (await write(world, tickKey(repository, id), put(more), absent)).won ? id : undefined;
  }
}

/** Leaves `version` unchanged to avoid conflicting with the step that processes the request. */
const noteLast = async (world: MarkWorld, tick: Tick, last: string): Promise<boolean> =>
  (await write(world, tickKey(tick.repository, boxId(tick)), { set: { last } }, equal('version', tick.version))).won;

/** Withdraws a checkbox's requests that have not been processed yet. */
export async function withdrawTick(world: MarkWorld, repository: string, marker: BoxMarker, at: string): Promise<void> {
  const unjudged = all(any(equal('state', 'asked'), equal('state', 'nameless')), below('at', at));
  const ticks = await world.table.query(dashboardPartition(repository), `${tickPrefix}${boxId(marker)}`);
  for (const { pk, sk } of ticks.filter(({ no }) => no === marker.no))
    await write(world, { pk, sk }, (version) => ({ set: { state: 'withdrawn', at, version }, remove: ['status', 'since'] }), unjudged);
}

export type TickChange = Pick<Tick, 'state'> & Partial<Pick<Tick, 'started' | 'say'>>;

/**
 * Updates a request by compare-and-swap, then marks the dashboard dirty. The sweep recovers from a crash between the two.
 * @returns the updated request, or undefined after a conflict.
 */
export async function moveTick(world: MarkWorld, tick: Tick, change: TickChange): Promise<Tick | undefined> {
  const since = new Date(world.clock.now()).toISOString();
  const set = { ...change, status: 'ticked', since };
  const result = await write(world, tickKey(tick.repository, boxId(tick)), (version) => ({ set: { ...set, version } }), equal('version', tick.version));
  if (!result.won) return undefined;
  await markDashboard(world, { id: tick.repository });
  return { ...tick, ...change, status: 'ticked', version: result.writeId };
}

/** Removes finished requests from the sweep and sets their TTL. Call after updating the issue and notifying the requesters. */
export async function closeTicks(world: Pick<MarkWorld, 'table' | 'ids' | 'clock'>, ticks: readonly Tick[]): Promise<void> {
  const ttl = Math.floor(world.clock.now() / 1000) + remembered;
  for (const tick of ticks.filter((one) => !isStanding(one) && one.status !== undefined)) {
    const told = tick.say === undefined ? {} : { told: true };
    await write(world, tickKey(tick.repository, boxId(tick)), { set: { ttl, ...told }, remove: ['status', 'since'] }, equal('version', tick.version));
  }
}
