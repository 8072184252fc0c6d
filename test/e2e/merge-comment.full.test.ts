/** A pull request that changes two chained Terraform roots is reviewed on an installation, from its comment alone. */
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { isInstalled } from '../support/installed-tools.ts';
import { scratchFolder, writeFiles } from '../support/tools/git/repository.ts';
import { localBackend } from './differential/layouts.ts';
import { deliverPull, deliverPush, type Pull, stateOf } from './harness/actions.ts';
import { openEmulatorHarness } from './harness/harness.ts';
import { approve } from './harness/stack-lines.ts';

const production = {
  approvers: [{ github: 'robin' }],
  plan_on_pull_request: true,
  approve_on_pull_request: true,
  stacks: {},
  drift: { show: ['terraform_data#input.cidr', 'output#cidr'] },
};
const root = { adapter: 'terraform', op: 'root' };
const plan = {
  version: 1,
  changes: [
    { id: 'network', ...root, path: 'network', outputs: ['cidr'] },
    { id: 'app', ...root, path: 'app', variables: { cidr: { from: 'network.cidr' } } },
  ],
};

const network = (cidr: string, note: string): string => `
resource "terraform_data" "vpc" { input = { cidr = "${cidr}", note = "${note}" } }
output "cidr" { value = "${cidr}" }
`;
const app = `
variable "cidr" {}
resource "terraform_data" "firewall" { input = { cidr = var.cidr } }
resource "terraform_data" "server" { triggers_replace = var.cidr }
`;
const queue = 'resource "terraform_data" "queue" {}\n';
const guard = `resource "terraform_data" "guard" {
  lifecycle {
    precondition {
      condition     = var.cidr == "10.0.0.0/16"
      error_message = "CANARY-error \${var.cidr}"
    }
  }
}
`;

it.skipIf(!isInstalled('terraform'))(
  'two chained roots are reviewed from the comment alone',
  async () => {
    const base = scratchFolder();
    writeFiles(base, { 'live/.keep': '' });
    const harness = await openEmulatorHarness({ toolPath: process.env['PATH'] ?? '' });
    onTestFinished(() => harness.stop());
    const { control } = harness.sim;
    const send = (...event: Parameters<typeof control.webhook>) =>
      control.deliver(harness.webhookUrl, control.webhook(...event), harness.webhookSecret);
    const push = (branch: string, roots: Record<string, string>, more = {}): string => {
      const files = Object.entries(roots).map(([name, text]) => [`${name}/main.tf`, localBackend(base, name) + text]);
      return control.edit('github.push', { branch, files: { ...Object.fromEntries(files), ...more } }).sha;
    };
    const commentAfterPlan = async (pull: Pull): Promise<string> => {
      await harness.runOf(pull.sha, undefined, 300_000);
      const comments = (await stateOf(harness, pull)).comments.filter(({ author }) => author.endsWith('[bot]'));
      expect(comments).toEqual([expect.anything()]);
      const body = comments[0]?.body ?? '';
      expect(body).toContain(`Commit \`${pull.sha.slice(0, 7)}\``);
      expect(body).not.toContain('CANARY');
      return body;
    };

    // The first release asks once for each root, because `app` needs an output that does not exist yet.
    const policy = { version: 1, events: { pull_request: [] }, environments: { production } };
    const settings = { 'lockkeeper.yaml': JSON.stringify(policy), 'release.plan.yaml': JSON.stringify(plan) };
    const released = push('main', { network: network('10.0.0.0/16', 'CANARY-old'), app: app + queue }, settings);
    await send('push', { branch: 'main' });
    for (let asked = 0; ;) {
      const run = await harness.runOf(
        released,
        ({ phase, approval }) => phase === 'done' || (phase === 'awaiting' && approval.request.q > asked),
        300_000,
      );
      expect(run.outcome ?? 'complete').toBe('complete');
      if (run.phase !== 'awaiting') break;
      asked = run.approval.request.q;
      await approve(harness, run);
    }

    // The new range breaks a condition in the root that depends on it.
    const changed = network('10.1.0.0/16', 'CANARY-new');
    const sha = push('wider', { network: changed, app: app + guard });
    const broken = { number: control.edit('github.open', { branch: 'wider' }).number, branch: 'wider', sha };
    await deliverPull(harness, broken, 'opened');
    const failure = await commentAfterPlan(broken);
    expect(failure).toContain('### ❌ Lockkeeper, `production` after merge: Plan failed at app');
    expect(failure).toMatch(/Condition failed at app\/main\.tf:\d+ in terraform_data\.guard/);

    const fixed = { ...broken, sha: push('wider', { app }) };
    await deliverPush(harness, fixed, broken.sha);
    const comment = await commentAfterPlan(fixed);
    for (const part of [
      '### 🗑️ Lockkeeper, `production` after merge: 1 to delete, 1 to replace, 2 to update.',
      '**delete** `terraform_data.queue` (line `app`)',
      '**delete and create** `terraform_data.server`',
      '`input.note`',
    ])
      expect(comment).toContain(part);
    expect(comment).toMatch(/`terraform_data\.vpc`[^✏]*`input\.cidr`: `10\.0\.0\.0\/16` → `10\.1\.0\.0\/16`/u);
    expect(comment).toMatch(/`terraform_data\.firewall`[^✏]*`input\.cidr`: `10\.0\.0\.0\/16` → `10\.1\.0\.0\/16`/u);
    expect(readFileSync(`${base}/live/app.tfstate`, 'utf8')).not.toContain('10.1.0.0/16');

    const [, body = ''] = /To approve, comment `(.+?)`/.exec(comment) ?? [];
    await send('issue_comment.created', { number: fixed.number, sender: 'robin', body });
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(await commentAfterPlan(fixed)).toContain('Approved by robin');

    const merged = control.edit('github.merge', { number: fixed.number }).sha;
    await send('push', { branch: 'main' });
    await deliverPull(harness, fixed, 'closed');
    expect((await harness.runOf(merged, undefined, 300_000)).outcome).toBe('complete');
    expect(readFileSync(`${base}/live/app.tfstate`, 'utf8')).toContain('10.1.0.0/16');
    expect((await stateOf(harness, fixed)).comments[0]?.body).toContain('after merge: Merged.');
  },
  900_000,
);
