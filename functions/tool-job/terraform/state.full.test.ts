/** What real tools must not be allowed to do to a state: write to an unexpected one, ignore files, apply mocks or print old secrets. */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { stateId } from '../../../shared/model/iac/state-facts.ts';
import type { Tool, ToolOutcome, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { isInstalled } from '../../../test/support/installed-tools.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';

const isMissing = !['terraform', 'tofu', 'terragrunt'].every(isInstalled);

function openRoot(tool: Tool) {
  const fixture = openJobFixture();
  const backend = (name: string): string => `terraform {\n backend "local" { path = "${fixture.folder}/${name}" }\n}`;
  const files: Record<string, string> = { 'stack/backend.tf': backend('state'), 'stack/terragrunt.hcl': '' };
  const job = async (more: Partial<ToolWork> = {}): Promise<ToolOutcome> =>
    fixture.job(workOn(await fixture.source(files), { tool, ...more }));
  return { state: `${fixture.folder}/state`, backend, files, job };
}

const applies = { do: 'plan-and-apply' } as const;

describe.skipIf(isMissing)('with real tools', () => {
  it.each(['terraform', 'tofu', 'terragrunt'] as const)(
    '%s writes only to the expected state, and reports what it left',
    async (tool) => {
      const { state, backend, files, job } = openRoot(tool);
      files['stack/main.tf'] = 'resource "terraform_data" "db" {}';
      const first = await job({ ...applies, expects: 'none' });
      expect([first, existsSync(state)]).toMatchObject([
        { cause: 'state-unexpected', observed: { resources: [] } },
        false,
      ]);
      const second = await job({ ...applies, expects: stateId(first.observed ?? expect.fail()) });
      const { lineage } = JSON.parse(readFileSync(state, 'utf8')) as { lineage: string };
      expect(second).toMatchObject({
        did: 'applied',
        observed: { location: first.observed?.location, lineage, resources: [expect.any(String)] },
      });
      const expects = stateId(second.observed ?? expect.fail());
      files['stack/main.tf'] = '';
      expect(await job({ ...applies, expects, deletable: [] })).toMatchObject({ cause: 'deletes-existing' });
      files['stack/backend.tf'] = backend('other');
      const moved = await job({ ...applies, destroys: true, expects });
      expect(moved).toMatchObject({ cause: 'state-unexpected' });
      expect(moved.observed?.location).not.toBe(first.observed?.location);
    },
  );

  it.each<[Tool, string, Partial<ToolWork>]>([
    ['terraform', 'stack/db.tofu.json', {}],
    ['terraform', 'parts/db.tofu', { destroys: true }],
    ['terragrunt', 'stack/db.tofu', { environment: { TG_TF_PATH: 'terraform' } }],
  ])('%s refuses %s', async (tool, file, more) => {
    const { files, job } = openRoot(tool);
    Object.assign(files, {
      'stack/main.tf': 'module "m" { source = "../parts" }',
      'parts/db.tf': '',
      [file]: file.endsWith('json') ? '{}' : '',
    });
    expect(await job(more)).toMatchObject({
      cause: 'source-unusable',
      message: expect.stringContaining(`would ignore ${file}`),
    });
  });

  it('terragrunt plans with real outputs only, and names the mocks if one is needed', async () => {
    const { backend, files, job } = openRoot('terragrunt');
    Object.assign(files, {
      'net/backend.tf': backend('net'),
      'net/terragrunt.hcl': '',
      'net/main.tf': 'output "ids" { value = { a = "real" } }',
    });
    await job({ ...applies, root: { path: 'net', varFiles: [] } });
    files['stack/main.tf'] = 'variable "x" { type = map(string) }\noutput "x" { value = var.x }';
    function plan(setting: string, output: string): Promise<ToolOutcome> {
      const mocks = 'mock_outputs = {\n ids = { b = "mock" }\n more = { c = "mock" }\n}';
      files['shared.hcl'] = `dependency "n" {\n config_path = "../net"\n ${mocks}\n ${setting}\n}`;
      files['stack/terragrunt.hcl'] =
        `include "s" { path = "../shared.hcl" }\ninputs = { x = dependency.n.outputs.${output} }`;
      return job();
    }
    const merged = await plan('mock_outputs_merge_strategy_with_state = "deep_map_only"', 'ids');
    expect(merged, merged.toolOutput).toMatchObject({ plan: { outputs: { x: { value: '{"a":"real"}' } } } });
    for (const setting of [
      'mock_outputs_merge_strategy_with_state = "shallow"',
      'mock_outputs_merge_with_state = true',
      'enabled = false',
      'skip_outputs = true',
    ]) {
      const outcome = await plan(setting, 'more');
      expect(outcome, outcome.toolOutput).toMatchObject({
        did: 'failed',
        message: expect.stringContaining('mock_outputs'),
      });
    }
  });

  it('a value that a secret replaces is masked, also encoded and in a resource that is deleted', async () => {
    const { files, job } = openRoot('terraform');
    const kept =
      'variable "key" {}\nresource "terraform_data" "a" { input = { at = "db/${var.key}/x", coded = base64encode(var.key) } }';
    files['stack/main.tf'] = `${kept}\nresource "terraform_data" "b" { input = var.key }`;
    await job({ ...applies, variables: { key: 'CANARY-old' } });
    files['stack/main.tf'] = kept;
    const outcome = await job({
      variables: { key: 'fresh-value' },
      secretVariables: ['key'],
      diff: true,
      show: ['*'],
      discardsPlan: true,
    });
    expect(outcome).toMatchObject({
      plan: { diff: expect.stringContaining('"db/[REDACTED]/x" -> "db/[REDACTED]/x"') },
    });
    expect(JSON.stringify(outcome)).not.toMatch(new RegExp(`CANARY|${btoa('CANARY')}`));
  });
});
