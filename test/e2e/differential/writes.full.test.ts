/** Nothing is written to a state that the plan did not show, and what is shown ends as it does with the tool by hand. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'vitest';
import { missingForRoots } from '../../support/installed-tools.ts';
import { commitFiles, scratchFolder } from '../../support/tools/git/repository.ts';
import type { Layouts } from './layouts.ts';
import { openTrial, type Trial } from './trial.ts';

/** `listed`: the tool's plan shows it. `state`: it does not, but an apply saves a setting. `none`: neither. */
type Edit = readonly [kind: 'listed' | 'state' | 'none', before: string, after: string];

const data = (name: string, body = ''): string => `resource "terraform_data" "${name}" {\n${body}\n}\n`;
const inB = (body: string): string => data('a') + data('b', body);
const variable = (more: string): string => `variable "v" {\n default = "x"\n ${more}\n}\n`;
const output = (more: string): string => `${data('a')}output "o" {\n value = "x"\n ${more}\n}\n`;
const reads = (file: string): string => `data "local_file" "f" { filename = "\${path.module}/${file}" }\n`;
const assertion = 'assert {\n condition = terraform_data.a.id != ""\n error_message = "no"\n}';
const alias = 'provider "terraform" { alias = "other" }\n';

const edits: Readonly<Record<string, Edit>> = {
  'depends-on': ['state', inB('count = 2'), inB('count = 2\n depends_on = [terraform_data.a]')],
  'create-first': ['state', inB(''), inB('lifecycle { create_before_destroy = true }')],
  alias: ['state', alias + inB(''), alias + inB('provider = terraform.other')],
  'prevent-destroy': ['none', inB(''), inB('lifecycle { prevent_destroy = true }')],
  check: ['none', data('a'), `${data('a')}check "c" {\n${assertion}\n}`],
  'check-with-data': ['none', data('a'), `${data('a')}check "c" {\n${reads('backend.tf')}${assertion}\n}`],
  'data-source': ['none', data('a') + reads('backend.tf'), data('a') + reads('main.tf')],
  'sensitive-output': ['listed', output(''), output('sensitive = true')],
  'sensitive-input': [
    'listed',
    variable('') + inB('input = var.v'),
    variable('sensitive = true') + inB('input = var.v'),
  ],
  moved: ['listed', data('a'), `${data('b')}moved {\n from = terraform_data.a\n to = terraform_data.b\n}`],
  removed: ['listed', inB(''), `${data('a')}removed {\n from = terraform_data.b\n lifecycle { destroy = false }\n}`],
  import: ['listed', data('a'), `${inB('')}import {\n to = terraform_data.b\n id = "b"\n}`],
};

const named = (...kinds: Edit[0][]): string[] =>
  Object.keys(edits).filter((id) => kinds.includes(edits[id]?.[0] ?? 'none'));

/** With `when_changed`, even an unchanged root gets a second job. One root goes without. */
const layoutsOf = (ids: readonly string[], tool: string): Layouts =>
  Object.fromEntries(
    ids.map((id) => [
      id,
      {
        files: { 'main.tf': edits[id]?.[1] ?? '', 'terragrunt.hcl': '' },
        line: { tool, ...(id !== 'create-first' && { when_changed: true }) },
      },
    ]),
  );

const edited = (ids: readonly string[]): Record<string, string> =>
  Object.fromEntries(ids.map((id) => [`${id}/main.tf`, edits[id]?.[2] ?? '']));

/** Every file of the backends, with its exact bytes. */
function statesIn(base: string): Record<string, string> {
  const entries = readdirSync(join(base, 'live'), { recursive: true, withFileTypes: true });
  return Object.fromEntries(
    entries.map((one) => [one.name, one.isFile() ? readFileSync(join(one.parentPath, one.name), 'utf8') : '']),
  );
}

const writtenSince = (before: Record<string, string>, base: string): string[] =>
  Object.keys(edits).filter((id) => before[`${id}.tfstate`] !== statesIn(base)[`${id}.tfstate`]);

interface Line {
  readonly id: string;
  readonly status: string;
  readonly notes?: Record<string, string>;
}

async function linesOf(trial: Trial, exit: number, ...args: string[]): Promise<Line[]> {
  const document = JSON.parse(await trial.lockkeeper(exit, ...args, '--json'));
  return (document.receipt ?? document).lines;
}

const changedIn = (lines: readonly Line[]): string[] =>
  lines.filter(({ status }) => status !== 'unchanged').map(({ id }) => id);

async function approve(trial: Trial, ...args: string[]): Promise<string> {
  const request = await trial.lockkeeper(2, 'apply', '--env', 'production', ...args);
  await trial.lockkeeper(0, 'approve', /approve ([0-9a-f]{12})/.exec(request)?.[1] ?? '');
  return request;
}

