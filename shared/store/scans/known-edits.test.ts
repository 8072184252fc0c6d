import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { createHarness, scopeOf } from '../../../test/support/harness/harness.ts';
import { written } from '../../../test/support/ports/memory-table.ts';
import type { KnownEdit } from '../../model/iac/known-edit.ts';
import { scopePartition } from '../../table/keys.ts';
import { readKnownEdits, updateKnownEdits } from './known-edits.ts';

const at = { scope: scopeOf('main'), stack: 'infra/network' };
const edit = (path: string, expected = '"CANARY-earlier"'): KnownEdit => ({
  address: 'aws_db_instance.main',
  path,
  kind: 'argument',
  expected,
  status: 'open',
});
const adding = (one: KnownEdit) => (known: readonly KnownEdit[]) => [
  ...known.filter(({ path }) => path !== one.path),
  one,
];

test('edits are stored encrypted, and the item goes with the last one', async () => {
  const harness = createHarness();
  await updateKnownEdits(harness.world(), at, adding(edit('password')));
  expect(await readKnownEdits(harness.world(), at)).toEqual([edit('password')]);
  expect(JSON.stringify(harness.memory.items())).not.toMatch(/CANARY|aws_db_instance/);
  await updateKnownEdits(harness.world(), at, () => []);
  expect(harness.memory.items().filter(({ sk }) => sk.startsWith('EDITS#'))).toEqual([]);
});

test('two writers keep each other’s edits, and a repeated update writes nothing', async () => {
  const harness = createHarness();
  const add = (path: string) => updateKnownEdits(harness.world(), at, adding(edit(path)));
  await Promise.all([add('a'), add('b')]);
  const before = harness.memory.items();
  await add('b');
  expect(harness.memory.items()).toEqual(before);
  expect(await readKnownEdits(harness.world(), at)).toEqual([edit('a'), edit('b')]);
});

test.each(['done', 'never'] as const)('an update whose answer is lost (%s) takes effect once', async (effect) => {
  const harness = createHarness();
  harness.memory.faults.loseResponse(written(scopePartition(at.scope)), effect);
  await updateKnownEdits(harness.world(), at, (known) => [...known, edit('a')]);
  expect(await readKnownEdits(harness.world(), at)).toEqual([edit('a')]);
});

test('the next update after a key rotation encrypts the edits with the new key', async () => {
  const ports = createHarness().world();
  const withKey = (previous: object[]) => ({
    ...ports,
    keys: { ...ports.keys, sealing: { ...ports.keys.sealing, id: 'new', key: Buffer.alloc(32, 7), previous } as never },
  });
  await updateKnownEdits(ports, at, adding(edit('a')));
  await updateKnownEdits(withKey([ports.keys.sealing]), at, (known) => known);
  expect(await readKnownEdits(withKey([]), at)).toEqual([edit('a')]);
});

test('edits that exceed an item are cut to the earliest', async () => {
  const harness = createHarness();
  const many = Array.from({ length: 400 }, (_, index) => edit(`p${index}`, `"${randomBytes(1000).toString('hex')}"`));
  await updateKnownEdits(harness.world(), at, () => many);
  const kept = await readKnownEdits(harness.world(), at);
  expect(kept.length).toBeGreaterThan(100);
  expect(kept).toEqual(many.slice(0, kept.length));
  expect(JSON.stringify(harness.memory.items()).length).toBeLessThan(400_000);
});
