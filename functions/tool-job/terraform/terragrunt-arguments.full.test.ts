/** A unit's `extra_arguments` beside a saved plan, with the real Terragrunt and both engines. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ToolOutcome, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { missingForRoots } from '../../../test/support/installed-tools.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';

const block = (body: string, commands = 'get_terraform_commands_that_need_vars()'): string =>
  `extra_arguments "team" {\n commands = ${commands}\n ${body}\n}`;
const passing = (...args: string[]): string => block(`arguments = ${JSON.stringify(args)}`);
const applies = { do: 'plan-and-apply' } as const;

function openUnit(engine: string) {
  const fixture = openJobFixture();
  const [state, hooked] = [join(fixture.folder, 'state'), join(fixture.folder, 'hooked')];
  const hook = `before_hook "mark" {\n commands = ["apply"]\n execute = ["touch", "${hooked}"]\n}`;
  const files: Record<string, string> = {
    'stack/backend.tf': `terraform {\n backend "local" { path = "${state}" }\n}`,
    'stack/main.tf': 'variable "team" { default = "none" }\nresource "terraform_data" "a" { input = var.team }',
    'stack/team.tfvars': 'team = "CANARY-team"',
    'stack/terragrunt.hcl': 'include "root" { path = find_in_parent_folders("root.hcl") }',
  };
  async function job(settings: string, more: Partial<ToolWork> = {}): Promise<ToolOutcome> {
    const source = await fixture.source({ ...files, 'root.hcl': `terraform {\n${settings}\n${hook}\n}` });
    return fixture.job(
      workOn(source, { tool: 'terragrunt', drift: false, environment: { TG_TF_PATH: engine }, ...more }),
    );
  }
  return { job, files, saved: () => readFileSync(state, 'utf8'), hasWritten: () => [state, hooked].some(existsSync) };
}

describe.skipIf(missingForRoots().length > 0).each(['terraform', 'tofu'])('with %s', (engine) => {
  it.each([
    [passing('-var', 'team=CANARY-$${x}'), '"-var=name=value"'],
    [passing('-var-file', 'team.tfvars'), '"-var-file=file"'],
    [passing('-detailed-exitcode').replace(/get_.*/, '["apply"]'), 'without "apply" in `commands`'],
    [block('env_vars = { TF_CLI_ARGS_apply = "-out=file" }'), 'refuses beside a saved plan'],
  ])('the plan refuses what the apply would fail on: %j', async (settings, advice) => {
    const { job, hasWritten } = openUnit(engine);
    for (const more of [{}, applies]) {
      const outcome = await job(settings, more);
      expect(outcome).toMatchObject({ cause: 'plan-failed', message: expect.stringContaining(advice) });
      expect(outcome).toMatchObject({ message: expect.not.stringContaining('CANARY') });
    }
    expect(hasWritten()).toBe(false);
  });

  it('applies the advised forms, and the arguments that the engine accepts beside a plan', async () => {
    const { job, saved } = openUnit(engine);
    const others = ['-target', 'terraform_data.a', '-replace=terraform_data.a', '-refresh=false', '-parallelism', '2'];
    for (const [args, value] of [
      [['-var=team=platform'], 'platform'],
      [['-var-file=team.tfvars', ...others], 'CANARY-team'],
    ] as const) {
      expect(await job(passing(...args), applies)).toMatchObject({ did: 'applied', differs: [] });
      expect(saved()).toContain(value);
    }
    expect(await job(passing('-var=team=x', '-destroy'), applies)).toMatchObject({ did: 'applied', resources: [] });
  });

  it('still scans such a unit, and releases it while it has nothing to apply', async () => {
    const { job } = openUnit(engine);
    expect(await job(passing('-var', 'team=a'), { drift: true, lock: false })).toMatchObject({ did: 'planned' });
    await job(passing('-var=team=a'), applies);
    expect(await job(passing('-var', 'team=a'), applies)).toMatchObject({ did: 'applied', changes: [] });
  });

  it('warns of variables that only the apply would get', async () => {
    const { warnings } = await openUnit(engine).job(block('arguments = ["-var=team=a"]', '["apply"]'));
    expect(warnings).toMatchObject([{ message: expect.stringContaining('Add "plan" to `commands`') }]);
  });

  it.each([
    ['variable "v" { ephemeral = true }\nresource "terraform_data" "a" { input = "file" }', ''],
    [
      'variable "v" { type = map(string) }\nresource "terraform_data" "a" { input = var.v }',
      'inputs = { v = { a = "inputs" } }',
    ],
  ])('gives the apply the variables that the engine needs again: %j', async (main, inputs) => {
    const { job, files, saved } = openUnit(engine);
    Object.assign(files, { 'stack/main.tf': main, 'stack/team.tfvars': 'v = { a = "file" }' });
    files['stack/terragrunt.hcl'] += `\n${inputs}`;
    const settings = block('optional_var_files = ["team.tfvars", "absent.tfvars"]');
    expect(await job(settings, applies)).toMatchObject({ did: 'applied', differs: [] });
    expect(saved()).toContain('"file"');
  });

  it('says that nothing was applied only if the apply failed before its first step', async () => {
    const failing = (when: string): string => `${when}_hook "fail" {\n commands = ["apply"]\n execute = ["false"]\n}`;
    const { job } = openUnit(engine);
    expect(await job(failing('before'), applies)).toMatchObject({ cause: 'apply-failed', unwritten: true });
    const late = await job(failing('after'), applies);
    expect(late).toMatchObject({ cause: 'apply-failed', done: ['terraform_data.a'] });
    expect(late).not.toHaveProperty('unwritten');
  });
});
