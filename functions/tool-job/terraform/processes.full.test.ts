/** Which processes a job starts with real tools, and that leaving one out changes no result. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stateId } from '../../../shared/model/iac/state-facts.ts';
import type { ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { isInstalled } from '../../../test/support/installed-tools.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';

const pathOf = (tool: string) => spawnSync('sh', ['-c', `command -v ${tool}`], { encoding: 'utf8' }).stdout.trim();
const applies = { do: 'plan-and-apply' } as const;

function openRoot(tool: 'terraform' | 'tofu') {
  const fixture = openJobFixture();
  const [bin, calls, state] = [
    join(fixture.folder, 'bin'),
    join(fixture.folder, 'calls'),
    join(fixture.folder, 'state'),
  ];
  mkdirSync(bin);
  /** @param before shell code to run before one of the tool's commands. */
  async function job(main: string, more: Partial<ToolWork> = {}, before: Record<string, string> = {}) {
    const hooks = Object.entries(before).map(([command, code]) => `[ "$1" = ${command} ] && ${code}\n`);
    const script = `#!/bin/sh\necho "$1" >>${calls}\n${hooks.join('')}exec ${pathOf(tool)} "$@"\n`;
    writeFileSync(join(bin, tool), script, { mode: 0o755 });
    writeFileSync(calls, '');
    const source = await fixture.source({
      'stack/main.tf': `terraform {\n backend "local" { path = "${state}" }\n}\n${main}`,
    });
    const work = workOn(source, { tool, drift: false, ...more });
    const outcome = await fixture.job(work, work.asks && (({ accept }) => accept()), { programs: [bin] });
    return { outcome, calls: readFileSync(calls, 'utf8').replace('version\n', '').trim().replaceAll('\n', ' ') };
  }
  return { job, state, saved: () => readFileSync(state, 'utf8') };
}

const root = `
resource "terraform_data" "a" { for_each = toset(["x y", "z"]) }
resource "terraform_data" "b" { count = 1 }
output "ids" { value = [for one in terraform_data.a : one.id] }
output "big" { value = 12345678901234567890123 }
output "key" {
  value     = "CANARY-output"
  sensitive = true
}
`;

