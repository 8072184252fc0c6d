import { expect, test } from 'vitest';
import { putPolicy } from '../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, planPath } from '../../../test/support/harness/harness.ts';
import { resource } from '../../adapters/http-api/resource/resource.ts';
import { createRegistry } from '../../adapters/registry.ts';
import type { Op } from '../../model/op/op.ts';
import { recipePath } from '../../plan/recipes/schema.ts';

/** Applies a plan with one recipe of each provider. `link` is a path that is not a regular file. */
async function problemWith(providers: readonly string[], link?: string) {
  const harness = createHarness('installation', { registry: createRegistry([resource as Op]) });
  putPolicy(harness, 'version: 1');
  const { host } = harness.code;
  const { file } = host;
  host.file = async (repository, path, commit) => (path === link ? 'not-a-file' : file(repository, path, commit));
  const changes = providers.map((name) => ({ id: name, recipe: `${name}.thing` }));
  harness.code.commit(commitOf('one'), planPath, JSON.stringify({ version: 1, changes }));
  const id = await harness.command({ commit: 'one' });
  await harness.quiet();
  return (await harness.report(id)).problem;
}

test('a plan that is not a regular file is refused', async () => {
  expect(await problemWith(['acme'], planPath)).toMatchObject({
    code: 'PLAN_MISSING',
    message: expect.stringContaining('is not a regular file'),
  });
});

test('a recipe that is not a regular file is refused', async () => {
  expect(await problemWith(['acme'], recipePath('acme'))).toMatchObject({
    code: 'PLAN_INVALID',
    message: `${recipePath('acme')} on main must be a regular file.`,
  });
});

test('a plan cannot use the recipes of more than 50 providers', async () => {
  expect(await problemWith(Array.from({ length: 51 }, (_, at) => `acme${at}`))).toMatchObject({
    code: 'PLAN_TOO_LARGE',
    message: expect.stringContaining('recipes of 51 providers'),
  });
});
