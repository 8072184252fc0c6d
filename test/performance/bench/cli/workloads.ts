import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { latencyMs, startNeonStub } from './neon-stub.ts';
import { timeProcess, type Usage } from './process.ts';

const concurrency = 50;

export type Shape = 'side by side' | 'in a chain';

interface ApplyOptions {
  readonly shape?: Shape;
  /** The variables that select a state database. */
  readonly state?: Readonly<Record<string, string>>;
}

export const lockkeeperIn = (checkout: string): string[] => [
  process.execPath,
  join(checkout, 'functions/cli/lockkeeper.mjs'),
];

/** A shell script in which `lockkeeper` is the checkout's CLI. */
export const inShell = (checkout: string, script: string): string[] => [
  'sh',
  '-ec',
  `lockkeeper() { '${lockkeeperIn(checkout).join("' '")}' "$@"; }; ${script}`,
];

/** Writes the files and commits every change. */
export function commitFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  for (const command of [
    'add .',
    '-c user.name=bench -c user.email=bench@example.test commit -q --no-gpg-sign -m plan',
  ])
    execFileSync('git', command.split(' '), { cwd: folder });
}

/** Runs `use` in a new git repository whose plan has `lines` Neon branches. In a chain, each waits for the last. */
export async function withProject<T>(
  lines: number,
  use: (folder: string) => Promise<T>,
  shape: Shape = 'side by side',
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-bench-'));
  try {
    const after = (index: number): string =>
      shape === 'in a chain' && index > 0 ? `, depends_on: [db${index - 1}]` : '';
    const changes = Array.from(
      { length: lines },
      (_, index) => `  - { id: db${index}, adapter: neon, op: branch, name: b${index}${after(index)} }\n`,
    );
    // Runs that share a state must not claim the same branches.
    const project = `bench-${randomUUID().slice(0, 8)}`;
    execFileSync('git', ['init', '-q', '-b', 'main'], { cwd: folder });
    commitFiles(folder, {
      'release.plan.yaml': `version: 1\nproviders: { neon: { project: ${project} } }\nchanges:\n${changes.join('')}`,
    });
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @throws Error unless the apply succeeds and creates every branch. */
export async function applyWithLockkeeper(checkout: string, lines: number, options: ApplyOptions = {}): Promise<Usage> {
  const { shape, state } = options;
  const neon = await startNeonStub();
  const command = [...lockkeeperIn(checkout), 'apply', '--pr', '1', '--concurrency', String(concurrency)];
  const variables = { NEON_API_URL: neon.url, NEON_API_KEY: 'napi_benchmark', ...state };
  const usage = await withProject(lines, (folder) => timeProcess(command, folder, variables), shape).finally(
    neon.close,
  );
  if (neon.created() !== lines) throw new Error(`The apply created ${neon.created()} of ${lines} branches.`);
  return usage;
}

/** The first command after a change builds the CLI and fills its compile cache. */
export const warmUp = (checkout: string): Promise<Usage> => applyWithLockkeeper(checkout, 1);

/** Each resource sleeps as long as a line waits for Neon. `terraform init` is not timed. */
export function applyWithTerraform(count: number): Promise<Usage> {
  return withProject(0, async (folder) => {
    const line = { count, provisioner: [{ 'local-exec': { command: `sleep ${(2 * latencyMs) / 1000}` } }] };
    writeFileSync(join(folder, 'main.tf.json'), JSON.stringify({ resource: { terraform_data: { line } } }));
    const terraform = (...args: string[]): Promise<Usage> =>
      timeProcess(['terraform', ...args], folder, { CHECKPOINT_DISABLE: '1' });
    await terraform('init');
    return terraform('apply', '-auto-approve', `-parallelism=${concurrency}`);
  });
}
