/** A real, approved Terraform apply of five minutes. It starts with the test run and mostly sleeps, so it needs no worker. */
import { execFile, execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { promisify } from 'node:util';
import type { TestProject } from 'vitest/node';
import { replaceFile } from '../../../shared/platform/write-file.ts';
import { isInstalled } from '../../support/installed-tools.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** The folder with `repository`, the Terraform state and, in the end, `result.json`. */
    readonly backgroundApply: string;
  }
}

export interface BackgroundResult {
  /** What `approve --json` printed, or why a command failed. */
  readonly output: string;
  readonly failed: boolean;
  /** The queued messages, counted every few seconds. */
  readonly depths: readonly number[];
}

const applySeconds = 300;
const program = join(import.meta.dirname, '../../../functions/cli/main.ts');

const filesOf = (folder: string): Record<string, string> => ({
  '.gitignore': '.lockkeeper\n',
  'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production: { stacks: {} } } }),
  'release.plan.yaml': JSON.stringify({
    version: 1,
    changes: [{ id: 'db', adapter: 'terraform', op: 'root', path: 'db' }],
  }),
  'db/main.tf': `terraform {
  backend "local" { path = "${folder}/db.tfstate" }
}
resource "terraform_data" "database" {
  provisioner "local-exec" { command = "echo began >>${folder}/steps && sleep ${applySeconds} && echo ended >>${folder}/steps" }
}
`,
});

function queueDepth(repository: string): number {
  const database = new DatabaseSync(join(repository, '.lockkeeper/state.db'), { readOnly: true, timeout: 5_000 });
  const row = database.prepare('SELECT count(*) AS depth FROM messages').get();
  database.close();
  return Number(row?.['depth']);
}

/** Plans in one process and approves in another, which then takes the run for abandoned and keeps waking it. */
async function release(folder: string, signal: AbortSignal): Promise<BackgroundResult> {
  const cwd = join(folder, 'repository');
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const env = { PATH, NODE_COMPILE_CACHE, HOME: folder, CHECKPOINT_DISABLE: '1' };
  mkdirSync(join(cwd, 'db'), { recursive: true });
  for (const [path, text] of Object.entries(filesOf(folder))) writeFileSync(join(cwd, path), text);
  for (const args of ['init --initial-branch=main', 'add --all', 'commit --message first'])
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.test', ...args.split(' ')], { cwd, env });
  async function lockkeeper(...args: string[]): Promise<Omit<BackgroundResult, 'depths'>> {
    const running = promisify(execFile)(process.execPath, [program, ...args], { cwd, env });
    signal.addEventListener('abort', () => running.child.kill('SIGINT'));
    return running.then(
      ({ stdout }) => ({ output: stdout, failed: false }),
      ({ stdout, stderr }: { stdout: string; stderr: string }) => ({ output: stdout + stderr, failed: true }),
    );
  }
  const { output } = await lockkeeper('apply', '--env', 'production');
  const digest = /lockkeeper approve ([0-9a-f]+)/.exec(output)?.[1];
  if (digest === undefined || signal.aborted) return { output, failed: true, depths: [] };
  const depths: number[] = [];
  const timer = setInterval(() => existsSync(join(folder, 'steps')) && depths.push(queueDepth(cwd)), 5_000);
  return { ...(await lockkeeper('approve', digest, '--json').finally(() => clearInterval(timer))), depths };
}

/** Vitest global setup. Returns the teardown function, which interrupts an apply that no test has waited for. */
export default function setup(project: TestProject): () => Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-long-apply-'));
  project.provide('backgroundApply', folder);
  const stop = new AbortController();
  async function record(): Promise<void> {
    const failure = (error: unknown): BackgroundResult => ({ output: String(error), failed: true, depths: [] });
    replaceFile(join(folder, 'result.json'), JSON.stringify(await release(folder, stop.signal).catch(failure)));
  }
  const recorded = isInstalled('terraform') ? record() : undefined;
  return async () => {
    stop.abort();
    await recorded;
    rmSync(folder, { recursive: true, force: true });
  };
}
