import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { ReportedDecision } from '../../../shared/model/run/report.ts';
import { channelOf } from '../../../shared/model/run/status/decision-channel.ts';
import type { GateEvent } from '../../../shared/store/receipts/gate-event.ts';
import { isoTime } from '../../../shared/time/timestamps.ts';
import { type GateEntry, unreadableEvent } from './gate-trail.ts';
import type { AuditRecord } from './record.ts';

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
