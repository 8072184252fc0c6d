/** Local and CI runs give a stack or a command the policy's role, with real git and Terraform. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { jsonService } from '../../../../../infra/local/aws/json-service.ts';
import { roleService } from '../../../../../infra/local/aws/role-service.ts';
import { listenOnLoopback } from '../../../../../shared/platform/loopback.ts';
import { isInstalled } from '../../../../../test/support/installed-tools.ts';
import { openTeam } from '../../../state-copy/team.fixture.ts';

const own = 'arn:aws:iam::000000000000:role/lockkeeper-stack-write';

const lines = {
  command: (script: string, env?: object) => ({ adapter: 'command', op: 'run', run: script, env }),
  stack: () => ({ adapter: 'terraform', op: 'root', path: 'infra' }),
};

async function project(kind: keyof typeof lines, role: string, keys?: { AWS_ACCESS_KEY_ID: string }) {
  const outside = mkdtempSync(join(tmpdir(), 'lockkeeper-target-'));
  const seen = join(outside, 'seen');
  const script = `echo $AWS_SECRET_ACCESS_KEY | tee ${seen}`;
  const sts = await listenOnLoopback(jsonService({}, roleService()));
  const preview = {
    commands: { role },
    stacks: { plan_role: role.replace('write', 'read'), apply_role: role, secrets: keys },
  };
  const team = openTeam(
    {
      'release.plan.yaml': JSON.stringify({
        version: 1,
        changes: [
          { id: 'work', ...lines[kind](script, keys && { AWS_ACCESS_KEY_ID: { secret: keys.AWS_ACCESS_KEY_ID } }) },
        ],
      }),
      'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview } }),
      'infra/main.tf': `terraform {
  backend "local" { path = "${outside}/state" }
}
resource "terraform_data" "work" {
  provisioner "local-exec" { command = "${script}" }
}
`,
    },
    {
      PATH: process.env['PATH'],
      AWS_ENDPOINT_URL: sts.url,
      AWS_REGION: 'eu-west-1',
      AWS_ACCESS_KEY_ID: 'AKIACALLER',
      AWS_SECRET_ACCESS_KEY: 'canary-caller-key',
    },
  );
  onTestFinished(async () => {
    await sts.close();
    team.remove();
    rmSync(outside, { recursive: true });
  });
  return { ...team, seen: () => (existsSync(seen) ? readFileSync(seen, 'utf8').trim() : undefined) };
}

describe.for(['command', 'stack'] as const)('a %s', (kind) => {
  it.skipIf(kind === 'stack' && !isInstalled('terraform'))('gets the role’s key, which is masked', async () => {
    const { run, seen, notes } = await project(kind, own);
    const result = await run('apply --pr 1');
    expect([result.report?.status, seen()]).toEqual(['complete', `secret-of-${own}`]);
    expect(JSON.stringify([result, notes])).not.toMatch(/secret-of-|canary-caller-key/);
  });

  it('fails at once if STS cannot be reached', async () => {
    const { apply, seen } = await project(kind, own);
    const closed = await listenOnLoopback(jsonService({}, roleService()));
    await closed.close();
    expect(await apply('--pr 1', { AWS_ENDPOINT_URL: closed.url })).toEqual({
      work: expect.stringMatching(/STS did not answer: .*ECONNREFUSED/),
    });
    expect(seen()).toBeUndefined();
  });

  it('does not run if the role refuses the caller', async () => {
    const { apply, seen } = await project(kind, own.replace('000000000000', '111122223333'));
    expect(await apply('--pr 1')).toEqual({ work: expect.stringMatching(/cannot be assumed: AccessDenied/) });
    expect(seen()).toBeUndefined();
  });
});

it('warns where a role replaces a key of the policy or of a line', async () => {
  const { run } = await project('command', own, { AWS_ACCESS_KEY_ID: 'env://OTHER_KEY' });
  expect(JSON.stringify((await run('validate')).document)).toContain('credentials replace this key');
  const { report } = await run('plan --pr 1', { OTHER_KEY: 'AKIAOTHERACCOUNT' });
  expect(JSON.stringify(report)).toContain('replace the AWS key of line work');
});
