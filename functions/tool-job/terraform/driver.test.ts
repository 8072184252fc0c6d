/** The driver against a tool in this process. roots.full.test.ts and the differential test use real ones. */

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { StackPlan, ToolWarning, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { createToolLog } from '../diagnostics/tool-log.ts';
import { workOn } from '../job.fixture.ts';
import type { ProcessOutput, ToolCall } from '../process/run-tool.ts';
import type { ApplyResult, StackContext } from '../stack/driver.ts';
import { type PlanFile, packBundle, unpackBundle } from '../stack/plan-bundle.ts';
import { restoreFiles } from '../stack/plan-files.ts';
import { terraformDriver } from './driver.ts';
import { terragruntDriver } from './terragrunt/driver.ts';

const recording = (name: string): Buffer =>
  readFileSync(join(import.meta.dirname, '../../../test/recordings/terraform', name));
const commandOf = ({ args }: ToolCall): string => args.filter((one) => /^\w/.test(one)).join(' ');

/** One job in a folder of its own. `effects` run inside a command, and `answers` replace its result. */
function openJob(more: Partial<ToolWork> = {}, answers: Readonly<Record<string, Partial<ProcessOutput>>> = {}) {
  const top = realpathSync(mkdtempSync(join(tmpdir(), 'lockkeeper-driver-')));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const at = (name: string): string => resolve(top, 'source/stack', name);
  function write(name: string, body: string | Buffer, mode = 0o644): void {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), body, { mode });
  }
  for (const name of ['main.tf', 'old', 'edited', '../../own/approved']) write(name, '');
  const effects: Record<string, () => void> = {};
  const calls: ToolCall[] = [];
  const warnings: ToolWarning[] = [];
  async function run(call: ToolCall): Promise<ProcessOutput> {
    const command = commandOf(call);
    calls.push(call);
    if (command === 'init')
      write(`${call.environment?.['TF_DATA_DIR']}/terraform.tfstate`, '{"backend":{"type":"s3"}}');
    if (command === 'plan') write('../../own/saved.tfplan', 'plan');
    effects[command]?.();
    const shown = call.args.at(-1)?.startsWith('/') ? 'plan-create.json' : 'state.json';
    const stdout =
      command === 'show'
        ? recording(shown)
        : Buffer.from(command === 'version' ? '{"terraform_version":"1.11.4"}' : '');
    return { end: 'exited', exit: 0, stdout, stderr: '', ...answers[command] };
  }
  const work = workOn({ object: '', key: '', sha256: '' }, more);
  const folders = { source: at('..'), root: at('.'), folder: at('../../own') };
  const warn = (warning: ToolWarning): void => void warnings.push(warning);
  const place: StackContext = {
    ...folders,
    work,
    run,
    warn,
    machine: 'temporary',
    began: '2026-01-01T00:00:00Z',
    sleep: async () => {},
    log: createToolLog(work),
  };
  const driver = terraformDriver(place);
  async function plan(): Promise<StackPlan> {
    const version = await driver.version();
    await driver.prepare();
    return driver.plan(version);
  }
  async function apply({ saved, changes }: StackPlan): Promise<ApplyResult> {
    const approved = { file: at('../../own/approved'), changes };
    write(approved.file, Buffer.from(saved?.bytes ?? '', 'base64'));
    await driver.version();
    await driver.prepare(approved);
    return driver.apply(approved);
  }
  const writes = (): string[] =>
    calls.map(commandOf).filter((command) => /^(?:apply|workspace (?:new|delete))/.test(command));
  return { place, at, write, effects, calls, warnings, plan, apply, writes };
}

test('the apply finds the lock file and the files as the plan left them', async () => {
  const [first, second] = [openJob(), openJob({ do: 'apply' })];
  first.effects['init'] = () => first.write('.terraform.lock.hcl', 'hashes');
  const made = ['edited', '../build/run', '.terraform/modules/m/fn.zip', '../../tmp/a'];
  first.effects['plan'] = () => {
    for (const name of made) first.write(name, name, 0o700);
    symlinkSync('edited', first.at('link'));
    rmSync(first.at('old'));
  };
  second.effects['init'] = () => expect(readFileSync(second.at('.terraform.lock.hcl'), 'utf8')).toBe('hashes');
  await second.apply(await first.plan());
  expect(made.map((name) => readFileSync(second.at(name), 'utf8'))).toEqual(made);
  expect([
    statSync(second.at('../build/run')).mode & 0o777,
    readlinkSync(second.at('link')),
    existsSync(second.at('old')),
  ]).toEqual([0o700, 'edited', false]);
});

