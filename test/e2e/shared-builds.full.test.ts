/** Real Terraform in shared builds, on the emulator with its IAM roles enforced. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { everyItem, everyVersion } from '../../functions/demo/harness/stored.ts';
import { isInstalled } from '../support/installed-tools.ts';
import { scratchFolder } from '../support/tools/git/repository.ts';
import { deliverPull, linesOf, planOf } from './harness/actions.ts';
import { openEmulatorHarness } from './harness/harness.ts';
import { hastyJob } from './harness/hasty-job.ts';
import { allowStacks, approve } from './harness/stack-lines.ts';

const isSkipped = !isInstalled('terraform');
const roots = ['a', 'b', 'c', 'd', 'e'];

test.skipIf(isSkipped)('five roots are planned in two builds and applied in two others', async () => {
  const folder = scratchFolder(onTestFinished);
  const harness = await openEmulatorHarness({
    toolPath: process.env['PATH'] ?? '',
    toolProgram: await hastyJob(),
  });
  onTestFinished(() => harness.stop());
  allowStacks(harness, { protected: true });
  const rootOf = (id: string): string =>
    `terraform {\n backend "local" { path = "${join(folder, id)}" }\n}\nresource "terraform_data" "x" { input = "${id}" }\n`;
  const plan = planOf(roots.map((id) => `  - { id: ${id}, adapter: terraform, op: root, path: ${id} }\n`).join(''));
  const files = { 'release.plan.yaml': plan, ...Object.fromEntries(roots.map((id) => [`${id}/main.tf`, rootOf(id)])) };
  const branch = 'roots';
  harness.sim.control.edit('github.push', { branch, files });
  const { number, sha } = harness.sim.control.edit('github.open', { branch });

  await deliverPull(harness, { number, branch, sha }, 'opened');
  await approve(harness, await harness.runOf(sha, ({ phase }) => phase === 'awaiting'));
  const run = await harness.runOf(sha, ({ phase }) => phase === 'done');

  expect((await linesOf(harness, run)).map(({ result }) => result?.status)).toEqual(roots.map(() => 'applied'));
  for (const id of roots) expect(readFileSync(join(folder, id), 'utf8')).toContain(`"value": "${id}"`);
  const objects = await everyVersion(harness, 'tools/');
  for (const purpose of ['plan', 'apply']) {
    const hellos = objects.filter(({ key }) => key.startsWith(`tools/${purpose}/`) && key.endsWith('/hello'));
    expect(new Set(hellos.map(({ body }) => JSON.parse(body).job)).size).toBe(2);
  }
  expect(JSON.stringify([objects, await everyItem(harness)])).not.toContain('secret-of-');
});
