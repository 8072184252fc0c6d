import { expect, test } from 'vitest';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { deliverUntil } from '../../../test/support/harness/deliver-until.ts';
import { commitOf, type Harness, planOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { updateRow } from '../../store/dashboard/row-store.ts';
import { bodyNow, edited, requestsNow, selecting } from './dashboard.fixture.ts';

const policy = 'version: 1\nenvironments: {production: {commands: {}}}\ndashboard: {enabled: true}\n';

/** Moves the default branch without a webhook. */
function commit({ code, clock }: Harness, sql: string) {
  const sha = commitOf(sql);
  clock.advance(1000);
  code.history.push(sha);
  code.tips.set('main', sha);
  code.commit(sha, 'lockkeeper.yaml', policy);
  code.commit(sha, planPath, planOf([commandLine('migrate', { migrations: 'sql' })]));
  code.commit(sha, 'sql/1_a.sql', sql);
}

async function check(harness: Harness, box: string) {
  harness.clock.advance(1000);
  await edited(harness, 'kim', selecting(box));
  await harness.quiet();
}

/** A released migration is edited, and only a scan has seen it. */
async function scannedEdit() {
  const { harness, commands } = createCommandHarness();
  commit(harness, 'a');
  await harness.push('a');
  await harness.quiet();
  await check(harness, 'apply');
  commit(harness, 'b');
  await check(harness, 'rescan');
  expect(bodyNow(harness)).toContain('lockkeeper:apply');
  expect(bodyNow(harness)).not.toContain('was edited');
  return { harness, commands };
}

test('a warning that a slow release adds after the request does not count as shown', async () => {
  const { harness, commands } = await scannedEdit();
  const holdRuns = async () => {
    const webhook = harness.queues.takeAt(0) as Queued;
    await harness.deliver(webhook);
    const steps: Queued[] = [];
    while (await deliverUntil(harness, ({ message }) => 'run' in message))
      steps.push(harness.queues.takeAt(0) as Queued);
    return steps;
  };
  await harness.push('b');
  const release = await holdRuns();
  harness.clock.advance(1000);
  await edited(harness, 'kim', selecting('apply'));
  for (const step of [...release, ...(await holdRuns())]) {
    await harness.deliver(step);
    await harness.quiet();
  }
  expect(requestsNow(harness).flatMap(({ say }) => say ?? [])).toEqual([expect.stringContaining('did not show')]);
  expect(commands.ran()).toHaveLength(1);
  expect(bodyNow(harness)).toContain('was edited');
  await check(harness, 'apply');
  expect(commands.ran()).toHaveLength(2);
});

test.each([undefined, 'Another warning.'])('a waiting release is not approved by a row that shows %j', async (text) => {
  const { harness, commands } = await scannedEdit();
  await harness.push('b');
  await harness.quiet();
  await updateRow(harness.world(), { repository, plan: 'main', environment: 'production' }, ({ migrations, ...row }) =>
    migrations && text ? { ...row, migrations: { ...migrations, text } } : row,
  );
  await harness.quiet();
  await check(harness, 'apply');
  expect(commands.ran()).toHaveLength(1);
  expect(bodyNow(harness)).toContain('was edited');
  await check(harness, 'apply');
  expect(commands.ran()).toHaveLength(2);
});

test('new SQL that only an applied migration reads gets the warning too', async () => {
  const { harness } = createCommandHarness();
  for (const name of ['a', 'b']) {
    commit(harness, name);
    harness.code.commit(commitOf(name), 'sql/1_a.sql', '\\i views/v.sql');
    if (name === 'b') harness.code.commit(commitOf(name), 'views/v.sql', 'v');
    await harness.push(name);
    await harness.quiet();
    expect(bodyNow(harness).includes('may read views/v.sql')).toBe(name === 'b');
    await check(harness, 'apply');
  }
});

test('the row shows the warnings of five lines, and names the other lines', async () => {
  const { harness } = createCommandHarness();
  const lines = [1, 2, 3, 4, 5, 6].map((at) => commandLine(`m${at}`, { migrations: 'sql' }));
  for (const name of ['a', 'b']) {
    commit(harness, name);
    await harness.push(name, lines);
    await harness.quiet();
    if (name === 'a') await check(harness, 'apply');
  }
  expect(bodyNow(harness).match(/^⚠️.*was edited/gm)).toHaveLength(5);
  expect(bodyNow(harness)).toContain('such a warning too: `m6`');
});
