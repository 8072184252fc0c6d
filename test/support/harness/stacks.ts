/** The harness with the in-memory infrastructure tool. */
import { root } from '../../../shared/iac/terraform/op.ts';
import type { OpRegistry } from '../../../shared/model/op/op.ts';
import { exampleRegistry } from '../ports/example-op.ts';
import { type FakeStacks, fakeStacks } from '../ports/fake-stacks.ts';
import { putPolicy } from './approvals.ts';
import { createHarness, type Harness, type HarnessOptions } from './harness.ts';

export interface StackHarness extends FakeStacks {
  readonly harness: Harness;
}

/** The example ops plus `terraform.root`. */
export const withRoot: OpRegistry = {
  find: (adapter, op) =>
    adapter === 'terraform' ? (op === 'root' ? root : undefined) : exampleRegistry.find(adapter, op),
  adapters: () => [...exampleRegistry.adapters(), 'terraform'],
  ops: (adapter) => (adapter === 'terraform' ? ['root'] : exampleRegistry.ops(adapter)),
};

/** A line whose stack holds these things. */
export const stackLine = (id: string, things: object, more: object = {}) => ({
  id,
  adapter: 'terraform',
  op: 'root',
  path: `infra/${id}`,
  variables: things,
  ...more,
});

/** Lets tools be run in the environments that tests use. */
export const stacksPolicy = (more: object = {}, production: object = {}) =>
  JSON.stringify({
    version: 1,
    environments: { preview: { stacks: { ...more } }, production: { stacks: { ...more }, ...production } },
  });

export const createStackHarness = (
  parts: HarnessOptions = {},
  mode: 'local' | 'installation' = 'installation',
): StackHarness => stacksOn(createHarness(mode, { registry: withRoot, ...parts }));

/** Enables tools on a harness that uses {@link withRoot}. */
export function stacksOn(harness: Harness): StackHarness {
  putPolicy(harness, stacksPolicy());
  return Object.assign(fakeStacks(harness.bucket, harness.runner), { harness });
}
