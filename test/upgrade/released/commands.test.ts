/** What 0.2.0 recorded of command lines in an installation is still destroyed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { answer } from '../../support/harness/approvals.ts';
import { commandLine, createCommandHarness } from '../../support/harness/commands.ts';
import { fixture } from '../fixture.ts';
import { fixtureOptions, loadStores, restoreExecutions } from '../restore.ts';

const recorded = fixture.parse(
  JSON.parse(String(gunzipSync(readFileSync(join(import.meta.dirname, 'db10a583/commands.json.gz'))))),
);

async function upgraded(): Promise<ReturnType<typeof createCommandHarness>> {
  const opened = createCommandHarness(fixtureOptions);
  await loadStores(opened.harness, recorded);
  await restoreExecutions(opened.harness, recorded);
  for (const [pull, commit] of [
    [1, 'one'],
    [2, 'two'],
  ] as const)
    opened.harness.pull(pull, commit, []);
  return opened;
}

test('its outputs outlive a failed run of this version', async () => {
  const { harness, commands } = await upgraded();
  commands.next = ['apply-failed'];
  await harness.release(1, 'next', [commandLine('app', { destroy: './remove', outputs: ['id'], env: { APP: 'one' } })]);
  expect((await harness.close(1, 'next')).outcome).toBe('complete');
  expect(commands.ran()).toEqual(['./app APP=one', './remove APP=one LOCKKEEPER_OUTPUT_ID=id-value-1']);
});

test('a run whose outputs it lost is destroyed with a warning', async () => {
  const { harness, commands } = await upgraded();
  const { kept } = await harness.report((await harness.close(2, 'two')).id);
  expect([commands.ran(), kept]).toEqual([['./remove APP=two'], [expect.stringContaining('were not recorded')]]);
});

test('its orphan waits for the renamed line', async () => {
  const { harness, commands } = await upgraded();
  const options = { busy: 'wait', confirmed: true } as const;
  const scope = { scope: 'pr-3', pullRequest: 3, branch: 'feat-3' };
  const id = await harness.command({ intent: 'prune', commit: 'renamed', ...scope, options });
  await harness.quiet();
  expect([(await harness.run(id)).outcome, commands.ran()]).toEqual(['complete', []]);
  await harness.close(3, 'renamed');
  expect(commands.ran()).toEqual(['./remove APP=three', './remove APP=three REGION=eu']);
});

test('a removal that it planned can be approved', async () => {
  const { harness, commands } = await upgraded();
  const asked = recorded.items.find((item) => item['execution'] === recorded.executions.at(-1));
  const ended = await answer(harness, await harness.run(String(asked?.['id'])));
  expect([ended.outcome, commands.ran()]).toEqual(['complete', ['./remove APP=live LOCKKEEPER_OUTPUT_ID=id-value-5']]);
});
