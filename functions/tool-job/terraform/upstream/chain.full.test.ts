/** Merge previews of roots that read each other, through the engine and the real tools. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isSkippedStack, type LineReport, type RunReport } from '../../../../shared/model/run/report.ts';
import type { RunWithRequest } from '../../../../shared/model/run/run.ts';
import { renderMergeSection } from '../../../../shared/render/github/merge-section.ts';
import { renderTerminal } from '../../../../shared/render/terminal/terminal.ts';
import { openChain } from '../../../../test/support/harness/chain.ts';
import { createHarness } from '../../../../test/support/harness/harness.ts';
import { runRealJobs } from '../../../../test/support/harness/real-jobs.ts';
import { decideOn } from '../../../../test/support/harness/review-once.ts';
import { stackLine, withRoot } from '../../../../test/support/harness/stacks.ts';
import { isInstalled } from '../../../../test/support/installed-tools.ts';

const canary = 'c4nary-of-an-upstream-output';

function open(tool: string) {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-chain-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const harness = createHarness('installation', { registry: withRoot });
  runRealJobs(harness, folder, undefined, process.env['PATH']);
  const config = (id: string): string => `{ path = "${folder}/${id}.tfstate" }`;
  return {
    ...openChain(harness),
    harness,
    folder,
    line: (id: string, after: readonly string[] = [], more: object = {}) =>
      stackLine(id, {}, { tool, ...(after.length > 0 && { depends_on: after }), ...more }),
    root: (id: string, ...code: string[]) => ({
      [`infra/${id}/backend.tf`]: `terraform {\n backend "local" {\n path = "${folder}/${id}.tfstate"\n workspace_dir = "${folder}/${id}"\n}\n}`,
      [`infra/${id}/main.tf`]: code.join('\n'),
    }),
    reads: (id: string): string =>
      `data "terraform_remote_state" "${id}" {\n backend = "local"\n config = ${config(id)}\n}`,
  };
}

const output = (name: string, value: string): string => `output "${name}" { value = ${value} }`;
const uses = (name: string, value: string): string => `resource "terraform_data" "${name}" { input = ${value} }`;
const of = (id: string, name: string): string => `data.terraform_remote_state.${id}.outputs.${name}`;
const secret = (value: string): string => `output "password" {\n value = "${value}"\n sensitive = true\n}`;

const lineOf = ({ lines }: RunReport, id: string): LineReport =>
  lines.find((line) => line.id === id) ?? expect.fail(id);

/** The new `input` of each resource that changes. */
const inputsOf = (report: RunReport, id: string): Record<string, unknown> =>
  Object.fromEntries(
    lineOf(report, id).changes.flatMap(({ label, fields }) =>
      fields.flatMap(({ path, after }) =>
        path === 'input' ? [[label, 'value' in after ? after.value : after.state]] : [],
      ),
    ),
  );

const isMissing = !['terraform', 'tofu', 'terragrunt'].every(isInstalled);

