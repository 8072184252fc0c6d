import { describe, expect, test } from 'vitest';
import { putPolicy } from '../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, repository } from '../../../test/support/harness/harness.ts';
import { registry } from '../../adapters/registry.ts';
import { policyPath } from '../../policy/policy.ts';
import { policyChangeWarnings } from './policy-changed.ts';

const one = commitOf('one');
const release = {
  repository,
  plan: { name: 'main', path: 'release.plan.yaml' },
  environment: 'preview',
  scope: 'pr-7',
  commit: one,
  branch: 'feat',
} as const;
const onPull = { ...release, pullRequest: 7 };

function harness({
  current,
  proposed,
  parted,
}: {
  readonly current?: string;
  readonly proposed?: string;
  readonly parted?: string;
}) {
  const { code } = createHarness();
  if (current === undefined) code.tips.set('main', commitOf('empty'));
  else putPolicy({ code } as never, current);
  if (proposed !== undefined) code.commit(one, policyPath, proposed);
  code.mergeBases.set(one, commitOf('parted'));
  if (parted !== undefined) code.commit(commitOf('parted'), policyPath, parted);
  return { codeHost: code.host };
}

const said = async (files: Parameters<typeof harness>[0], run: Parameters<typeof policyChangeWarnings>[1] = onPull) =>
  (await policyChangeWarnings({ ...harness(files), registry }, run)).map(({ code, message }) => `${code} ${message}`);

describe('the policy warning', () => {
  test('is absent if the pull request does not change the policy', async () => {
    expect(await said({ current: 'version: 1\n', proposed: 'version: 1\n', parted: 'version: 1\n' })).toEqual([]);
    expect(await said({})).toEqual([]);
  });

  test('is absent if only the default branch changed it', async () => {
    expect(
      await said({ current: 'version: 1\nstack: new\n', proposed: 'version: 1\n', parted: 'version: 1\n' }),
    ).toEqual([]);
    expect(await said({ current: 'version: 1\n' })).toEqual([]);
  });

  test.each([
    ['adds', { proposed: 'version: 1\n' }],
    ['changes', { current: 'version: 1\n', parted: 'version: 1\n', proposed: 'version: 1\nstack: mine\n' }],
    ['removes', { current: 'version: 1\n', parted: 'version: 1\n' }],
  ])('appears when a pull request %s the policy', async (what, files) => {
    expect(await said(files)).toEqual([`POLICY_CHANGED This pull request ${what} lockkeeper.yaml.`]);
  });

  test('includes errors and their position', async () => {
    const broken = 'version: 1\nenvironmentz: {}\nstack: 7\n';
    expect(await said({ current: 'version: 1\n', parted: 'version: 1\n', proposed: broken })).toEqual([
      expect.stringMatching(/It has 2 errors, so merging would make every run fail: 2:1 unknown key `environmentz`/),
    ]);
  });

  test('is absent for a push', async () => {
    expect(await said({ current: 'version: 1\n', proposed: 'version: 1\nstack: mine\n' }, release)).toEqual([]);
  });
});
