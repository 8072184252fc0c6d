import { expect, test } from 'vitest';
import { answer, mergeCommits, putPolicy, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { renderTerminal } from '../../render/terminal/terminal.ts';
import { commentsOn } from '../../reporting/publish/releases.fixture.ts';

const linesOf = (value: string): object[] => [{ id: 'a', things: { a: value } }];
const note =
  '`main` has commits that are not released to `production` yet, and this plan includes any changes that they make.';
const releasedOne = `The released commit is \`${commitOf('one').slice(0, 7)}\`.`;

function installation(): Harness {
  const harness = createHarness('installation');
  const production = { read_credentials: { EXAMPLE_TOKEN: 'READ_TOKEN' } };
  putPolicy(harness, JSON.stringify({ version: 1, events: { pull_request: [] }, environments: { production } }));
  harness.secrets.set('READ_TOKEN', 'token-that-can-only-read');
  return harness;
}

/** Merges a commit, whose release then waits for approval if it changes anything. */
async function merge(harness: Harness, commit: string, value: string) {
  await mergeCommits(harness, commit);
  harness.code.history.push(commitOf(commit));
  return runAwaitingApproval(harness, linesOf(value), commit);
}

async function released(): Promise<Harness> {
  const harness = installation();
  await answer(harness, await merge(harness, 'one', '1'));
  return harness;
}

/** The comment's first paragraph, and the check. */
async function preview(harness: Harness, value: string): Promise<{ lead: string | undefined; check: string }> {
  harness.pull(8, 'proposed', linesOf(value));
  await harness.event('opened', 8, 'proposed');
  await harness.quiet();
  const check = harness.code.checks.get(`${commitOf('proposed')} lockkeeper / production after merge`);
  return { lead: commentsOn(harness, 8)[0]?.split('\n\n')[1], check: JSON.stringify(check) };
}

test('the comment and the check say first that an earlier merge is not released', async () => {
  const harness = await released();
  await merge(harness, 'two', '2');
  const { lead, check } = await preview(harness, '2');
  expect(lead).toBe(`${note} ${releasedOne}`);
  expect(check).toContain(lead);
});

test('before the first release, they name no commit', async () => {
  const harness = installation();
  await merge(harness, 'one', '1');
  expect((await preview(harness, '1')).lead).toBe(`${note} Nothing of this plan is released there.`);
});

test.each<[string, (harness: Harness) => Promise<unknown>, string]>([
  ['the merge is released', async (harness) => answer(harness, await merge(harness, 'two', '2')), '3'],
  ['the merge’s release had nothing to change', (harness) => merge(harness, 'two', '1'), '3'],
  ['the plan changes nothing', (harness) => merge(harness, 'two', '2'), '1'],
])('they do not if %s', async (_name, prepare, value) => {
  const harness = await released();
  await prepare(harness);
  const { check } = await preview(harness, value);
  expect(check).toContain('after merge');
  expect(check).not.toContain('not released');
});

test.each([
  ['two', true],
  ['one', false],
])('a plan of a branch from commit %s says so: %s', async (base, says) => {
  const harness = await released();
  await merge(harness, 'two', '2');
  harness.code.mergeBases.set(commitOf('mine'), commitOf(base));
  const purpose = { name: 'local-branch-plan', branch: 'x' };
  const { id } = await runAwaitingApproval(harness, linesOf('3'), 'mine', { intent: 'plan', purpose });
  const text = renderTerminal(await harness.report(id), { colour: false, width: 300 });
  expect(/has commits that are not released.*example\.things/s.test(text), text).toBe(says);
});
