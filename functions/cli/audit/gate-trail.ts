/** Finds the freezes and holds of a period. */

import { hasCode } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { ReportedDecision } from '../../../shared/model/run/report.ts';
import { channelOf } from '../../../shared/model/run/status/decision-channel.ts';
import type { Objects, ObjectVersion } from '../../../shared/ports/objects.ts';
import { freezeEventOf } from '../../../shared/store/freezes/freeze.ts';
import { holdEvents, listHolds } from '../../../shared/store/holds/holds.ts';
import {
  environmentOfGateEvent,
  type GateEvent,
  gateEventKey,
  listGateEvents,
  parseGateEvent,
} from '../../../shared/store/receipts/gate-event.ts';
import { freezeKey } from '../../../shared/table/keys.ts';
import { inBatches } from '../../../shared/table/write.ts';
import { isoTime } from '../../../shared/time/timestamps.ts';
import type { Store } from '../../queries/reader.ts';
import { isWithin, type Period } from './period.ts';
import type { AuditRecord } from './record.ts';
import { bodiesOf, clockMarginMs } from './trail.ts';

export interface GateEntry {
  /** Epoch ms. */
  readonly time: number;
  readonly key: string;
  readonly environment: string;
  /** Absent if the object cannot be read. */
  readonly event?: GateEvent;
}

export interface GateQuery {
  readonly repository: string;
  readonly period: Period;
  readonly environment: string | undefined;
  readonly hasEvent: (event: GateEvent) => boolean;
}

interface GateTrail {
  /** Oldest first. */
  readonly entries: readonly GateEntry[];
  readonly faults: readonly string[];
  readonly environments: ReadonlySet<string>;
}

/** A hold's last vote and its lifting have the same time. */
const kindOrder: readonly (GateEvent['kind'] | undefined)[] = ['freeze', 'unfreeze', 'hold', 'vote', 'lift'];

/** @param known environments that may have an event which only the table holds yet. */
export async function findGateTrail(
  store: Pick<Store, 'table' | 'objects'>,
  query: GateQuery,
  known: readonly string[],
): Promise<GateTrail> {
  const isWanted = (environment: string): boolean => environment === (query.environment ?? environment);
  const byKey = await listGateEvents(store.objects, query.repository);
  const recorded = [...byKey.keys()].map(environmentOfGateEvent);
  const latest = await lastEvents(store, query.repository, [...new Set([...known, ...recorded])].filter(isWanted));
  const wanted = [...byKey].flatMap(([key, versions]) => (isWanted(environmentOfGateEvent(key)) ? [versions] : []));
  const { entries, faults } = await readEvents(store.objects, wanted, query.period);
  return {
    entries: [...entries, ...latest.filter(({ key }) => !byKey.has(key))]
      .filter(({ time, event }) => isWithin(query.period, time) && (!event || query.hasEvent(event)))
      .sort((a, b) => a.time - b.time || kindOrder.indexOf(a.event?.kind) - kindOrder.indexOf(b.event?.kind)),
    faults,
    environments: new Set([...recorded, ...latest.map(({ environment }) => environment)]),
  };
}

const entryOf = (key: string, event: GateEvent): GateEntry => ({
  time: Date.parse(event.at),
  key,
  environment: event.environment,
  event,
});

/** What the items say of their last change, which a crash or an older version may have left unrecorded. */
async function lastEvents(
  { table }: Pick<Store, 'table'>,
  repository: string,
  environments: readonly string[],
): Promise<GateEntry[]> {
  const events = await inBatches(environments, async (environment) => {
    const freeze = freezeEventOf(await table.get(freezeKey(repository, environment)));
    // What a newer version has recorded is reported as unreadable.
    const holds = await listHolds(table, repository, environment).catch((error: unknown) => {
      if (hasCode(error, 'RECEIPT_VERSION')) return [];
      throw error;
    });
    return [...(freeze ? [freeze] : []), ...holds.flatMap(holdEvents)];
  });
  return events.flat().map((one) => entryOf(gateEventKey(repository, one), one));
}

/** @param stored each object's versions, newest first. They are written once, so only the first version counts. */
async function readEvents(
  objects: Objects,
  stored: readonly (readonly ObjectVersion[])[],
  { since }: Period,
): Promise<Pick<GateTrail, 'entries' | 'faults'>> {
  const recent = stored
    .filter((versions) => versions.some(({ at }) => at >= since - clockMarginMs))
    .map((versions) => ({ ...(versions.at(-1) as ObjectVersion), isRewritten: versions.length > 1 }));
  const entries: GateEntry[] = [];
  const faults: string[] = [];
  for await (const [{ key, version, at, isRewritten }, body] of bodiesOf(objects, recent)) {
    const event = parseGateEvent(body ?? '');
    entries.push(event ? entryOf(key, event) : { time: at, key, environment: environmentOfGateEvent(key) });
    if (!event && at >= since) faults.push(`${key}, version ${version}: ${unreadableEvent.message}`);
    if (isRewritten) faults.push(`${key} was overwritten. The export has its first version.`);
  }
  return { entries, faults };
}

const unreadableEvent = {
  code: 'RECEIPT_CORRUPT',
  message: 'The record of a freeze or hold is damaged, or a newer version wrote it.',
} as const;

const exportedKinds: Readonly<Record<GateEvent['kind'], string>> = {
  freeze: 'freeze',
  unfreeze: 'unfreeze',
  hold: 'hold',
  vote: 'hold_vote',
  lift: 'hold_lift',
};

/** Stands for every plan, or every scope. */
const every = '*';

/**
 * The status is never `complete`, so a program that counts releases by it skips these records. They have a run's lists
 * too, because such a program may rely on those.
 */
export function gateRecord({ time, key, environment, event }: GateEntry, repository: string): AuditRecord {
  const place = { time: isoTime(time), repository, plan: every, environment, scope: every };
  const stored = { receipt: key, chain: 'none' } as const;
  if (!event) return { ...place, status: 'unreadable', error: unreadableEvent, ...stored };
  const { by, reason } = event;
  const through = by && channelOf(by as Pick<ReportedDecision, 'through'>);
  return {
    ...place,
    status: 'recorded',
    kind: exportedKinds[event.kind],
    ...definedFields({ triggeredBy: by?.name, through, principal: by?.principal, reason }),
    ...detailsOf(event),
    ...{ decisions: [], allowedBy: [], denials: [], hotfixes: [], changes: [] },
    ...stored,
  };
}

function detailsOf(event: GateEvent): Partial<AuditRecord> {
  if (event.kind === 'freeze') return { until: event.until };
  if (event.kind === 'unfreeze') return {};
  const { plan, scope, commit, run, hold: id, cause, summary } = event;
  const people =
    event.kind === 'hold' ? { authors: event.authors } : event.kind === 'lift' && { liftedBy: event.approvers };
  return { plan, scope, ...definedFields({ commit, run }), hold: { id, cause, summary, ...people } };
}
