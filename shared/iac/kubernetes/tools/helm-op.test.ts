import { expect, test } from 'vitest';
import { registry } from '../../../adapters/registry.ts';
import type { Params } from '../../../model/config/plan.ts';
import { stackKey } from '../../../model/iac/tool-work.ts';
import type { StackLine } from '../../../model/op/kinds.ts';
import { readPlan } from '../../../plan/read/read.ts';
import { resolveParams } from '../../../plan/resolve.ts';
import { valuesJson } from '../line-values.ts';
import { release } from './helm-op.ts';

const usual = { chart: 'deploy/chart', name: 'shop', namespace: 'web', kubeconfig: '{ secret: env://KUBECONFIG }' };

function read(params: Record<string, string>): ReturnType<typeof readPlan> {
  const rows = Object.entries({ ...usual, ...params }).map(([name, value]) => `    ${name}: ${value}\n`);
  return readPlan(
    `version: 1\nchanges:\n  - id: app\n    adapter: helm\n    op: release\n${rows.join('')}`,
    'plan',
    registry,
  );
}

function lineOf(params: Record<string, string>, secret = 'CANARY-secret'): StackLine {
  const given = release.defaults(read(params).plan?.lines[0]?.params as Params, undefined as never);
  const sources = { secret: () => secret, output: () => ({ value: undefined, sensitive: false }) };
  return release.stack?.of(resolveParams(given, sources)) as StackLine;
}

test('values keep their types, except numbers that would lose digits, and hold secrets at any depth', () => {
  const values =
    '{ tag: 1.10, sha: 1234e56, replicas: 3, "a.b,c": true, none: [], env: [{ value: { secret: env://A } }] }';
  const line = lineOf({ values });
  expect(JSON.parse(valuesJson(line))).toEqual({
    tag: '1.10',
    sha: '1234e56',
    replicas: 3,
    'a.b,c': true,
    none: [],
    env: [{ value: 'CANARY-secret' }],
  });
  expect(line.structured?.['env']).toEqual({ secrets: ['CANARY-secret'] });
});

const inRepository = { repository: 'https://charts.example/stable', name: 'shop', version: '1.2.3' };
const inRegistry = { oci: 'oci://registry.example/charts/shop', version: '1.2.3' };

test.each([
  [{ chart: 'https://charts.example/stable/shop' }, inRepository],
  [{ chart: 'shop', repository: 'https://charts.example/stable/' }, inRepository],
  [{ chart: 'oci://registry.example/charts/shop' }, inRegistry],
  [{ chart: 'shop', repository: 'oci://registry.example/charts' }, inRegistry],
])('%j names a remote chart', (params, chart) => {
  expect(lineOf({ ...params, version: '1.2.3' }).cluster?.chart).toEqual(chart);
});

test.each([
  [{ chart: 'oci://registry.example/shop' }, '`version` is required'],
  [{ chart: 'stable/shop', version: '1.2.3' }, 'set `repository`'],
  [
    { chart: 'oci://registry.example/shop', repository: 'oci://registry.example', version: '1.2.3' },
    'the chart’s name',
  ],
])('%j is refused', (params, message) => {
  expect(() => lineOf(params)).toThrow(message);
});

test.each([
  [{ kubeconfig: '~/.kube/config' }, 'secret'],
  [{ kubeconfig: '{ eks: main }' }, 'region'],
  [{ namespace: 'My_Shop' }, 'lowercase'],
  [{ name: 'a'.repeat(54) }, '53'],
  [{ chart: '../chart' }, 'chart'],
  [{ chart: 'https://user:password@charts.example/shop', version: '1.2.3' }, 'chart'],
  [{ version: '^1.2.0' }, 'exact'],
  [{ timeout: '300' }, '90s'],
  [{ outputs: '[web]' }, 'service.<name>'],
])('%j is invalid', (params, message) => {
  expect(read(params).problems).toMatchObject([{ message: expect.stringContaining(message) }]);
});

test('the key follows the server of the current context, and not the credential', () => {
  const keyWith = (context: string, token: string): string => {
    const contexts = '[{ name: a, context: { cluster: a } }, { name: b, context: { cluster: b } }]';
    const clusters = '[{ name: a, cluster: { server: "https://a" } }, { name: b, cluster: { server: "https://b" } }]';
    const text = `current-context: ${context}\ncontexts: ${contexts}\nclusters: ${clusters}\nusers: [{ user: { token: ${token} } }]`;
    return stackKey(lineOf({}, text).root);
  };
  expect(keyWith('a', 'old')).toMatch(/^web\/shop@[0-9a-f]{12}$/);
  expect(keyWith('a', 'new')).toBe(keyWith('a', 'old'));
  expect(keyWith('b', 'old')).not.toBe(keyWith('a', 'old'));
});
