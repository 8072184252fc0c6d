import { expect, test } from 'vitest';
import { openChain } from '../../../../test/support/harness/chain.ts';
import { createClusterHarness, releaseLine } from '../../../../test/support/harness/clusters.ts';
import { createStackHarness, stackLine } from '../../../../test/support/harness/stacks.ts';
import { toolFailed } from '../../../../test/support/ports/fake-stacks.ts';

const stacks = { secrets: { TF_VAR_token: 'env://TOKEN' } };
const unsetError = (path: string) =>
  ({ severity: 'error', kind: 'configuration', title: 'No value for required variable', path }) as const;

test.each([
  ['the variable of a secret without a stand-in', ['token'], 'success', 'pending'],
  ['another variable too', ['token', 'region'], 'failure', 'error'],
  ['another variable', ['constructor'], 'failure', 'error'],
])('a root that lacks %s', async (_what, names, ...expected) => {
  const self = createStackHarness();
  self.instead = () => ({
    format: 1,
    toolOutput: '',
    ...toolFailed('plan-failed', { diagnostics: names.map(unsetError) }),
  });
  const { report, conclusion, run } = await openChain(self.harness, { stacks }).preview([stackLine('net', { a: '1' })]);
  expect([conclusion, report.lines[0]?.status, run.approval.request]).toEqual([...expected, undefined]);
  expect(JSON.stringify(report)).toContain('`read_secrets`');
});

test('a root that is planned without such a variable says so', async () => {
  const { report } = await openChain(createStackHarness().harness, { stacks }).preview([stackLine('net', { a: '1' })]);
  expect(report.warnings).toMatchObject([
    { code: 'SECRET_STAND_IN', message: expect.stringContaining('`read_secrets` has a stand-in for `env://TOKEN`') },
  ]);
});

test.each([
  ['backend_config', []],
  ['variables', ['SECRET_STAND_IN']],
])('a stand-in in `%s` gives the warnings %j', async (param, codes) => {
  const { harness } = createStackHarness();
  const chain = openChain(harness, { read_secrets: { 'env://TOKEN': 'env://READ_TOKEN' } });
  const line = stackLine('net', { a: '1' }, { [param]: { password: { secret: 'env://TOKEN' } } });
  const { report } = await chain.preview([line]);
  expect([report.lines[0]?.status, report.warnings.map(({ code }) => code)]).toEqual(['create', codes]);
});

test('a read-only kubeconfig and Terraform’s variables are no inputs of a release, so its preview can be approved', async () => {
  const { harness } = createClusterHarness();
  harness.secrets.set('READER', `${harness.secrets.get('KUBECONFIG')}\n`);
  const chain = openChain(harness, { stacks, read_secrets: { 'env://KUBECONFIG': 'env://READER' } });
  const { report, run } = await chain.preview([releaseLine({ image: '2' })]);
  expect([report.lines[0]?.status, report.warnings]).toEqual(['create', []]);
  expect(run.approval.request).toBeDefined();
});