describe.skipIf(isMissing).each(['terraform', 'tofu'])('a merge preview with %s', (tool) => {
  it('plans a dependant with changed, added, removed and unknown outputs', async () => {
    const { harness, release, preview, line, root, reads } = open(tool);
    const lines = [line('net'), line('app', ['net'])];
    const app = (...more: string[]) =>
      root('app', reads('net'), uses('a', of('net', 'name')), uses('p', of('net', 'password')), ...more);
    const net = (...code: string[]) => root('net', secret(`${canary}-old`), ...code);
    await release(lines, { ...net(output('name', '"one"')), ...app() });

    const changed = await preview(lines, {
      ...root(
        'net',
        secret(`${canary}-new`),
        output('name', '"two"'),
        output('added', '"new"'),
        uses('vpc', '1'),
        output('id', 'terraform_data.vpc.id'),
      ),
      ...app(uses('b', of('net', 'added'))),
    });
    expect(inputsOf(changed.report, 'app')).toMatchObject({ 'terraform_data.a': 'two', 'terraform_data.b': 'new' });
    expect(lineOf(changed.report, 'app').upstream).toEqual({ changed: ['net'] });
    expect(changed.conclusion).toBe('success');

    const renamed = await preview(lines, { ...net(output('title', '"one"')), ...app() });
    expect(renamed.conclusion).toBe('failure');
    expect(lineOf(renamed.report, 'app').problem?.message).toContain(
      '(Unsupported attribute) at infra/app/main.tf:5 in terraform_data.a (property name)',
    );

    const unknown = await preview(lines, {
      ...net(
        output('name', '"two"'),
        uses('vpc', '1'),
        output('id', 'terraform_data.vpc.id'),
        output('other', 'terraform_data.vpc.id'),
      ),
      ...app(uses('b', `try(${of('net', 'id')}, "fallback")`)),
    });
    expect(unknown.conclusion).toBe('neutral');
    expect(unknown.report).toMatchObject({
      incomplete: ['app'],
      review: { refusals: ['An approval cannot cover what is not known yet.'] },
    });
    expect(lineOf(unknown.report, 'app').upstream).toEqual({ changed: ['net'], unknown: ['net.id'] });
    expect(inputsOf(unknown.report, 'app')).toMatchObject({ 'terraform_data.a': 'two' });
    const text = renderTerminal(unknown.report, { colour: false, width: 200 });
    expect(text).toMatch(/It uses `net.id`, which is not known until then[\s\S]*Incomplete plan/);
    expect(text).not.toContain('fallback');
    expect(inputsOf(changed.report, 'app')).toHaveProperty(['terraform_data.p']);
    expect(JSON.stringify([changed, renamed, unknown, harness.memory.items(), harness.logged])).not.toContain(canary);
  });

  it('hides a sensitive output of a root that `when_changed` skips', async () => {
    const { harness, release, preview, line, root, reads } = open(tool);
    const lines = [line('net', [], { when_changed: true }), line('app', ['net'])];
    const net = root('net', secret(canary), output('name', '"one"'));
    await release(lines, { ...net, ...root('app') });
    const app = root('app', reads('net'), uses('a', of('net', 'name')), uses('p', of('net', 'password')));
    const { report } = await preview(lines, { ...net, ...app });
    expect(isSkippedStack(lineOf(report, 'net'))).toBe(true);
    expect(inputsOf(report, 'app')).toEqual({ 'terraform_data.a': 'one', 'terraform_data.p': 'sensitive' });
    expect(JSON.stringify([report, harness.memory.items(), harness.logged])).not.toContain(canary);
  });

  it('follows new roots through modules, workspaces, for_each and variables', async () => {
    const { folder, preview, line, root, reads } = open(tool);
    const lines = [
      line('net', [], { workspace: 'prod', outputs: ['id', 'name'] }),
      line('db', ['net']),
      line('app', ['db']),
      line('web', [], { variables: { id: { from: 'net.id' }, name: { from: 'net.name' } } }),
      line('many', ['db']),
    ];
    const { report } = await preview(lines, {
      ...root(
        'net',
        uses('vpc', '1'),
        output('name', '"main"'),
        output('id', 'terraform_data.vpc.id'),
        output('zones', '{ "a$${b}" = "known", c = terraform_data.vpc.id }'),
      ),
      ...root(
        'db',
        'module "m" { source = "../reader" }',
        output('name', '"${module.m.all.name}-db"'),
        output('ids', 'split(",", module.m.all.id)'),
        'resource "terraform_data" "z" {\n for_each = module.m.all.zones\n input = each.value\n}',
      ),
      'infra/reader/main.tf': `data "terraform_remote_state" "any" {
        for_each = { one = "prod" }
        backend = "local"
        workspace = each.value
        config = { workspace_dir = "${folder}/net/" }
      }\n${output('all', 'data.terraform_remote_state.any["one"].outputs')}`,
      ...root('app', reads('db'), 'locals { db = data.terraform_remote_state.db.outputs }', uses('a', 'local.db.name')),
      ...root(
        'web',
        'variable "id" {\n type = string\n validation {\n condition = length(var.id) > 9\n error_message = "Too short."\n}\n}',
        'variable "name" {}',
        uses('a', 'var.name'),
        uses('b', '"in-${var.id}"'),
      ),
      ...root('many', reads('db'), `resource "terraform_data" "each" { for_each = toset(${of('db', 'ids')}) }`),
    });
    expect(report.lines.map(({ id, status, upstream }) => [id, status, upstream?.unknown, upstream?.today])).toEqual([
      ['net', 'create', undefined, undefined],
      ['db', 'create', ['net.id', 'net.zones'], undefined],
      ['app', 'create', undefined, undefined],
      ['web', 'create', ['net.id'], undefined],
      ['many', 'pending', ['db.ids'], undefined],
    ]);
    expect(inputsOf(report, 'db')).toMatchObject({ 'terraform_data.z["a$${b}"]': 'known' });
    expect([inputsOf(report, 'app'), inputsOf(report, 'web')]).toMatchObject([
      { 'terraform_data.a': 'main-db' },
      { 'terraform_data.a': 'main' },
    ]);
    expect(lineOf(report, 'many').upstream?.error).toContain('Invalid for_each argument');
  });

  it('says so if it could read a root only as it is today, and then does not fail', async () => {
    const { folder, release, preview, line, root } = open(tool);
    const lines = [line('net'), line('app', ['net'])];
    const remote = { backend: 'local', config: { path: `${folder}/net.tfstate` } };
    const inJson = { 'infra/app/state.tf.json': JSON.stringify({ data: { terraform_remote_state: { net: remote } } }) };
    await release(lines, {
      ...root('net', output('name', '"one"')),
      ...root('app', uses('a', of('net', 'name'))),
      ...inJson,
    });
    const net = root('net', output('name', '"two"'), output('added', '1'));
    const same = await preview(lines, { ...net, ...root('app', uses('a', of('net', 'name'))), ...inJson });
    expect([same.conclusion, lineOf(same.report, 'app')]).toMatchObject([
      'neutral',
      { status: 'unchanged', upstream: { today: ['net'], dataSources: ['data.terraform_remote_state.net'] } },
    ]);
    const added = await preview(lines, { ...net, ...root('app', uses('a', of('net', 'added'))), ...inJson });
    expect([added.conclusion, lineOf(added.report, 'app').status]).toEqual(['neutral', 'pending']);
  });
});

