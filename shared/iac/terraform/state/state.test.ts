import { expect, test } from 'vitest';
import { replacedSecrets } from '../../diff/replaced-secrets.ts';
import * as pulumi from '../../pulumi/commands/state-facts.ts';
import { withoutMockOutputs } from '../configuration/mock-outputs.ts';
import { stateFactsOf, stateLocation } from './state-facts.ts';

test('a location depends on what selects the state, wherever that is set, and not on credentials', () => {
  const http = (config: Record<string, unknown>, environment = {}, workspace?: string) =>
    stateLocation({ type: 'http', config }, workspace, environment);
  const location = http({ address: 'https://u:one@state.example/a', password: 'one' });
  expect(http({ address: null }, { TF_HTTP_ADDRESS: 'https://u:two@state.example/a' })).toBe(location);
  expect(http({ address: 'https://u:one@state.example/b' })).not.toBe(location);
  expect(http({ address: 'https://u:one@state.example/a' }, {}, 'blue')).not.toBe(location);
  expect(http({})).toBeUndefined();
});

test('data sources do not count, and a shared or secret id is no evidence', () => {
  const resource = (mode: string, id: string) => ({ mode, type: 't', name: id, instances: [{ attributes: { id } }] });
  const resources = [
    resource('data', 'd'),
    resource('managed', 'none'),
    resource('managed', 'secret'),
    resource('managed', 'i-1'),
  ];
  const facts = stateFactsOf(
    JSON.stringify({ lineage: 'l', serial: 2, resources }),
    undefined,
    (id) => id === 'secret',
  );
  expect(facts?.resources.map((mark) => mark.startsWith('~'))).toEqual([false, true, true]);
  expect(stateFactsOf('not a state', undefined, () => false)).toBeUndefined();
});

test('a renamed Pulumi stack has another location, but its lineage and resources', () => {
  const factsOf = (stack: string, spelled = stack) => {
    const root = {
      urn: `urn:pulumi:${stack}::shop::pulumi:pulumi:Stack::shop-${stack}`,
      created: '2026-01-01T00:00:00.1Z',
    };
    const resources = [root, { urn: `urn:pulumi:${stack}::shop::aws:s3/bucket:Bucket::files`, id: 'files-1' }];
    return pulumi.stateFactsOf(
      { deployment: { resources } },
      pulumi.stateLocation('name: shop\n', spelled, {}),
      () => false,
    );
  };
  expect(factsOf('dev')).toMatchObject({ lineage: '2026-01-01T00:00:00.1Z', resources: [expect.any(String)] });
  expect(factsOf('dev', 'organization/shop/dev')).toEqual(factsOf('dev'));
  expect(factsOf('prod')).toEqual({
    ...factsOf('dev'),
    location: expect.not.stringContaining(factsOf('dev')?.location ?? ''),
  });
});

test.each([
  [
    'a.hcl',
    'dependency "a" {\n mock_outputs = merge(\n{ a = "}" }, local.b) # note\n b = 1\n}',
    'dependency "a" {\n mock_outputs = {\n} # note\n b = 1\n}',
  ],
  ['a.hcl', 'dependency "a" { mock_outputs = local.a[0] }', 'dependency "a" { mock_outputs = {} }'],
  ['a.hcl', 'locals {\n mock_outputs = { a = 1 }\n}', 'locals {\n mock_outputs = { a = 1 }\n}'],
  ['a.hcl', 'dependency "a" { ? mock_outputs = {} }', 'dependency "a" { ? mock_outputs_in_unparsed_file = {} }'],
  ['a.hcl.json', '{"dependency":{"a":{"mock_outputs":{"a":1}}}}', '{"dependency":{"a":{"mock_outputs":{}}}}'],
])('mocks are emptied only in dependency blocks: %s %j', (name, text, expected) =>
  expect(withoutMockOutputs(name, text)).toBe(expected),
);

test.each([
  ['a=OLD;b', 'a=NEW;b', ['OLD']],
  ['OLD', 'key NEW', ['OLD']],
  ['start\nkey=OLD\nsize=1', 'start\nkey=NEW\nsize=2', ['OLD']],
  ['NEW at host-1', 'NEW at host-2', []],
  ['small', 'large', []],
])('%j replaced by %j reveals the secrets %j', (before, after, expected) => {
  const values = { before: { a: before }, after: { a: after }, unknown: undefined, sensitive: [] };
  expect(replacedSecrets([values], (text) => text.replaceAll('NEW', '[REDACTED]'))).toEqual(expected);
});
