import { expect, test } from 'vitest';
import { configuredUnknowns } from './configured-unknown.ts';

const resource = { mode: 'managed', type: 'thing', name: 'one' };
const row = {
  ...resource,
  module_address: 'module.a["x.y"]',
  change: {
    after_unknown: {
      id: true,
      name: false,
      policy: true,
      disk: [{ id: true }],
      rule: [{ target: true }],
      generated: [{ target: true }],
    },
  },
};
const expressions = {
  name: { references: ['var.name'] },
  policy: { references: ['other.two.arn'] },
  disk: [{ size: { constant_value: 8 } }],
  rule: [{ target: { references: ['other.two.id'] } }],
};

test('lists what the configuration leaves unknown, and not what the provider computes', () => {
  const module = { resources: [{ ...resource, expressions }] };
  const plan = { configuration: { root_module: { module_calls: { a: { module } } } } };
  expect(configuredUnknowns(plan, row)).toEqual(['generated', 'policy', 'rule']);
});

test('lists every unknown attribute if the plan does not have the resource’s configuration', () => {
  expect(configuredUnknowns({}, row)).toEqual(['disk', 'generated', 'id', 'policy', 'rule']);
});
