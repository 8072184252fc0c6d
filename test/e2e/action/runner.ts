/** Runs action.yml the way GitHub's runner does, and reads the step's output by the runner's rules. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

const root = join(import.meta.dirname, '..', '..', '..');

export const manifest = parse(readFileSync(join(root, 'action.yml'), 'utf8')) as {
  readonly inputs: Record<string, { readonly default?: string }>;
  readonly outputs: Record<string, unknown>;
  readonly runs: { readonly using: string; readonly main: string };
};

type Variables = Readonly<Record<string, string | undefined>>;

export interface Job {
  /** The downloaded action. */
  readonly action: string;
  readonly workspace: string;
  readonly temp: string;
  readonly event: object;
  readonly variables: Variables;
  /** Called once, when the log contains `text`. */
  readonly onLog?: { readonly text: string; act(cancel: () => void): unknown };
}

export interface StepResult {
  readonly exit: number | null;
  readonly log: string;
  /** The workflow commands that the runner would act on, with their properties. */
  readonly commands: readonly Variables[];
  readonly outputs: Variables;
  readonly summary: string;
  readonly json: string;
  /** What the step added to the variables and the path of later steps. */
  readonly exported: string;
}

/** Copies the sources, without .git, node_modules or a build. */
export function downloadAction(temp: string): string {
  const folder = mkdtempSync(join(temp, 'action-'));
  for (const name of [
    '.npmrc',
    'action.yml',
    'adapters.ts',
    'package.json',
    'package-lock.json',
    'events',
    'functions',
    'infra',
    'shared',
  ])
    cpSync(join(root, name), join(folder, name), { recursive: true, filter: (path) => !path.endsWith('.test.ts') });
  return folder;
}

export const entryPointOf = (action: string): string =>
  join(action, parse(readFileSync(join(action, 'action.yml'), 'utf8')).runs.main);

/** Like actions/checkout: one commit, and no origin/HEAD. */
export function checkOut(origin: string, ref: string, folder: string): void {
  execFileSync('git', ['init', '--quiet', '--initial-branch=master', folder]);
  const git = (...args: string[]): unknown => execFileSync('git', ['-C', folder, ...args]);
  git('remote', 'add', 'origin', `file://${origin}`);
  git('fetch', '--quiet', '--no-tags', '--depth=1', 'origin', ref);
  git('checkout', '--quiet', '--detach', 'FETCH_HEAD');
}

export async function runAction(
  { action, workspace, temp, event, variables, onLog }: Job,
  inputs: Variables,
): Promise<StepResult> {
  const folder = mkdtempSync(join(temp, 'step-'));
  const files = ['OUTPUT', 'STEP_SUMMARY', 'ENV', 'PATH', 'EVENT_PATH'].map((name) => {
    writeFileSync(join(folder, name), name === 'EVENT_PATH' ? JSON.stringify(event) : '');
    return [`GITHUB_${name}`, join(folder, name)];
  });
  const given = Object.entries(manifest.inputs).map(([name, input]) => [
    `INPUT_${name.toUpperCase()}`,
    inputs[name] ?? input.default?.replace(/^\$\{\{.*/, '') ?? '',
  ]);
  const env = {
    CI: 'true',
    GITHUB_ACTIONS: 'true',
    GITHUB_RUN_ID: '7001',
    RUNNER_TEMP: folder,
    ...variables,
    ...Object.fromEntries([...files, ...given]),
  };
  const child = spawn(process.execPath, [entryPointOf(action)], { cwd: workspace, env });
  let log = '';
  let acted: Promise<unknown> | undefined;
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      log += text;
      if (onLog && log.includes(onLog.text)) acted ??= Promise.resolve(onLog.act(() => child.kill('SIGINT')));
    });
  }
  const [exit] = await once(child, 'close');
  await acted;
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  const outputs = parseOutputs(read('OUTPUT'));
  const json = outputs['result-file'] ? readFileSync(outputs['result-file'], 'utf8') : '';
  return {
    exit,
    log,
    commands: parseCommands(log),
    outputs,
    summary: read('STEP_SUMMARY'),
    json,
    exported: read('ENV') + read('PATH'),
  };
}

export const parseOutputs = (text: string): Variables =>
  Object.fromEntries([...text.matchAll(/^(.+)<<(.+)\n([\s\S]*?)\n\2$/gm)].map(([, name, , value]) => [name, value]));

export function parseCommands(log: string): Variables[] {
  const commands: Variables[] = [];
  let resumeToken: string | undefined;
  for (const line of log.split(/[\r\n]/)) {
    const [, name, properties = '', data = ''] =
      /^\s*::([\w-]+) ?(.*?)::(.*)/.exec(line) ?? /##\[([\w-]+) ?(.*?)\](.*)/.exec(line) ?? [];
    if (name === resumeToken) resumeToken = undefined;
    else if (resumeToken !== undefined) continue;
    else if (name === 'stop-commands') resumeToken = data;
    else
      commands.push({
        name,
        ...Object.fromEntries(properties.split(',').map((pair) => pair.split('=').map(decodeURIComponent))),
        data: decodeURIComponent(data),
      });
  }
  return commands;
}
