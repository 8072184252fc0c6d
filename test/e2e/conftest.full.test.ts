/** Real Conftest on a real Terraform plan, on the emulator with its IAM roles enforced. */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { everyItem, everyVersion } from '../../functions/demo/harness/stored.ts';
import { isInstalled } from '../support/installed-tools.ts';
import { policies } from '../support/tools/conftest/policies.ts';
import { scratchFolder } from '../support/tools/git/repository.ts';
import { deliverPull, planOf } from './harness/actions.ts';
import { openEmulatorHarness } from './harness/harness.ts';
import { hastyJob } from './harness/hasty-job.ts';
import { allowStacks } from './harness/stack-lines.ts';

const policy = `package terraform

deny_public contains {"msg": sprintf("it is public: %v", [given]), "resource": one.address} if {
	some one in input.resource_changes
	given := one.change.after.input
	given.acl == "public"
}
`;

test.runIf(isInstalled('conftest') && isInstalled('terraform'))(
  'the default branch’s policy denies a stack, although the pull request replaces it',
  async () => {
    const harness = await openEmulatorHarness({
      toolPath: process.env['PATH'] ?? '',
      toolProgram: await hastyJob(),
    });
    onTestFinished(() => harness.stop());
    harness.sim.control.edit('github.push', { branch: 'main', files: { 'policy/main.rego': policy } });
    allowStacks(harness, { protected: true, conftest: {} });
    const files = {
      'release.plan.yaml': planOf('  - { id: net, adapter: terraform, op: root, path: net }\n'),
      'policy/main.rego': policies.denyDelete.rego,
      'net/main.tf': `terraform {\n backend "local" { path = "${join(scratchFolder(onTestFinished), 'state')}" }\n}
resource "terraform_data" "x" { input = { acl = "public", key = sensitive("canary-4f9k") } }\n`,
    };
    harness.sim.control.edit('github.push', { branch: 'public', files });
    const { number, sha } = harness.sim.control.edit('github.open', { branch: 'public' });

    await deliverPull(harness, { number, branch: 'public', sha }, 'opened');
    const run = await harness.runOf(sha, ({ phase, kind }) => phase === 'done' && kind === 'apply');

    const stored = JSON.stringify([await everyVersion(harness, ''), await everyItem(harness)]);
    expect(run.outcome).toBe('failed');
    expect(stored).toContain('denies terraform_data.x in line net: it is public');
    expect(stored).not.toContain('canary');
    expect(harness.emulator.judged().filter(({ allowed }) => !allowed)).toEqual([]);
  },
);
