/** Real tools on roots that are generated, excluded, or that name their own folder. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { EncryptedObjectRef, StackPlan, ToolOutcome, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { isInstalled } from '../../../test/support/installed-tools.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';
import { inTurn } from '../stack/fixed-archives.ts';
import { stackFolderName } from '../stack/stack-folder.ts';

const isMissing = !['terraform', 'terragrunt'].every(isInstalled);
const include = 'include "root" { path = find_in_parent_folders("root.hcl") }\n';
const module =
  'variable "v" { default = 0 }\nresource "terraform_data" "a" { input = var.v }\noutput "v" { value = var.v }';

function openRepository() {
  const fixture = openJobFixture();
  const files: Record<string, string> = {
    'root.hcl': `remote_state {
      backend = "local"
      generate = { path = "backend.tf", if_exists = "overwrite" }
      config = { path = "${fixture.folder}/states/\${path_relative_to_include()}/state" }
    }`,
  };
  const job = async (path: string, more: Partial<ToolWork> = {}): Promise<ToolOutcome> =>
    fixture.job(
      workOn(await fixture.source(files), {
        tool: 'terragrunt',
        root: { path, varFiles: [] },
        environment: { TG_TF_PATH: 'terraform' },
        ...more,
      }),
    );
  async function plan(path: string, more: Partial<ToolWork> = {}): Promise<StackPlan> {
    const outcome = await job(path, more);
    return outcome.did === 'planned' ? outcome.plan : expect.fail(JSON.stringify(outcome));
  }
  let saved: EncryptedObjectRef | undefined;
  async function apply(path: string, planned: StackPlan, more: Partial<ToolWork> = {}): Promise<ToolOutcome> {
    saved ??= await fixture.saved(planned);
    return job(path, { ...more, do: 'apply', approved: { plan: saved, changes: planned.changes } });
  }
  function unit(path: string, text: string): void {
    Object.assign(files, { [`${path}/terragrunt.hcl`]: include + text, [`${path}/main.tf`]: module });
  }
  return { folder: fixture.folder, files, job, plan, apply, unit };
}

const block = (kind: string, name: string, source: string, more = ''): string =>
  `${kind} "${name}" {\n source = "${source}"\n path = "${name}"\n ${more}\n}\n`;

describe.skipIf(isMissing)('a Terragrunt Stack', () => {
  it('generates nested units and their dependencies in other stacks, but no template', async () => {
    const { files, job, unit } = openRepository();
    unit('units/db', 'inputs = { v = values.v }');
    unit('units/app', 'dependency "db" { config_path = values.db }\ninputs = { v = dependency.db.outputs.v }');
    const top = '${get_repo_root()}';
    files['shared/terragrunt.stack.hcl'] = block(
      'unit',
      'db',
      '../units/db',
      'values = { v = "x" }\nno_dot_terragrunt_stack = true',
    );
    files['stacks/shop/terragrunt.stack.hcl'] = block('unit', 'app', `${top}/units/app`, 'values = { db = values.db }');
    files['live/terragrunt.stack.hcl'] = block(
      'stack',
      'shop',
      '../stacks/shop',
      `values = { db = "${top}/shared/db" }`,
    );
    const app = 'live/.terragrunt-stack/shop/.terragrunt-stack/app';
    for (const path of ['shared/db', app])
      expect(await job(path, { do: 'plan-and-apply' })).toMatchObject({ outputs: { v: { value: 'x' } } });
    expect(await job('live/.terragrunt-stack/app')).toMatchObject({
      message: `live/terragrunt.stack.hcl generates no unit live/.terragrunt-stack/app. Set \`path\` to one of ${app}.`,
    });
  });

  it('applies the unit that was planned, although its git source has moved on', async () => {
    const { folder, files, plan, apply } = openRepository();
    const catalog = join(folder, 'catalog');
    mkdirSync(join(catalog, 'db'), { recursive: true });
    writeFileSync(join(catalog, 'db/terragrunt.hcl'), include);
    writeFileSync(
      join(catalog, 'db/main.tf'),
      'resource "terraform_data" "a" {\n provisioner "local-exec" { command = "sh seed" }\n}',
    );
    function publish(seed: string): void {
      writeFileSync(join(catalog, 'db/seed'), seed);
      const commit = 'git init -q && git add -A && git -c user.name=t -c user.email=t@example.invalid commit -qm seed';
      execFileSync('sh', ['-c', commit], { cwd: catalog });
    }
    publish('true');
    files['terragrunt.stack.hcl'] = block('unit', 'db', `git::file://${catalog}//db`);
    const planned = await plan('.terragrunt-stack/db');
    publish('false');
    expect(await apply('.terragrunt-stack/db', planned)).toMatchObject({ did: 'applied' });
  });
});

describe.skipIf(isMissing)('an exclude block', () => {
  const exclude = (more: string, condition = 'true'): string => `exclude {\n if = ${condition}\n ${more}\n}\n`;

  it.each<[string, Partial<ToolWork>?]>([
    [exclude('actions = ["all"]')],
    [exclude('actions = ["apply"]\nno_run = true')],
    [exclude('actions = ["init"]\nno_run = true')],
    [`feature "off" { default = true }\n${exclude('actions = ["all_except_output"]', 'feature.off.value')}`],
    [exclude('actions = ["destroy"]'), { destroys: true }],
  ])('stops the job before the engine writes: %j', async (text, more) => {
    const { folder, job, unit } = openRepository();
    unit('db', text);
    expect(await job('db', { do: 'plan-and-apply', ...more })).toMatchObject({ cause: 'excluded' });
    expect(existsSync(join(folder, 'states'))).toBe(false);
  });

  it('fails a job that names a resource', async () => {
    const { job, unit } = openRepository();
    unit('db', exclude('actions = ["all"]'));
    expect(await job('db', { targeting: { replace: ['terraform_data.a'] } })).toMatchObject({
      cause: 'target-missing',
      message: expect.stringContaining('is excluded by'),
    });
  });

  it('reaches dependencies, reads their outputs, and leaves other actions and false conditions alone', async () => {
    const { job, unit } = openRepository();
    const reads = 'dependency "db" { config_path = "../db" }\n';
    const reaching = 'actions = ["all"]\nexclude_dependencies = true';
    unit('db', `inputs = { v = "x" }\n${exclude('actions = ["destroy"]')}`);
    unit('app', reads + exclude(reaching, 'false'));
    expect(await job('db', { do: 'plan-and-apply' })).toMatchObject({ did: 'applied' });
    unit('app', reads + exclude(reaching));
    expect(await job('db', { outputs: { named: ['v'], used: ['v'] } })).toMatchObject({
      cause: 'excluded',
      message: 'by `exclude_dependencies` in app',
      planned: { outputs: { v: { value: 'x' } } },
    });
    unit('app', reads + exclude('actions = ["all"]', 'dependency.db.outputs.v == "x"'));
    expect(await job('app')).toMatchObject({ cause: 'excluded' });
  });
});

describe.skipIf(isMissing)('a stack that names its folder', () => {
  it('finds it in the apply, shows no change afterwards, and waits while another job has it', async () => {
    const { folder, job, plan, apply, unit } = openRepository();
    unit('db', 'inputs = { v = get_terragrunt_dir() }');
    unit('plain', '');
    const taken = ['db', 'plain'].map((path) => join(folder, 'jobs', stackFolderName({ path, varFiles: [] })));
    const planned = await plan('db');
    for (const path of taken) mkdirSync(path);
    expect([await job('db'), await apply('db', planned), await job('plain')]).toMatchObject([
      { cause: 'busy' },
      { cause: 'busy' },
      { did: 'planned' },
    ]);
    for (const path of taken) rmSync(path, { recursive: true });
    expect(await apply('db', planned)).toMatchObject({ did: 'applied' });
    expect((await plan('db')).changes).toEqual([]);
  });
});

it.skipIf(isMissing)('a stack with an archive in /tmp waits for its turn, and other stacks do not', async () => {
  const { folder, files, job } = openRepository();
  const backend = (name: string): string => `terraform {\n backend "local" { path = "${folder}/${name}.state" }\n}\n`;
  files['fixed/main.tf'] = `${backend('fixed')}${module}\nlocals { zip = "/tmp/function.zip" }`;
  files['plain/main.tf'] = backend('plain') + module;
  const apply = (path: string): Promise<ToolOutcome> => job(path, { tool: 'terraform', do: 'plan-and-apply' });
  const { waiting } = await inTurn(new AbortController().signal, async () => {
    const waiting = apply('fixed');
    for (const _ of [1, 2]) expect(await apply('plain')).toMatchObject({ did: 'applied' });
    expect(existsSync(join(folder, 'fixed.state'))).toBe(false);
    return { waiting };
  });
  expect(await waiting).toMatchObject({ did: 'applied' });
});

describe.skipIf(isMissing)('setup', () => {
  it('is not repeated for the apply, which gets its files, modes and deletions', async () => {
    const { folder, files, plan, apply } = openRepository();
    files['fn/stale'] = '';
    files['fn/main.tf'] = `terraform {\n backend "local" { path = "${folder}/state" }\n}
      resource "terraform_data" "a" {
        provisioner "local-exec" { command = "test ! -e stale && node_modules/run > ${folder}/applied" }
      }`;
    const text = `rm stale; mkdir node_modules; echo "echo $$" > node_modules/run; chmod +x node_modules/run; echo $$ >> ${folder}/built`;
    const work = { tool: 'terraform', setup: { text, environment: {} } } as const;
    expect(await apply('fn', await plan('fn', work), work)).toMatchObject({ did: 'applied' });
    expect(readFileSync(join(folder, 'applied'), 'utf8')).toBe(readFileSync(join(folder, 'built'), 'utf8'));
  });

  it('ends at the time limit, and its output is masked', async () => {
    const setup = { text: 'echo $TOKEN; exec tail -f /dev/null', environment: { TOKEN: 'CANARY-token' } };
    // real-time: the command never ends, so any limit gives this result.
    const outcome = await openRepository().job('out', { setup, mask: ['CANARY-token'], timeoutMs: 1000 });
    expect(outcome).toMatchObject({ cause: 'init-failed', message: expect.stringContaining('`setup` timed out') });
    expect(JSON.stringify(outcome)).not.toContain('CANARY');
  });
});