test('the hash of a saved plan covers the files made while planning', async () => {
  async function hashWith(body: string): Promise<string | undefined> {
    const job = openJob();
    job.effects['plan'] = () => job.write('fn.zip', body);
    return (await job.plan()).saved?.sha256;
  }
  expect(await hashWith('a')).toBe(await hashWith('a'));
  expect(await hashWith('a')).not.toBe(await hashWith('b'));
});

test('a damaged bundle is refused, and so is a relative path that leaves the checkout', () => {
  const { place, at } = openJob();
  const file = (path: string): PlanFile => ({ path, kind: 'file', mode: 0o644, body: Buffer.from('x') });
  symlinkSync('../../own', at('link'));
  for (const path of ['../../own/approved', 'link/approved'])
    expect(() => restoreFiles(place, [file(path)])).toThrow('outside the checkout');
  expect(() =>
    unpackBundle(packBundle({ plan: Buffer.of(1), files: [], modules: '', lockFile: '' }).subarray(0, -9)),
  ).toThrow('cannot be unpacked');
});

test('a module that changed after the plan makes it stale', async () => {
  const job = openJob({ do: 'apply' });
  job.effects['init'] = () => job.write('.terraform/modules/m/run.sh', 'new');
  await expect(job.apply(await openJob().plan())).rejects.toMatchObject({ failure: { cause: 'state-moved' } });
});

test('modules go to .terraform, except for a bare plan file of an earlier version', async () => {
  const [first, second] = [openJob(), openJob({ do: 'apply' })];
  await second.apply({ ...(await first.plan()), saved: { bytes: btoa('PK'), sha256: '' } });
  expect([first, second].map(({ calls }) => calls.at(-1)?.environment?.['TF_DATA_DIR'])).toEqual([
    '.terraform',
    second.at('../../own/data'),
  ]);
});

test('backend settings reach init in files, and a backend without locking gets a warning', async () => {
  const job = openJob({ backendConfig: ['../a.hcl', { password: 'CANARY' }] });
  job.write('../a.hcl', 'key = "a"');
  await job.plan();
  expect(job.calls[1]?.args.slice(3).map((arg) => readFileSync(arg.replace('-backend-config=', ''), 'utf8'))).toEqual([
    'key = "a"',
    '{"password":"CANARY"}',
  ]);
  expect(job.warnings).toMatchObject([{ code: 'STATE_NOT_LOCKED' }]);
  expect(JSON.stringify([job.calls, job.warnings])).not.toContain('CANARY');
});

test('OpenTofu gets the variables at apply, unless its version rejects them', async () => {
  const job = openJob({ tool: 'tofu', do: 'apply' });
  const diagnostic = { severity: 'error', summary: "Can't set variables when applying a saved plan", detail: '' };
  const given: boolean[] = [];
  job.effects['apply'] = () => {
    const call = job.calls.at(-1);
    given.push(call?.args.some((arg) => arg.startsWith('-var-file=')) === true);
    if (given.at(-1)) call?.lines?.(JSON.stringify({ type: 'diagnostic', diagnostic }));
  };
  await job.apply(await openJob({ tool: 'tofu' }).plan());
  expect(given).toEqual([true, false]);
});

const root = { path: 'stack', stack: 'pr-2', varFiles: [] };
const listed = { 'workspace list': { stdout: Buffer.from('* default\n  pr-2\n') } };

test('a workspace is created by the apply, not by the plan', async () => {
  const [first, second] = [openJob({ root }), openJob({ root, do: 'apply' })];
  await second.apply(await first.plan());
  expect([first.writes(), second.writes()]).toEqual([[], ['workspace new pr-2', 'apply']]);
});

test('a preview is not applied if the new workspace plans more, or has gained resources', async () => {
  const preview = await openJob({ root }).plan();
  const stale = { failure: { cause: 'state-moved' } };
  await expect(
    openJob({ root, do: 'apply' }).apply({ ...preview, changes: preview.changes.slice(0, -1) }),
  ).rejects.toMatchObject(stale);
  await expect(openJob({ root, do: 'apply' }, listed).apply(preview)).rejects.toMatchObject(stale);
});

