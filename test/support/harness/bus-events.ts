import { expect } from 'vitest';
import { busEvents } from '../../../events/bus-events.ts';
import { type BusEvent, faultsOfEvent } from './event-schema.ts';
import type { Harness } from './harness.ts';

/** The approval, promotion and denial events so far, duplicates included, each checked against the published schema. */
export function eventsOf({ logged }: Pick<Harness, 'logged'>): BusEvent[] {
  const events = logged
    .filter(({ level, message }) => level === 'bus' && Object.hasOwn(busEvents, message))
    .map(({ message, fields }) => ({
      source: 'lockkeeper',
      'detail-type': message,
      detail: JSON.parse(JSON.stringify(fields)),
    }));
  expect(events.flatMap(faultsOfEvent)).toEqual([]);
  return events;
}

/** The types of the distinct events, as a subscriber that deduplicates sees them. */
export const eventTypesOf = (harness: Pick<Harness, 'logged'>): string[] => [
  ...new Map(eventsOf(harness).map((event) => [event.detail['id'], event['detail-type']])).values(),
];
