import { definedFields } from '../../json/defined-fields.ts';
import type { Person } from '../../model/approval/decision.ts';
import { causeText, type Hold } from '../../model/approval/hold.ts';
import { channelOf } from '../../model/run/status/decision-channel.ts';
import type { GateEvent } from '../receipts/gate-event.ts';

const actorOf = (person: Person): GateEvent['by'] => ({
  name: person.name,
  ...definedFields({ through: channelOf(definedFields(person)), principal: person.principal }),
});

/** What a hold tells of its history, oldest first: that it was set, its current votes, and that it was lifted. */
export function holdEvents(one: Hold): GateEvent[] {
  const { id, plan, environment, scope, cause, commit, authors, votes, lifted } = one;
  // A rejected removal or repair only refuses values. Its run is in the trail already.
  if (one.state === 'ended' && !lifted && votes.length === 0 && commit === undefined) return [];
  const common = { environment, plan, hold: id, scope, cause: cause.is, summary: causeText(one), commit };
  const by = 'by' in cause ? cause.by : undefined;
  const set: GateEvent = {
    ...common,
    kind: 'hold',
    id: `${plan}#${id}`,
    at: one.at,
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
  return [...(Date.parse(one.at) > 0 ? [set] : []), ...voted, ...ended];
}