test('an empty workspace that a crashed job created is used', async () => {
  const job = openJob({ root, do: 'plan-and-apply' }, listed);
  await job.plan();
  expect([job.writes(), job.calls.at(-1)?.environment?.['TF_WORKSPACE']]).toEqual([[], 'pr-2']);
});

test('a failed first plan leaves no workspace behind', async () => {
  const job = openJob({ root, do: 'plan-and-apply' }, { plan: { exit: 1 } });
  await expect(job.plan()).rejects.toThrow('plan failed');
  expect(job.writes()).toEqual(['workspace new pr-2', 'workspace delete pr-2']);
});

test('a destroy deletes the workspace, and only warns if it cannot', async () => {
  const job = openJob({ root, do: 'apply', destroys: true }, { ...listed, 'workspace delete pr-2': { exit: 1 } });
  await job.apply(await openJob({ root, destroys: true }, listed).plan());
  expect([job.writes(), job.warnings.at(-1)?.code]).toEqual([['apply', 'workspace delete pr-2'], 'WORKSPACE_KEPT']);
});

test('remote execution in HCP Terraform is refused by name', async () => {
  const cloud = openJob();
  cloud.effects['plan'] = () => cloud.write('../../own/saved.tfplan', '{"remote_plan_format":1,"run_id":"run-1"}');
  const remote = openJob(
    {},
    { plan: { exit: 1, stderr: 'Error: Saving a generated plan is currently not supported' } },
  );
  for (const job of [cloud, remote]) await expect(job.plan()).rejects.toThrow('execution mode to Local');
});

test('a plan refuses an undeclared output, and a null one that another line uses', async () => {
  const document = JSON.parse(recording('plan-create.json').toString());
  document.configuration.root_module.outputs = { opt: {}, vpc_id: {} };
  document.output_changes = {
    opt: { actions: ['no-op'], before: null, after: null },
    vpc_id: { actions: ['create'], before: null, after_unknown: true },
  };
  const plan = (named: string[], used: string[]): Promise<StackPlan> =>
    openJob({ outputs: { named, used } }, { show: { stdout: Buffer.from(JSON.stringify(document)) } }).plan();
  await expect(plan(['vpcid'], [])).rejects.toThrow(/`vpcid`.*`vpc_id`/);
  await expect(plan(['opt'], ['opt'])).rejects.toThrow('leaves null');
  await expect(plan(['opt', 'vpc_id'], ['vpc_id'])).resolves.toHaveProperty('saved');
});

test('a failed check block is a warning with its position and without its message', async () => {
  const job = openJob();
  const diagnostic = {
    severity: 'warning',
    summary: 'Check block assertion failed',
    detail: 'CANARY',
    range: { filename: 'main.tf', start: { line: 3 } },
  };
  job.effects['plan'] = () => job.calls.at(-1)?.lines?.(JSON.stringify({ type: 'diagnostic', diagnostic }));
  await job.plan();
  expect(job.warnings.at(-1)?.message).toBe(
    'Check block assertion failed at stack/main.tf:3. Its message is in the tool output.',
  );
});

test.each([
  ['but detected no outputs', { message: expect.stringContaining('has no outputs yet') }],
  [
    'Unsupported attribute',
    { diagnostics: [{ kind: 'configuration', title: 'Unsupported attribute', file: '/unit/terragrunt.hcl', line: 1 }] },
  ],
])('a unit that Terragrunt cannot evaluate fails with the cause: %s', async (reason, failure) => {
  const stdout = Buffer.from(JSON.stringify({ terraform_binary: 'tofu', working_dir: '/unit' }, null, 2));
  const log = [
    { level: 'error', msg: 'Error: Unsupported attribute' },
    { level: 'error', msg: '  on /unit/terragrunt.hcl line 1:' },
    { level: 'debug', msg: `Fetching info with error: ${reason}` },
  ];
  const job = openJob({}, { 'info print': { stdout, stderr: log.map((row) => JSON.stringify(row)).join('\n') } });
  for (const name of ['terragrunt.hcl', '../.git']) job.write(name, '');
  await expect(terragruntDriver(job.place).prepare()).rejects.toMatchObject({ failure });
});
