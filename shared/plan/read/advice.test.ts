import { expect, it } from 'vitest';
import { registry } from '../../adapters/registry.ts';
import { readPlan } from './read.ts';

function errorsOf(line: string, url = 'https://api.shop.example'): string[] {
  const providers = `launchdarkly: { project: shop, environment: test }, http: { shop: { base_url: "${url}", auth: { bearer_env: SHOP_TOKEN } } }`;
  return readPlan(
    `version: 1\nproviders: { ${providers} }\nchanges: [{ id: a, ${line} }]`,
    'plan.yaml',
    registry,
  ).problems.map(({ message }) => message);
}

const resource = 'adapter: http, op: resource, api: shop, create: { path: /hooks }';
const find = 'find: { path: /hooks, match: { name: a } }';
const flag = 'adapter: launchdarkly, op: flag_target';

it.each([
  [resource, 'line `a`: set `find`, `read` or both'],
  [`${resource}, ${find}`, 'set `delete.path`, `read.path` or `destroy: keep`'],
  [`${resource}, raed: { path: /a }`, 'did you mean `read`'],
  [`${resource}, ${find}, raed: { path: /a }`, 'did you mean `read`'],
  [`${resource}, read: { path: /a }, outputs: { url: { pth: url } }`, 'did you mean `path`'],
  [flag, '`flag` is missing: give it a value. Key of an existing flag.'],
  [`${flag}, flga: a`, 'did you mean `flag`'],
  ['recipe: turso.database_branch, organisation: a, name: b, parent: c', 'did you mean `organization`'],
  ['recipie: turso.database_branch', 'did you mean `recipe`'],
  ['adaptor: neon, op: branch', 'did you mean `adapter`'],
])('reports one error for %s', (line, advice) => {
  expect(errorsOf(line)).toEqual([expect.stringContaining(advice)]);
});

it('reports a missing key that a typo does not explain', () => {
  expect(errorsOf(`${flag}, variaton: a`)).toEqual([
    expect.stringContaining('`flag` is missing'),
    expect.stringContaining('did you mean `variation`'),
  ]);
});

it('does not suggest https for a host that is never allowed', () => {
  expect(errorsOf(`${flag}, flag: a`, 'http://localhost:4010')).toEqual([
    expect.stringContaining('not a public address (loopback)'),
  ]);
});
