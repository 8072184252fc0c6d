import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { join } from 'node:path';
import { type Agent, connectAgent } from '../e2e/mcp-agent.ts';
import { type Endpoint, variablesOf } from './endpoint.ts';

const root = join(import.meta.dirname, '..', '..');
/** The launcher finds the build that `cdk deploy` made, which starts three times as fast as the sources. */
const main = join(root, 'functions', 'cli', 'lockkeeper.mjs');

export interface ProcessResult {
  readonly exit: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export const lockkeeperMcp = (
  endpoint: Endpoint,
  installation: string,
  credentials: Readonly<Record<string, string>>,
  cwd: string,
): Promise<Agent> =>
  connectAgent({
    command: process.execPath,
    args: [main, 'mcp', '--installation', installation],
    cwd,
    env: { ...variablesOf(endpoint), ...credentials },
  });

const shellOf = (endpoint: Endpoint): NodeJS.ProcessEnv => ({
  PATH: process.env['PATH'],
  HOME: process.env['HOME'],
  NO_COLOR: '1',
  ...variablesOf(endpoint),
});

/** Starts `lockkeeper ui`. */
export function startConsole(
  endpoint: Endpoint,
  installation: string,
  more: Readonly<Record<string, string>>,
  cwd: string,
): ChildProcessWithoutNullStreams {
  return spawn(process.execPath, [main, 'ui', '--installation', installation, '--json'], {
    cwd,
    env: { ...shellOf(endpoint), ...more },
  });
}

/** Runs the CLI as a child process against the endpoint. */
export function lockkeeper(
  endpoint: Endpoint,
  args: readonly string[],
  more: Readonly<Record<string, string>> = {},
  cwd = root,
): Promise<ProcessResult> {
  const child = spawn(process.execPath, [main, ...args], {
    cwd,
    env: { ...shellOf(endpoint), ...more },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const said = { stdout: '', stderr: '' };
  for (const way of ['stdout', 'stderr'] as const) {
    child[way].setEncoding('utf8').on('data', (text: string) => {
      said[way] += text;
    });
  }
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (exit) => resolve({ exit, ...said }));
  });
}