describe.skipIf(isMissing)('a merge preview with Terragrunt', () => {
  function openUnits() {
    const chain = open('terragrunt');
    const { line, root, preview } = chain;
    const previewUnits = (net: readonly string[], b = '"none"') =>
      preview([line('net'), line('app', ['net'])], {
        ...root('net', ...net),
        ...root('app', 'variable "a" {}', 'variable "b" {}', uses('a', 'var.a'), uses('b', 'var.b')),
        'infra/net/terragrunt.hcl': '',
        'infra/app/terragrunt.hcl': `dependency "net" {
          config_path  = "../net"
          mock_outputs = { name = "mock", id = "mock" }
        }
        inputs = { a = dependency.net.outputs.name, b = ${b} }`,
      });
    return { ...chain, previewUnits };
  }
  const vpc = [output('name', '"two"'), uses('vpc', '1'), output('id', 'terraform_data.vpc.id')];

  it('fails if a dependency lacks an output', async () => {
    const { report, conclusion } = await openUnits().previewUnits([output('title', '"one"')]);
    expect([conclusion, lineOf(report, 'app').problem?.message]).toEqual([
      'failure',
      expect.stringContaining('at infra/app/terragrunt.hcl:5 in dependency.net (property name)'),
    ]);
  });

  it('shows no stand-in for an unknown output', async () => {
    const { report } = await openUnits().previewUnits(vpc, 'upper(dependency.net.outputs.id)');
    expect(lineOf(report, 'app').upstream).toEqual({ changed: ['net'], unknown: ['net.id'] });
    expect(inputsOf(report, 'app')).toEqual({ 'terraform_data.a': 'two', 'terraform_data.b': 'unshown' });
  });

  it('lets one approval release the chain', async () => {
    const { harness, previewUnits, merge } = openUnits();
    const { run, report, conclusion } = await previewUnits(vpc);
    expect([conclusion, inputsOf(report, 'app')]).toMatchObject(['success', { 'terraform_data.a': 'two' }]);
    await decideOn(harness, run as RunWithRequest, 'ann', 'approve');
    await harness.quiet();
    expect((await merge()).outcome).toBe('complete');
  });
});

describe.skipIf(isMissing)('a root that reads a unit’s state without `depends_on`', () => {
  it('is named in the comment of a pull request that changes the unit’s output', async () => {
    const { folder, release, preview, line, root, reads } = open('terraform');
    const files = (cidr: string) => ({
      'infra/root.hcl': `remote_state {
        backend = "local"
        generate = { path = "backend.tf", if_exists = "overwrite" }
        config = { path = "${folder}/\${path_relative_to_include()}.tfstate" }
      }`,
      'infra/net/terragrunt.hcl': 'include "root" { path = find_in_parent_folders("root.hcl") }',
      'infra/net/main.tf': output('cidr', `"${cidr}"`),
      ...root('app', reads('net'), uses('a', of('net', 'cidr'))),
    });
    const lines = (after: string[]) => [
      line('net', [], { tool: 'terragrunt' }),
      line('app', after, { when_changed: true }),
    ];
    await release(lines(['net']), files('/16'));
    const { title, text } = renderMergeSection((await preview(lines([]), files('/17'))).report, 60_000);
    expect(title).toMatch(/^Partly planned/);
    expect(text).toContain('Line app reads the state of line net');
  });
});
