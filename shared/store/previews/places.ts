/**
 * An environment's limit on previews (P13). One item lists the pull requests that took a place and those that wait.
 * Nothing ever gives a place back: an entry counts only while it can be confirmed, so a crash cannot leak one.
 */

import { together } from '../../async/together.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { modeOf } from '../../model/run/mode.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { absent, equal, type Key, type Table } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { assertReadableItem } from '../../table/damaged.ts';
import { freezeKey, type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { inBatches, type Writer, write } from '../../table/write.ts';
import { listHeads } from '../ledger/head.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import { readIntactRun } from '../runs/run-store.ts';
import { listPreviews, type StoredPreview } from './preview-record.ts';

/** A pull request, and the runs that may be acting on its entry without having recorded anything yet. */
interface Entry {
  readonly scope: string;
  readonly runs: readonly string[];
}

export interface Places {
  readonly taken: readonly Entry[];
  /** In order of arrival. */
  readonly queue: readonly Entry[];
  /** The limit that the last run saw. */
  readonly max?: number;
  readonly version?: string;
}

/** The confirmed entries, with the previews that were created while there was no limit. */
export interface Occupancy extends Pick<Places, 'taken' | 'queue'> {
  /** The stored state of the environment's previews. */
  readonly records: readonly StoredPreview[];
}

const keyOf = (repository: string, environment: string): Key => ({
  pk: freezeKey(repository, environment).pk,
  sk: 'PREVIEWS',
});

export async function readPlaces(table: Table, repository: string, environment: string): Promise<Places> {
  const item = await table.get(keyOf(repository, environment));
  if (!item) return { taken: [], queue: [] };
  assertReadableItem(item, `Item ${item.pk} ${item.sk}`, 1, ({ taken, queue }) => [taken, queue].every(Array.isArray));
  return item as unknown as Places;
}

/**
 * Takes a place for the run's pull request, or puts it in the queue and returns false. Safe to repeat.
 * @param hasResources the scope has a preview already, which stays whatever the limit is.
 */
export async function takePlace(
  writer: Writer & Pick<Ports, 'mode'>,
  run: Run,
  max: number,
  hasResources: boolean,
): Promise<boolean> {
  const { table } = writer;
  const { repository, environment, scope } = run;
  for (;;) {
    const places = await readPlaces(table, repository.id, environment);
    const found = hasResources ? places : await readOccupancy(table, repository.id, environment, places);
    // Only an installation starts those that wait. Elsewhere they would block a free place for good.
    const now = modeOf(writer).hasTimers ? found : { ...found, queue: [] };
    const isAdmitted = hasResources || hasPlace(now, scope, max);
    const [taken, queue] = isAdmitted
      ? [await withRun(table, now.taken, run), now.queue]
      : [now.taken, await withRun(table, now.queue, run)];
    // mutation-point: preview.places-condition
    const unchanged = places.version === undefined ? absent : equal('version', places.version);
    const change = (version: string) => ({ put: { format: 1, taken, queue, max, version } });
    if ((await write(writer, keyOf(repository.id, environment), change, unchanged)).won) return isAdmitted;
  }
}

/** The pull requests that wait, first in line first. One stays in the queue until all its plans have started. */
export const waitingScopes = ({ taken, queue }: Pick<Places, 'taken' | 'queue'>): string[] =>
  queue.map(({ scope }) => scope).filter((scope) => !taken.some((entry) => entry.scope === scope));

/** Whether the pull request has a place, or one is free for it after those that came earlier. */
export function hasPlace(now: Pick<Places, 'taken' | 'queue'>, scope: string, max: number): boolean {
  if (now.taken.some((entry) => entry.scope === scope)) return true;
  const waiting = waitingScopes(now);
  const ahead = waiting.includes(scope) ? waiting.indexOf(scope) : waiting.length;
  return now.taken.length + ahead < max;
}

async function withRun(table: Table, entries: readonly Entry[], { id, scope }: Run): Promise<Entry[]> {
  const known = entries.find((entry) => entry.scope === scope);
  const own = { scope, runs: [...new Set([...(await openRuns(table, known?.runs ?? [])), id])] };
  return known ? entries.map((entry) => (entry === known ? own : entry)) : [...entries, own];
}

/**
 * A run writes its entry, then its record, then the ledger, and then ends. Runs are therefore read before records and
 * ledgers: whatever an ended run did is visible.
 */
export async function readOccupancy(
  table: Table,
  repository: string,
  environment: string,
  places: Places,
): Promise<Occupancy> {
  const confirm = (entries: readonly Entry[]): Promise<Entry[]> =>
    inBatches(entries, async ({ scope, runs }) => ({ scope, runs: await openRuns(table, runs) }));
  const [listed, queue] = await together([confirm(places.taken), confirm(places.queue)]);
  const [all, heads] = await together([listPreviews(table, repository), listHeads(table, repository)]);
  const records = all.filter(({ target }) => target.environment === environment);
  // mutation-point: preview.count-existing
  const addresses = heads
    .map((head) => head['address'] as ScopeAddress)
    .filter((address) => address.environment === environment && address.scope.startsWith('pr-'));
  const active = records.filter(({ preview }) => preview.state === 'active');
  const scopes = new Set([...listed, ...addresses, ...active.map(({ target }) => target)].map(({ scope }) => scope));
  const taken = await inBatches([...scopes], async (scope): Promise<Entry[]> => {
    const runs = listed.find((entry) => entry.scope === scope)?.runs ?? [];
    const own = active.filter(({ target }) => target.scope === scope);
    const isHeld =
      runs.length > 0 ||
      (await isInUse(
        table,
        own,
        addresses.filter((one) => one.scope === scope),
      ));
    return isHeld ? [{ scope, runs }] : [];
  });
  const isQueued = ({ scope, runs }: Entry): boolean =>
    runs.length > 0 || records.some(({ target, preview }) => target.scope === scope && preview.state === 'queued');
  return { taken: taken.flat(), queue: queue.filter(isQueued), records };
}

async function isInUse(
  table: Table,
  records: readonly StoredPreview[],
  addresses: readonly ScopeAddress[],
): Promise<boolean> {
  if (
    (
      await openRuns(
        table,
        records.flatMap(({ run }) => run ?? []),
      )
    ).length > 0
  )
    return true;
  for (const scope of new Set([...records.map(({ target }) => runScope(target)), ...addresses.map(scopeKey)]))
    if ((await readLedger(table, scope)).some(({ entries }) => entries.length > 0)) return true;
  return false;
}

async function openRuns(table: Table, ids: readonly string[]): Promise<string[]> {
  const runs = await inBatches(ids, (id) => readIntactRun(table, id));
  return runs.flatMap((run) => (run && !hasEnded(run) ? [run.id] : []));
}
