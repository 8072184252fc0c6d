import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fakeToolRead } from '../../../../shared/iac/definition/drift-reader.fixture.ts';
import { stackTool, stackTools } from '../../../../shared/iac/stack-tools.ts';
import { readTerraform } from '../../../../shared/iac/terraform/cli/read-root.ts';
import { versionFault } from '../../../../shared/iac/values/version.ts';
import type { StackLine } from '../../../../shared/model/op/kinds.ts';
import { runCommand } from '../../../../shared/platform/secrets/run-command.ts';
import { isInstalled } from '../../../../test/support/installed-tools.ts';

const environment = {
  PATH: process.env['PATH'] ?? '',
  HOME: tmpdir(),
  CHECKPOINT_DISABLE: '1',
  TF_CLI_CONFIG_FILE: '/dev/null',
};
const installedTools = (['terraform', 'tofu'] as const).filter(isInstalled).flatMap((tool) => {
  try {
    const output = execFileSync(tool, ['version', '-json'], {
      env: environment,
      stdio: ['ignore', 'pipe', 'ignore'],
    }).toString();
    const { terraform_version: version } = JSON.parse(output) as { terraform_version: string };
    return versionFault(stackTool(tool), version, undefined) === undefined ? [{ tool, version }] : [];
  } catch {
    return [];
  }
});

it(`says what real tool these tests ran with: ${installedTools.map(({ tool, version }) => `${tool} ${version}`).join(', ') || 'none, nothing below was run'}`, () => {
  expect(Object.keys(stackTools)).toContain(installedTools[0]?.tool ?? 'terraform');
});

describe.each(installedTools)('$tool $version in a user’s folder', ({ tool }) => {
  let folder: string;
  let scratch: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'root-'));
    scratch = mkdtempSync(join(tmpdir(), 'scratch-'));
    mkdirSync(join(folder, 'inner'));
    writeFileSync(join(folder, 'inner/main.tf'), 'resource "terraform_data" "child" { input = 1 }\n');
    writeFileSync(
      join(folder, 'main.tf'),
      `variable "password" { sensitive = true }
resource "terraform_data" "pool" {
  count = 2
  input = "p\${count.index}"
}
resource "terraform_data" "secretive" { input = var.password }
module "inner" { source = "./inner" }
`,
    );
    const values = JSON.stringify({ password: 'CANARY-of-a-variable' });
    writeFileSync(join(scratch, 'values.tfvars.json'), values);
  });
  afterAll(() => {
    for (const one of [folder, scratch]) rmSync(one, { recursive: true });
  });

  const flags = (...args: string[]) =>
    execFileSync(tool, args, { cwd: folder, env: environment, stdio: ['ignore', 'pipe', 'pipe'] }).toString();
  const reading = (more: Partial<StackLine> = {}, read: 'plan' | 'state' = 'plan') =>
    readTerraform(
      fakeToolRead({ tool, ...more }, [], {
        read,
        folder,
        scratch,
        environment,
        call: (args, variables = {}) =>
          runCommand({
            program: tool,
            args,
            folder,
            environment: { ...environment, ...variables },
            timeoutMs: 120_000,
            mostBytes: 10_000_000,
          }),
      }).request,
    );

  /** Lists every file and folder with its content. */
  function contents(at = folder): string[] {
    return readdirSync(at, { withFileTypes: true }).flatMap((entry) => {
      const path = join(at, entry.name);
      return entry.isDirectory()
        ? [path, ...contents(path)]
        : [`${path} ${createHash('sha256').update(readFileSync(path)).digest('hex')} ${statSync(path).mtimeMs}`];
    });
  }

  it('reports an uninitialized root without initializing it', async () => {
    const before = contents();
    const { records, unread } = await reading();
    expect(records).toEqual([expect.objectContaining({ address: 'network', status: 'not-observed' })]);
    expect(unread).toContain(`run \`${tool} init\` in infra`);
    expect(contents()).toEqual(before);
  });

  it('reports pending before the first apply and in sync after, leaving the folder unchanged', async () => {
    flags('init', '-input=false');
    const before = contents();
    const statusOf = async (...more: Parameters<typeof reading>) =>
      Object.fromEntries((await reading(...more)).records.map(({ address, status }) => [address, status]));
    expect(await statusOf()).toEqual({
      'module.inner.terraform_data.child': 'pending',
      'terraform_data.pool[0]': 'pending',
      'terraform_data.pool[1]': 'pending',
      'terraform_data.secretive': 'pending',
    });
    expect(contents()).toEqual(before);
    flags('apply', '-auto-approve', '-input=false', `-var-file=${join(scratch, 'values.tfvars.json')}`);
    const applied = contents();
    expect(new Set(Object.values(await statusOf()))).toEqual(new Set(['in-sync']));
    expect(new Set(Object.values(await statusOf({}, 'state')))).toEqual(new Set(['recorded']));
    expect(JSON.stringify((await reading()).records)).not.toContain('CANARY');
    expect(contents()).toEqual(applied);
  });

  it('reads while the state is locked (drift-locked)', async () => {
    const lock = join(folder, '.terraform.tfstate.lock.info');
    writeFileSync(lock, JSON.stringify({ ID: 'x', Operation: 'OperationTypeApply', Who: 'somebody' }));
    expect((await reading()).read).toBe('plan');
    expect(contents().some((entry) => entry.startsWith(lock))).toBe(true);
    rmSync(lock);
  });

  it('falls back to the state if the plan fails', async () => {
    const further = join(folder, 'further.tf');
    writeFileSync(further, 'variable "nobody_sets_it" { description = "CANARY" }\n');
    const { records, read, notes } = await reading();
    rmSync(further);
    expect({ read, fellBackFrom: new Set(records.map(({ fellBackFrom }) => fellBackFrom)) }).toEqual({
      read: 'state',
      fellBackFrom: new Set(['plan']),
    });
    expect(JSON.stringify([records, notes])).not.toContain('CANARY');
  });

  it('fails for a missing workspace without creating it', async () => {
    const before = contents();
    await expect(reading({ root: { path: 'infra', stack: 'blue', varFiles: [] } })).rejects.toMatchObject({
      code: 'no-drift-read',
    });
    expect(contents()).toEqual(before);
  });

  it('uses the default workspace, whichever is selected', async () => {
    flags('workspace', 'new', 'green');
    expect(new Set((await reading()).records.map(({ status }) => status))).toEqual(new Set(['in-sync']));
    expect(
      new Set(
        (await reading({ root: { path: 'infra', stack: 'green', varFiles: [] } })).records.map(({ status }) => status),
      ),
    ).toEqual(new Set(['pending']));
    expect(flags('workspace', 'show').trim()).toBe('green');
  });
});
