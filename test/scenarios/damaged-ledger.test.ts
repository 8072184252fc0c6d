/** Every field of every kind of ledger entry is checked where it is decoded. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ledgerLineOf } from '../../shared/model/ledger/codec.ts';
import type { Item } from '../../shared/ports/table.ts';
import { applyChange } from '../../shared/table/apply-change.ts';
import { unlessDamaged } from '../../shared/table/damaged.ts';
import { ledgerPrefix } from '../../shared/table/keys.ts';
import { damagesOf } from '../support/faults/damage.ts';
import { type ClockedCloud, openCloud } from '../support/harness/cloud.ts';
import { createFixture } from './fixture.ts';
import { playStep } from './play.ts';
import { scenarioIn } from './run-files.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud('direct');
});
afterAll(() => cloud.stop());

/** Each state of each ledger item that the scenario goes through. */
async function ledgerItemsOf(file: string): Promise<Item[]> {
  const fixture = createFixture(cloud, scenarioIn(file));
  for (const step of fixture.scenario.steps) await playStep(fixture, step);
  const latest = new Map<string, Item | undefined>();
  return fixture.house.memory.writes.flatMap(({ key, change, applied }) => {
    if (!applied || !key.sk.startsWith(ledgerPrefix)) return [];
    const item = applyChange(key, latest.get(key.pk + key.sk), change);
    latest.set(key.pk + key.sk, item);
    return item ?? [];
  });
}

/** `writeId` is only compared with the id of a write whose answer was lost. */
const isHarmless = (path: string, wrong: unknown): boolean =>
  path === 'writeId' ||
  (path === 'format' && wrong === null) ||
  (path.endsWith('.redeployAfter') && wrong === null) ||
  // Any scalar is a valid value of these.
  ((wrong === 7 || wrong === 'seven') && /\.(match\.[^.]+|action\.outputs\.\w+|params\.\w+|recall\.name)$/.test(path));

const files = [
  'action/undo-continued.yaml',
  'clusters/adopt-and-reconcile.yaml',
  'commands/destroy.yaml',
  'commands/recreated-database.yaml',
  'http/list-item.yaml',
  'manual/destroy-waits.yaml',
  'restore/http.yaml',
  'stacks/half-done.yaml',
];

test.each(files)('a wrong type in any field of a ledger item of %s is named, or harmless', async (file) => {
  const items = await ledgerItemsOf(file);
  expect(items.length).toBeGreaterThan(1);
  for (const item of items) ledgerLineOf(item);
  const unnoticed = items
    .flatMap((item) => damagesOf(item))
    .filter(({ path, wrong, item }) => !isHarmless(path, wrong) && unlessDamaged(() => ledgerLineOf(item)))
    .map(({ path, wrong }) => `${path} = ${JSON.stringify(wrong)}`);
  expect([...new Set(unnoticed)]).toEqual([]);
});
