import { expect, test } from 'vitest';
import { openChain } from '../../../test/support/harness/chain.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { createStackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import type { RunReport } from '../../model/run/report.ts';
import { renderMergeSection } from '../../render/github/merge-section.ts';

const files = {
  'infra/net/main.tf': 'terraform {\n backend "s3" {\n bucket = "b"\n key = "net"\n }\n}',
  'infra/app/main.tf':
    'data "terraform_remote_state" "net" {\n backend = "s3"\n config = { bucket = "b", key = "net" }\n}',
};

const plan = (cidr: string, app: object = {}, net: object = {}): object[] => [
  stackLine('net', { cidr }, net),
  stackLine('app', { a: '1' }, { when_changed: true, ...app }),
];

const undeclaredIn = ({ warnings }: RunReport) => warnings.filter(({ code }) => code === 'DEPENDENCY_UNDECLARED');

test('a comment names the missing `depends_on` once the stack that is read changes', async () => {
  const { release, preview } = openChain(createStackHarness().harness);
  await release(plan('16'), files);
  expect(undeclaredIn((await preview(plan('16'), files)).report)).toEqual([]);

  const { report, conclusion } = await preview(plan('17'), files);
  const { title, text } = renderMergeSection(report, 60_000);
  expect([conclusion, title]).toEqual(['success', 'Partly planned: 1 to update']);
  expect(text).toContain('Line app reads the state of line net');
  expect(text).toMatch(/Add \S*net\S* to the \S*depends.?_on\S* of line app/);

  expect(undeclaredIn((await preview(plan('17', { depends_on: ['net'] }), files)).report)).toEqual([]);
});

test('the advice is never a `depends_on` that would form a cycle', async () => {
  const { preview } = openChain(createStackHarness().harness);
  const { report } = await preview(plan('16', {}, { depends_on: ['app'] }), files);
  expect(undeclaredIn(report)).toMatchObject([{ hint: expect.stringContaining('cannot order them') }]);
});

test('a release warns, and `when_changed` skips the reader again only after a later one has planned it', async () => {
  const { harness, runner } = createStackHarness();
  let commits = 0;
  async function release(cidr: string): Promise<{ warns: boolean; plansReader: boolean }> {
    const [name, before] = [`c${++commits}`, runner.began.length];
    for (const [path, text] of Object.entries(files)) harness.code.commit(commitOf(name), path, text);
    const run = await harness.release(7, name, plan(cidr));
    expect(run.outcome).toBe('complete');
    return {
      warns: undeclaredIn(await harness.report(run.id)).length > 0,
      plansReader: runner.began.slice(before).some(({ work }) => work.root.path === 'infra/app'),
    };
  }
  for (const cidr of ['16', '17']) {
    expect(await release(cidr)).toMatchObject({ warns: true });
    expect(await release(cidr)).toEqual({ warns: false, plansReader: true });
    expect(await release(cidr)).toEqual({ warns: false, plansReader: false });
  }
});
