import { expect, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness } from '../../../../test/support/harness/commands.ts';
import { commitOf, type Harness } from '../../../../test/support/harness/harness.ts';
import { runRealJobs } from '../../../../test/support/harness/real-jobs.ts';
import { enableSlackApprovals } from '../../../../test/support/harness/slack.ts';
import { scratchFolder } from '../../../../test/support/tools/git/repository.ts';
import { cause, files, postgres, refusingServer } from './refusal.fixture.ts';

async function failingLine(settings: object) {
  const { harness } = createCommandHarness({}, settings);
  runRealJobs(harness, scratchFolder());
  for (const [path, text] of Object.entries(files)) harness.code.commit(commitOf('one'), path, text);
  const more = { run: [process.execPath, 'migrate.cjs'], migrations: ['db'], env: { URL: await refusingServer() } };
  return { harness, plan: [commandLine('migrate', more)] };
}

const checksOf = ({ code }: Harness): string => JSON.stringify([...code.checks.values()]);

/** The run's lines, every object, including the report and the receipt, and all that was sent except checks. */
const allButChecks = async (harness: Harness, run: string): Promise<string> =>
  JSON.stringify([
    [
      await harness.report(run),
      await harness.lines(run),
      [...harness.code.comments],
      harness.slack.state,
      harness.logged,
    ],
    harness.bucket.keys().map(harness.bucket.bodies),
  ]);

test.each([
  [{}, false],
  [{ failure_output: 'shown' }, true],
])('a preview shows the cause, and the row only on a check that shows output: %j', async (policy, isShown) => {
  const { harness, plan } = await failingLine(policy);
  const { id } = await harness.release(7, 'one', plan);
  expect((await harness.report(id)).lines[0]?.problem).toMatchObject({
    code: 'COMMAND_FAILED',
    details: { postgres },
  });
  for (const text of [checksOf(harness), JSON.stringify([...harness.code.comments])])
    expect(text).toContain('23502, a NOT NULL column has null values');
  expect(checksOf(harness).includes('CANARY')).toBe(isShown);
  expect(await allButChecks(harness, id)).not.toContain('CANARY');
});

test('production shows the cause in Slack, and the row nowhere [SEC-1100] [MUT-1100]', async () => {
  const { harness, plan } = await failingLine({});
  enableSlackApprovals(harness, { commands: { failure_output: 'shown' } });
  const { id } = await answer(harness, await runAwaitingApproval(harness, plan));
  expect(JSON.stringify(harness.slack.cards())).toContain(cause);
  expect(checksOf(harness) + (await allButChecks(harness, id))).not.toContain('CANARY');
});
