import { expect, it } from 'vitest';
import { absent } from '../../../shared/ports/table.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { freeze, unfreeze } from '../../../shared/store/freezes/freeze.ts';
import { recordAdoption, wasAdopted } from '../../../shared/store/lease/adoption-record.ts';
import { findGateTrail } from '../audit/gate-trail.ts';
import type { Context } from '../model/context.ts';
import type { Part } from './copy-end.ts';
import { emptyPlace, move } from './places.fixture.ts';

const context = {
  environment: {},
  redactor: createRedactor(),
  reporter: { note: () => undefined, progress: { show: () => undefined, clear: () => undefined } },
  signal: new AbortController().signal,
  log: () => undefined,
} as unknown as Context;

const origin = (second: number): Parameters<typeof unfreeze>[3] => ({
  by: { name: 'kim', through: 'machine' },
  start: String(second),
  at: `2026-01-01T00:00:0${second}.000Z`,
});

async function eventsIn({ store }: Part, repository: string): Promise<string[]> {
  const query = { repository, period: { since: 0, until: Infinity }, environment: undefined, hasEvent: () => true };
  const { entries } = await findGateTrail(store, query, []);
  return entries.map(({ environment, event }) => `${environment} ${event?.kind} ${event?.reason ?? ''}`.trim());
}

it('copies the records of freezes to their sides and back, but none that the preview role forged [SEC-655]', async () => {
  const [source, sides, last] = [emptyPlace('6', context), emptyPlace('7', context, 2), emptyPlace('8', context)];
  const [{ store }] = source.parts;
  await store.objects.put('receipts/6/main/preview/main/ended/run-1.json', '{}', { ifAbsent: true });
  await freeze(store, '6', 'production', origin(1), '1h', 'year end');
  await unfreeze(store, '6', 'production', origin(2));
  await freeze(store, '6', 'preview', origin(3), '1h', 'load test');
  await move(source, sides, context);
  const copied = [['production freeze year end', 'production unfreeze'], ['preview freeze load test']];
  expect(await Promise.all(sides.parts.map((part) => eventsIn(part, '7')))).toEqual(copied);

  await freeze((sides.parts[1] as Part).store, '7', 'production', origin(4), '1h', 'forged');
  await move(sides, last, context);
  expect(await eventsIn(last.parts[0], '8')).toEqual(copied.flat());
});

it('copies each side’s records of adoptions, and no other key that is listed with them [SEC-870]', async () => {
  const [source, sides, last] = [emptyPlace('6', context), emptyPlace('6', context, 2), emptyPlace('8', context)];
  const branch = { adapter: 'neon', account: { project: 'shop' }, key: 'branch:pr-7' };
  await source.parts[0].store.objects.put('receipts/6/main/preview/main/ended/run-1.json', '{}', { ifAbsent: true });
  await recordAdoption(source.parts[0].store, branch, 'first');
  await move(source, { ...sides, name: 'sides' }, context);
  const preview = (sides.parts[1] as Part).store;
  const forged = { pk: 'ENV#8#production', sk: 'FREEZE' };
  await recordAdoption(preview, branch, 'second');
  await preview.table.write(forged, { put: { repo: '#adopted', order: 'a' } }, absent);
  await move(sides, last, context);
  const { table } = last.parts[0].store;
  const found = await Promise.all(['first', 'second', 'third'].map((id) => wasAdopted(table, branch, id)));
  expect([found, await table.get(forged)]).toEqual([[true, true, false], undefined]);
});
