/** Commands that cannot start, and migration tables that differ from the ledger. */

import { expect, test } from 'vitest';
import { damageCiphertexts } from '../../../test/support/faults/damage.ts';
import { commandLine, createCommandHarness, withDatabase } from '../../../test/support/harness/commands.ts';
import { deliverUntil } from '../../../test/support/harness/deliver-until.ts';
import { commitOf, type Harness } from '../../../test/support/harness/harness.ts';
import { cancelRun } from '../../lifecycle/control/cancel.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import { always } from '../../ports/table.ts';
import { offering } from './steps.fixture.ts';

const seed = commandLine('seed', { env: { URL: { secret: 'env://URL' }, NAME: 'a' }, destroy: './drop' });

test.each<[string, (harness: Harness) => unknown, string]>([
  ['its stored variables are damaged', ({ memory }) => damageCiphertexts(memory), 'variables are damaged'],
  ['its secret is gone', ({ secrets }) => secrets.delete('URL'), 'URL is not set'],
])('a destroy command does not run if %s', async (_, happen, why) => {
  const { harness, commands } = createCommandHarness();
  harness.secrets.set('URL', 'CANARY-url');
  await harness.release(7, 'one', [seed]);
  await happen(harness);
  const { lines } = await harness.report((await harness.close(7, 'one')).id);
  expect(lines).toMatchObject([{ status: 'destroy_failed', problem: { message: expect.stringContaining(why) } }]);
  expect(commands.ran()).toEqual([expect.stringContaining('./seed')]);
});

test('a command that is cancelled before it starts is skipped, and the next run needs no confirmation', async () => {
  const { harness, commands } = createCommandHarness();
  harness.pull(7, 'one', [commandLine('seed')]);
  const id = await harness.event('opened', 7, 'one');
  harness.runner.holds = true;
  await deliverUntil(harness, () => harness.runner.processes().length > 0);
  await cancelRun(harness.world(), await harness.run(id), { name: 'kim' });
  harness.runner.holds = false;
  await harness.quiet();
  expect([await harness.statuses(id), commands.ran()]).toEqual([{ seed: 'skipped' }, []]);
  await harness.release(7, 'two', [commandLine('seed')]);
  expect(commands.ran()).toEqual(['./seed']);
});

test('a command that needs a lost one-time output names the line to recreate', async () => {
  const { harness, commands } = createCommandHarness();
  const plan = (run: string) => [
    { id: 'key', things: { x: '1' } },
    commandLine('use', { run, env: { KEY: 'key=${lines.key.once}' } }),
  ];
  await harness.release(7, 'one', plan('./first'));
  // Older versions stored only fingerprints.
  for (const { pk, sk, entries } of harness.memory.items((item) => item.sk === 'LEDGER#key')) {
    const older = (entries as Entry[]).map(({ onceOutputs: _dropped, ...entry }) => entry);
    await harness.memory.table.write({ pk, sk }, { set: { entries: older } }, always);
  }
  const { lines } = await harness.report((await harness.release(7, 'two', plan('./second'))).id);
  expect(lines.at(-1)).toMatchObject({
    status: 'blocked',
    problem: { code: 'OUTPUT_UNAVAILABLE', next: offering({ verb: 'recreate', line: 'key' }) },
  });
  expect(commands.ran()).toHaveLength(1);
});

const migrating = [
  { id: 'db', things: { db: 'postgresql://app@preview.example/shop' } },
  commandLine('migrate', { migrations: ['m'], repeatable: true, env: { URL: { from: 'db.value' } } }),
];

async function migrate(harness: Harness, commit: string, second: string) {
  harness.code.commit(commitOf(commit), 'm/1_a.sql', 'first');
  harness.code.commit(commitOf(commit), 'm/2_b.sql', second);
  return JSON.stringify(await harness.report((await harness.release(7, commit, migrating)).id));
}

test.each([
  ['keeps a database that has rolled it back', ['1'], 'id-1'],
  ['rebuilds a database that still lists it', ['1', '2'], 'id-2'],
])('an edited migration %s', async (_, listed, id) => {
  const databases = {
    serverOf: () => undefined,
    locate: async () => undefined,
    whyKept: async () => undefined,
    parentUrl: async () => 'postgresql://app@parent.example/shop',
    urlOutput: 'value',
  };
  const readHistory = async (url: string) => {
    const keys = new Map((url.includes('parent') ? ['1'] : listed).map((key) => [key, false]));
    return [{ tool: 'goose' as const, name: 'goose_db_version', keys }];
  };
  const { harness, commands } = createCommandHarness({
    registry: withDatabase({ databases }),
    overridePorts: () => ({ readHistory }),
  });
  await migrate(harness, 'one', 'second');
  const report = await migrate(harness, 'two', 'edited');
  expect([harness.provider.find('db')?.id, commands.ran().length]).toEqual([id, 2]);
  expect(report.includes('The database stays, because its migration table does not list them')).toBe(id === 'id-1');
});

test('a command warns of a migration that the new database had already recorded', async () => {
  const { harness } = createCommandHarness({ registry: withDatabase() });
  const { tool } = harness.runner;
  const table = { unrecorded: [], recordedEarlier: ['m/2_b.sql'] };
  harness.runner.tool = async (work, at) => Object.assign(await tool(work, at), table);
  expect(await migrate(harness, 'one', 'second')).toContain('did not apply m/2_b.sql');
});
