import assert from 'node:assert/strict';
import { type ChildProcess, type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { packedTarball, tarballIn } from '../../support/package.ts';
import { type Endpoint, variablesOf } from '../endpoint.ts';

export const root = join(import.meta.dirname, '../../..');

/** Packs this checkout and installs the tarball in `folder`, without development dependencies. */
export async function installPackage(folder: string): Promise<void> {
  const npm = (cwd: string, ...args: string[]) => promisify(execFile)('npm', args, { cwd });
  if (!packedTarball) await npm(root, 'pack', '--pack-destination', folder);
  writeFileSync(join(folder, 'package.json'), '{"private":true,"type":"module"}');
  // The optional dependency is Node.js, which is already on the PATH.
  await npm(
    folder,
    'install',
    '--prefix',
    folder,
    '--prefer-offline',
    '--no-audit',
    '--omit=optional',
    packedTarball ?? tarballIn(folder),
  );
}

interface CallOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: string;
  /** Called once, when stderr first matches. */
  readonly when?: readonly [RegExp, (match: string, child: ChildProcess) => unknown];
}

export interface User {
  /** Runs the installed CLI with `--json`, and checks that the result contains `expected`. */
  expect(command: string, expected: object, options?: CallOptions): Promise<Record<string, unknown>>;
  /** Starts the installed CLI with `--json`. */
  start(command: string, env?: CallOptions['env']): ChildProcessWithoutNullStreams;
  /** Everything the CLI has printed. */
  readonly printed: readonly string[];
}

export function createUser(endpoint: Endpoint, installed: string, cwd: string): User {
  const printed: string[] = [];
  const start: User['start'] = (command, env) =>
    spawn(join(installed, 'node_modules/.bin/lockkeeper'), [...command.split(' '), '--json'], {
      cwd,
      env: { PATH: process.env['PATH'], HOME: installed, ...variablesOf(endpoint), ...env },
    });
  return {
    printed,
    start,
    async expect(command, expected, { env, stdin, when } = {}) {
      const child = start(command, env);
      child.stdin.end(stdin);
      let stderr = '';
      child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
        const [match] = (!when?.[0].test(stderr) && when?.[0].exec(stderr + chunk)) || [];
        stderr += chunk;
        if (match) when?.[1](match, child);
      });
      const [stdout] = await Promise.all([text(child.stdout), once(child, 'close')]);
      printed.push(stdout, stderr);
      const document = JSON.parse(stdout || '{}') as Record<string, unknown>;
      assert.partialDeepStrictEqual(
        document,
        expected,
        `lockkeeper ${command}: expected ${JSON.stringify(expected)}\n${stderr}${stdout}`,
      );
      return document;
    },
  };
}
