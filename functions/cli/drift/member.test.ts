import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ReadRefused } from '../../../shared/iac/definition/refused-read.ts';
import { type Clone, cloned } from '../checkout/clone.fixture.ts';
import type { Invocation } from '../model/input.ts';
import { resolveMember } from './member.ts';

const plan = 'version: 1\nchanges: []\n';
const policyOf = (...plans: readonly (readonly [name: string, path: string])[]): string =>
  JSON.stringify({ version: 1, plans: plans.map(([name, path]) => ({ name, path })) });
const two = policyOf(['shop', 'shop/release.plan.yaml'], ['billing', 'billing/release.plan.yaml']);

let clone: Clone;
beforeAll(() => {
  clone = cloned({ 'lockkeeper.yaml': two, 'shop/release.plan.yaml': plan, 'billing/release.plan.yaml': plan });
  mkdirSync(join(clone.folder, 'docs'));
});
afterAll(() => clone.remove());

const input = (more: Partial<Invocation>): Invocation => ({
  command: 'drift',
  plan: 'release.plan.yaml',
  json: false,
  stateDir: '.lockkeeper',
  sim: false,
  local: false,
  reconcile: false,
  installation: 'Lockkeeper',
  ...more,
});

/** Returns the selected plan file, or the error code. */
const found = (folder: string, more: Partial<Invocation>) =>
  resolveMember(input(more), { cwd: join(clone.folder, folder) }).then(
    (invocation) => invocation.plan,
    (error: unknown) => {
      if (error instanceof ReadRefused) return error.code;
      throw error;
    },
  );

describe('--member with --installation', () => {
  it('selects the named plan from any folder', async () => {
    expect(await found('', { member: 'billing' })).toBe('billing/release.plan.yaml');
    expect(await found('docs', { member: 'shop' })).toBe('../shop/release.plan.yaml');
  });

  it('defaults to the plan in the current folder', async () => {
    expect(await found('shop', {})).toBe('release.plan.yaml');
    expect(await found('docs', { plan: '../billing/release.plan.yaml' })).toBe('../billing/release.plan.yaml');
  });

  it('is required if ambiguous, and rejected if unknown', async () => {
    expect(await found('docs', {})).toBe('member-required');
    expect(await found('shop', { member: 'shipping' })).toBe('no-drift-read');
  });
});

it('a local read selects a listed plan, and takes `main` for the selected file', async () => {
  const here = input({});
  const { installation: _, ...machine } = here;
  expect(await resolveMember({ ...machine, member: 'main' }, { cwd: clone.folder })).toMatchObject({
    plan: 'release.plan.yaml',
  });
  expect(await resolveMember({ ...machine, member: 'shop' }, { cwd: clone.folder })).toMatchObject({
    plan: 'shop/release.plan.yaml',
  });
  await expect(resolveMember({ ...machine, member: 'shipping' }, { cwd: clone.folder })).rejects.toMatchObject({
    code: 'no-drift-read',
  });
});