describe.each(['terraform', 'tofu'] as const)('%s', (tool) => {
  const withTool = it.skipIf(!isInstalled(tool));

  withTool('an unchanged root is planned but not applied, with the results that `show` gives', async () => {
    const { job, saved } = openRoot(tool);
    const first = await job(root, applies);
    expect(first.calls).toBe('init state plan show apply state');
    const before = saved();
    const again = await job(root, applies);
    expect([again.calls, saved()]).toEqual(['init state plan', before]);
    const scan = await job(root, { drift: true });
    expect(scan.calls).toBe('init state plan show');
    const { outputs, state } = scan.outcome.did === 'planned' ? scan.outcome.plan : expect.fail();
    const resources = ['terraform_data.a["x y"]', 'terraform_data.a["z"]', 'terraform_data.b[0]'];
    expect(outputs).toMatchObject({ big: { value: '12345678901234567890123' }, key: { sensitive: true } });
    expect(first.outcome).toMatchObject({ did: 'applied', outputs, state, resources, differs: [] });
    expect(again.outcome).toMatchObject({ did: 'applied', outputs, state, resources, changes: [], plan: { outputs } });
    expect(again.outcome.toolOutput).toContain('terraform_data.b[0]: Refreshing state...\n');
  });

  withTool('a piece that the configuration cuts from a secret is in no diff', async () => {
    const secret = createHash('sha512').update('CANARY').digest('base64url');
    const main = `variable "key" {}
      resource "terraform_data" "cut" { input = substr(var.key, 20, 40) }
      resource "terraform_data" "plain" { input = "a value that is no secret" }`;
    const secrets = { variables: { key: secret }, secretVariables: ['key'] };
    const { outcome } = await openRoot(tool).job(main, { ...secrets, diff: true, show: ['*'] });
    expect(outcome).toMatchObject({ plan: { diff: expect.stringMatching(/"\[REDACTED]".*is no secret/s) } });
    expect(JSON.stringify(outcome)).not.toContain(secret.slice(30, 50));
  });

  withTool('a secret that two provisioners wrap at the same time is masked', async () => {
    const secret = createHash('shake256', { outputLength: 200 }).update('CANARY').digest('hex');
    const main = `variable "key" {}
      resource "terraform_data" "a" {
        count = 2
        provisioner "local-exec" {
          command     = "echo begun; printf %s $KEY | base64 | while read -r line; do echo $line; sleep 0.01; done"
          environment = { KEY = var.key }
        }
      }`;
    const { outcome } = await openRoot(tool).job(main, {
      ...applies,
      variables: { key: secret },
      secretVariables: ['key'],
    });
    expect(outcome.toolOutput).toMatch(/terraform_data\.a\[1\]: provisioner output:\n.*\nbegun\n\[REDACTED\]/);
    expect(outcome.toolOutput).toMatch(/a\[1\]: provisioner output:.*a\[1\]: \(local-exec\) Provisioning complete/s);
    expect(
      btoa(secret)
        .match(/.{12}/g)
        ?.filter((part) => outcome.toolOutput.includes(part)),
    ).toEqual([]);
  });

  withTool('a state that the last apply left is recognized without a pull, and any other is read', async () => {
    const { job, state, saved } = openRoot(tool);
    const main = 'resource "terraform_data" "a" {}\nresource "terraform_data" "b" {}\n';
    const { observed = expect.fail() } = (await job(main, { ...applies, expects: 'none', asks: true })).outcome;
    const known = { ...applies, expects: stateId(observed), lastSeen: observed.content ?? expect.fail() };
    expect(await job(main, known)).toMatchObject({ calls: 'init plan', outcome: { did: 'applied', observed } });
    const ordered = await job(main.replace('{}', '{ depends_on = [terraform_data.b] }'), {
      ...known,
      listsStateOnly: true,
    });
    expect([ordered.calls, saved()]).toEqual([
      'init plan state show apply state',
      expect.stringContaining('"dependencies"'),
    ]);
    writeFileSync(state, saved().replace(/"lineage": *"[^"]*"/, '"lineage": "other"'));
    const before = saved();
    expect(await job('', known)).toMatchObject({ calls: 'init plan state', outcome: { cause: 'state-unexpected' } });
    expect(saved()).toBe(before);
  });

  withTool('what changes no resource but belongs in the state is saved only if the plan lists it', async () => {
    const { job, saved } = openRoot(tool);
    const main = (more: string) => `resource "terraform_data" "a" {}\nresource "terraform_data" "b" {\n${more}\n}\n`;
    await job(main(''), applies);
    const ordered = main('depends_on = [terraform_data.a]');
    const before = saved();
    const left = await job(ordered, applies);
    expect(left.outcome).toMatchObject({ changes: [], plan: { stateOnly: ['terraform_data.b (depends_on)'] } });
    expect([left.calls, saved()]).toEqual(['init state plan show', before]);
    expect((await job(ordered, { ...applies, listsStateOnly: true, diff: true })).outcome).toMatchObject({
      plan: { diff: expect.stringContaining('~ depends_on = "" -> "terraform_data.a"') },
      changes: [
        {
          address: 'terraform_data.b',
          actions: ['update'],
          shown: [{ path: 'depends_on', before: '', after: 'terraform_data.a' }],
        },
      ],
      differs: [],
    });
    expect(saved()).toContain('"dependencies"');
    await job(`${ordered}output "new" { value = 1 }`, applies);
    expect(saved()).toContain('"new"');
  });

  withTool('an unchanged root still fails or warns where an apply did', async () => {
    const { job } = openRoot(tool);
    const check = 'check "c" {\n assert {\n condition = terraform_data.a.id == ""\n error_message = "no"\n }\n}\n';
    const main = 'resource "terraform_data" "a" { for_each = toset(["quote \\" é"]) }\n';
    const resources = ['terraform_data.a["quote \\" é"]'];
    expect((await job(main, applies)).outcome).toMatchObject({ resources, differs: [] });
    expect((await job(main, applies)).outcome).toMatchObject({ resources, changes: [] });
    const plain = 'resource "terraform_data" "a" {}\n';
    await job(plain, applies);
    expect((await job(plain, { ...applies, variables: { typo: 1 } })).outcome).toMatchObject({
      message: expect.stringContaining('declares no variable typo'),
    });
    expect((await job(plain, { outputs: { named: ['gone'], used: [] } })).outcome).toMatchObject({
      cause: 'output-missing',
    });
    expect((await job(plain + check, applies)).outcome.warnings).toMatchObject([
      { message: expect.stringContaining('Check block assertion failed') },
    ]);
  });

  withTool('a secret in an id stays out of the output of an unchanged root', async () => {
    const { job, state, saved } = openRoot(tool);
    const main = 'resource "terraform_data" "a" {}\n';
    await job(main, applies);
    writeFileSync(state, saved().replace(/"id": ?"[^"]+"/, '"id": "CANARY] [id"'));
    const { outcome, calls } = await job(main);
    expect(calls).toBe('init state plan');
    expect(JSON.stringify(outcome)).not.toContain('CANARY');
  });

  withTool.each([
    ['plan', 's/"serial": *[0-9]*/"serial": 99/'],
    ['apply', 's/"serial": *[0-9]*/"serial": 99/'],
    ['plan', 's/"lineage": *"[^"]*"/"lineage": "other"/'],
    ['apply', 's/"lineage": *"[^"]*"/"lineage": "other"/'],
  ])('a state that is replaced just before `%s` (%s) is not written', async (command, edit) => {
    const { job, state, saved } = openRoot(tool);
    await job('resource "terraform_data" "a" {}', applies);
    const { outcome } = await job('resource "terraform_data" "b" {}', applies, {
      [command]: `sed -i '${edit}' ${state}`,
    });
    expect(outcome).toMatchObject({ cause: 'state-moved' });
    expect(saved()).not.toContain('"b"');
  });
});
