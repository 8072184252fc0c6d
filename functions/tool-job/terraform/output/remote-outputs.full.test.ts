/** A job learns from the checkout and the tool alone which outputs of another root are sensitive. */
import { describe, expect, it } from 'vitest';
import type { ToolOutcome, ToolWork } from '../../../../shared/model/iac/tool-work.ts';
import { isInstalled } from '../../../../test/support/installed-tools.ts';
import { openJobFixture, workOn } from '../../job.fixture.ts';

const canary = 'c4nary';

const upstream = (version: string): string => `
  output "vpc" { value = "vpc-${version}" }
  output "secret_arn" { value = "arn-${version}" }
  output "word" {
    value     = "${canary}-word-${version}"
    sensitive = true
  }
  output "login" {
    value     = { user = "${canary}-user-${version}", codes = ["${canary}-code-${version}"] }
    sensitive = true
  }`;

const names = ['vpc', 'secret_arn', 'word', 'login'];

function open(tool: string, more = '') {
  const fixture = openJobFixture();
  const state = (id: string): string => `path = "${fixture.folder}/${id}.tfstate"`;
  const backend = (id: string): string => `terraform {\n backend "local" { ${state(id)} }\n}\n`;
  const isUnit = tool === 'terragrunt';
  const reads = isUnit
    ? 'variable "net" { type = any }\nlocals { net = var.net }'
    : `data "terraform_remote_state" "net" {\n backend = "local"\n config = { ${state('net')} }\n}
       locals { net = data.terraform_remote_state.net.outputs }`;
  const uses = names.map((name) => `resource "terraform_data" "${name}" { input = local.net.${name} }`);
  async function job(path: string, net: string, work: Partial<ToolWork>, app = [reads, ...uses]): Promise<ToolOutcome> {
    const source = await fixture.source({
      'net/main.tf': backend('net') + net,
      'app/main.tf': backend('app') + [more, ...app].join('\n'),
      ...(isUnit && {
        'net/terragrunt.hcl': '',
        'app/terragrunt.hcl': 'dependency "net" { config_path = "../net" }\ninputs = { net = dependency.net.outputs }',
      }),
    });
    const root = { path, varFiles: [] };
    return fixture.job(workOn(source, { tool, root, show: ['*'], diff: true, discardsPlan: true, ...work }));
  }
  const apply = async (path: string, version: string): Promise<ToolOutcome> => {
    const outcome = await job(path, upstream(version), { do: 'plan-and-apply' });
    expect(outcome.did, outcome.toolOutput).toBe('applied');
    return outcome;
  };
  return { job, apply, reads };
}

function expectShown(outcome: ToolOutcome, ...values: string[]): void {
  const changes = outcome.did === 'failed' ? expect.fail(outcome.toolOutput) : outcome.plan?.changes;
  expect(JSON.stringify(outcome)).not.toContain(canary);
  for (const value of values) expect(JSON.stringify(changes)).toContain(value);
}

const tools = ['terraform', 'tofu', 'terragrunt'];

describe.skipIf(!tools.every(isInstalled))('a dependant', () => {
  it.each(tools)('hides sensitive outputs before and after a rotation, with %s [SEC-7210]', async (tool) => {
    const { job, apply } = open(tool);
    await apply('net', 'one');
    expectShown(await apply('app', 'one'), 'vpc-one');
    await apply('net', 'two');
    expectShown(await job('app', upstream('two'), { lock: false }), 'vpc-one', 'vpc-two', 'arn-one', 'arn-two');
  });

  it('hides them in an error, and when it stops reading them', async () => {
    const { job, apply, reads } = open('terraform');
    await apply('net', 'one');
    await apply('app', 'one');
    const failed = await job('app', upstream('one'), {}, [reads, 'output "n" { value = tonumber(local.net.word) }']);
    expect(failed.toolOutput).toContain('cannot convert "[REDACTED]"');
    expectShown(await job('app', upstream('one'), {}, []), 'vpc-one');
    expectShown(await job('app', '', {}, []));
  });

  it('hides them if its plan is encrypted', async () => {
    const { job, apply } = open(
      'tofu',
      `terraform {
        encryption {
          key_provider "pbkdf2" "own" { passphrase = "only for this one test" }
          method "aes_gcm" "own" { keys = key_provider.pbkdf2.own }
          plan { method = method.aes_gcm.own }
        }
      }`,
    );
    await apply('net', 'one');
    await apply('app', 'one');
    await apply('net', 'two');
    expectShown(await job('app', upstream('two'), {}), 'vpc-one', 'vpc-two');
    expectShown(await job('app', upstream('two'), {}, []), 'vpc-one');
  });
});
