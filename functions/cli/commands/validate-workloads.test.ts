import { expect, it } from 'vitest';
import { newRepository } from '../first-use.fixture.ts';

const helm = {
  adapter: 'helm',
  op: 'release',
  chart: 'deploy/chart',
  name: 'shop',
  namespace: 'shop',
  kubeconfig: { secret: 'env://KUBE' },
};
const clerk = { adapter: 'clerk', op: 'redirect_allow', url: 'https://app.example.test/' };

it.each([
  [helm, {}, true],
  [helm, { show_workloads: false }, false],
  [helm, { show: [] }, false],
  [clerk, {}, false],
])('validate says whether plans show images and replica counts: %#', async (line, drift, shows) => {
  const { write, lockkeeper } = newRepository();
  write({
    'release.plan.yaml': JSON.stringify({ version: 1, changes: [{ id: 'app', ...line }] }),
    'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview: { stacks: {}, drift } } }),
  });
  const { exit, text } = await lockkeeper('validate', '--env', 'preview');
  const note = 'replica counts in `preview`. To hide them, set `drift.show_workloads: false`.';
  expect([exit, text.replaceAll(/\s+/g, ' ').includes(note)], text).toEqual([0, shows]);
});
