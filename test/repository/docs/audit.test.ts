import { expect, test } from 'vitest';
import { busEvents } from '../../../events/bus-events.ts';
import { columns } from '../../../functions/cli/audit/columns.ts';
import { holdAndAnnounce, voteAndAnnounce } from '../../../shared/intake/requests/change-holds.ts';
import { loadPolicy } from '../../../shared/store/repositories/load-policy.ts';
import { isoNow } from '../../../shared/time/timestamps.ts';
import { eventsOf } from '../../support/harness/bus-events.ts';
import { type BusEvent, faultsOfEvent } from '../../support/harness/event-schema.ts';
import { gatedReleases } from '../../support/harness/gated-releases.ts';
import { maintainer, repository } from '../../support/harness/harness.ts';
import { textOf } from './fences.ts';

const page = 'docs/reference/events.md';
const types = Object.keys(busEvents);
const samples = JSON.parse(textOf('docs/events.samples.json')) as BusEvent[];

test('the reference names every event and column', () => {
  expect([...types, ...Object.keys(columns)].filter((name) => !textOf(page).includes(`\`${name}\``))).toEqual([]);
});

test('each event has a sample that fits the schema, with the fields of a real one', async () => {
  const harness = await gatedReleases();
  const ports = harness.world();
  const place = { repository, policy: await loadPolicy(ports, repository), environment: 'production' };
  await holdAndAnnounce(ports, place, { person: maintainer, start: 'hold', reason: 'Checkout fails in staging' });
  await voteAndAnnounce(ports, place, { person: maintainer, at: isoNow(harness.clock), covers: () => true });
  const real = eventsOf(harness);
  expect(samples.map((sample) => sample['detail-type'])).toEqual(types);
  expect(samples.flatMap(faultsOfEvent)).toEqual([]);
  const shapeOf = (event: BusEvent): string => `${event['detail-type']}: ${Object.keys(event.detail).sort()}`;
  expect(real.map(shapeOf)).toEqual(expect.arrayContaining(samples.map(shapeOf)));
});

test('the schema refuses an event with the detail of another', () => {
  expect(faultsOfEvent({ ...(samples[0] as BusEvent), 'detail-type': 'approval.approved' })).not.toEqual([]);
});