const mirror = process.env['PROVIDER_MIRROR'] ?? '';

describe.skipIf(missingForRoots().length > 0).each(['terraform', 'tofu', 'terragrunt'])('%s', (tool) => {
  const engine = tool === 'terragrunt' ? 'tofu' : tool;

  it.concurrent('writes exactly the states whose plan shows a change', async ({ expect, onTestFinished }) => {
    const base = scratchFolder(onTestFinished);
    const ids = tool === 'terragrunt' ? ['depends-on', 'check', 'moved'] : Object.keys(edits);
    const shown = named('listed', 'state').filter((id) => ids.includes(id));
    const trial = openTrial(base, engine, layoutsOf(ids, tool), mirror);
    await trial.applyByHand();
    commitFiles(join(base, 'manual'), edited(ids));
    await trial.applyByHand();
    const byHand = trial.snapshot();
    trial.reset();

    await trial.lockkeeper(0, 'apply');
    commitFiles(trial.clone, edited(ids));
    const before = statesIn(base);
    expect.soft(changedIn(await linesOf(trial, 0, 'plan'))).toEqual(shown);
    await trial.lockkeeper(0, 'drift', '--env', 'preview');
    expect(statesIn(base)).toEqual(before);

    expect.soft(changedIn(await linesOf(trial, 0, 'apply'))).toEqual(shown);
    expect.soft(writtenSince(before, base)).toEqual(shown);
    for (const id of shown) expect.soft(trial.snapshot()[`${id}.tfstate`], id).toEqual(byHand[`${id}.tfstate`]);
    expect(changedIn(await linesOf(trial, 0, 'plan', '--reconcile'))).toEqual([]);
  });

  it.concurrent('neither asks nor writes in production if its plan has no changes', async ({
    expect,
    onTestFinished,
  }) => {
    const base = scratchFolder(onTestFinished);
    const ids = tool === 'terragrunt' ? ['depends-on', 'create-first'] : named('state', 'none');
    const trial = openTrial(base, engine, layoutsOf(ids, tool), mirror);
    await approve(trial);
    commitFiles(trial.clone, edited(ids));
    const before = statesIn(base);
    const lines = await linesOf(trial, 0, 'apply', '--env', 'production');
    expect([changedIn(lines), writtenSince(before, base)]).toEqual([[], []]);
    expect(lines.slice(0, 2).map(({ notes }) => notes)).toEqual([
      { 'not saved until the next change': 'terraform_data.b (depends_on)' },
      { 'not saved until the next change': 'terraform_data.b (create_before_destroy)' },
    ]);
    expect(changedIn(await linesOf(trial, 0, 'plan', '--env', 'production'))).toEqual([]);

    await approve(trial, '--only', 'depends-on', '--target', 'terraform_data.b');
    expect(writtenSince(before, base)).toEqual(['depends-on']);
    expect(statesIn(base)['depends-on.tfstate']).toContain('"dependencies"');

    commitFiles(trial.clone, { 'create-first/more.tf': data('c') });
    expect(await approve(trial)).toMatch(/also saved:\s+terraform_data\.b\s+\(create_before_destroy\)/);
    expect(statesIn(base)['create-first.tfstate']).toContain('"create_before_destroy"');
  });

  it.concurrent('creates no workspace before the approval, and saves no refresh', async ({
    expect,
    onTestFinished,
  }) => {
    const base = scratchFolder(onTestFinished);
    const file = (name: string): string =>
      `resource "local_file" "${name}" {\n filename = "${base}/${name}"\n content = "x"\n}\n`;
    const files = { 'main.tf': file('a'), 'b.tf': file('b'), 'terragrunt.hcl': '' };
    const trial = openTrial(
      base,
      engine,
      { app: { files, line: { tool, workspace: 'blue', when_changed: true } } },
      mirror,
    );
    await trial.lockkeeper(0, 'plan');
    await trial.lockkeeper(2, 'apply', '--env', 'production');
    expect(statesIn(base)).toEqual({});

    await approve(trial);
    rmSync(join(base, 'b'));
    commitFiles(trial.clone, { 'app/b.tf': '' });
    const before = statesIn(base);
    expect(await linesOf(trial, 0, 'apply', '--env', 'production')).toMatchObject([
      { status: 'unchanged', notes: { 'not saved until the next change': 'local_file.b (instances)' } },
    ]);
    expect(statesIn(base)).toEqual(before);
    await approve(trial, '--only', 'app', '--target', 'local_file.b');
    const saved = Object.entries(statesIn(base)).filter(([name]) => name.endsWith('.tfstate'));
    expect(saved.map(([, text]) => JSON.parse(text).resources)).toMatchObject([[{ name: 'a' }]]);
  });
});
