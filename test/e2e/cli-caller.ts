/** A temporary git repository in which tests run the CLI as child processes. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inject } from 'vitest';
import type { Timing } from '../../infra/constructs/timing.ts';
import { replaceFile } from '../../shared/platform/write-file.ts';

interface Ended {
  readonly exit: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Running {
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;
  /** Resolves when stderr matches. Rejects if the command exits first. */
  says(pattern: RegExp): Promise<void>;
}

export interface Caller {
  readonly folder: string;
  /** Extra environment variables for every command. */
  readonly environment: Record<string, string>;
  plan(text: string): void;
  start(...args: string[]): Running;
  run(...args: string[]): Promise<Ended>;
  /** Runs with `--json` and parses the one document. */
  json(...args: string[]): Promise<Ended & { readonly document: Record<string, unknown> }>;
  git(...args: string[]): string;
  /** Copies the idle folder and returns the copy's path. `remove` deletes the copy too. */
  save(): string;
  /** Puts the folder back as it was saved, at the same path. */
  restore(saved: string): void;
  remove(): void;
}

/** The lock and the state folder depend on file modes and times. */
const copies = { recursive: true, preserveTimestamps: true, verbatimSymlinks: true } as const;

/** A minimal environment, so that this process's CI variables do not leak in. */
const shell = { PATH: process.env['PATH'] ?? '', HOME: tmpdir() };
/** Shares the compile cache between commands. */
const compiled = { NODE_COMPILE_CACHE: join(inject('built'), 'compiled') };

export function caller(program: string, node: string = process.execPath): Caller {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-caller-'));
  const git = (...args: string[]): string =>
    execFileSync('git', ['-C', folder, ...args], { encoding: 'utf8', env: shell }).trim();
  git('init', '--quiet', '--initial-branch', 'feat/checkout');
  git(
    '-c',
    'user.name=A',
    '-c',
    'user.email=a@example.test',
    'commit',
    '--quiet',
    '--allow-empty',
    '--message',
    'first',
  );
  const environment: Record<string, string> = {};
  const running = new Set<ChildProcess>();
  const copiesMade: string[] = [];

  function start(...args: string[]): Running {
    const child = spawn(node, [program, ...args], {
      cwd: folder,
      env: { ...shell, ...compiled, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    running.add(child);
    const output = { stdout: '', stderr: '' };
    const events = new EventTarget();
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].setEncoding('utf8').on('data', (text: string) => {
        output[name] += text;
        events.dispatchEvent(new Event('said'));
      });
    }
    const ended = once(child, 'close').then(([exit, signal]) => {
      running.delete(child);
      events.dispatchEvent(new Event('said'));
      return { exit: exit as number | null, signal: signal as NodeJS.Signals | null, ...output };
    });
    return {
      child,
      ended,
      says: async (pattern) => {
        while (!pattern.test(output.stderr)) {
          if (!running.has(child))
            throw new Error(`the command exited without printing ${String(pattern)}: ${output.stderr}`);
          await once(events, 'said');
        }
      },
    };
  }

  const run = (...args: string[]) => start(...args).ended;
  return {
    folder,
    environment,
    plan: (text) => writeFileSync(join(folder, 'release.plan.yaml'), text),
    start,
    run,
    json: async (...args) => {
      const ended = await run(...args, '--json');
      return { ...ended, document: JSON.parse(ended.stdout) as Record<string, unknown> };
    },
    git,
    save() {
      const saved = mkdtempSync(join(tmpdir(), 'lockkeeper-caller-saved-'));
      cpSync(folder, saved, copies);
      copiesMade.push(saved);
      return saved;
    },
    restore(saved) {
      rmSync(folder, { recursive: true, force: true });
      cpSync(saved, folder, copies);
    },
    remove: () => {
      for (const child of running) child.kill('SIGKILL');
      for (const one of [folder, ...copiesMade]) rmSync(one, { recursive: true, force: true });
    },
  };
}

/** Long enough that no function times out and no claim expires unless a test moves the clock. */
export const generousTiming: Timing = { lineTimeoutSeconds: 200, leaseTtlSeconds: 1800, skewSeconds: 0 };

export interface CommandClock {
  advance(ms: number): void;
  /** Moves past the job claims that a dead command left under {@link generousTiming}. Its lease stays live. */
  expireClaims(): void;
}

/** Puts the test in control of the time in every command that the caller starts from now on. */
export function controlClock({ folder, environment }: Caller): CommandClock {
  const file = join(folder, '.git', 'test-clock');
  let offset = 0;
  function advance(ms: number): void {
    offset += ms;
    // A running command must never read a half-written file.
    replaceFile(file, String(offset));
  }
  advance(0);
  Object.assign(environment, {
    TEST_CLOCK_FILE: file,
    NODE_OPTIONS: `--import=${new URL('cli-clock.fixture.mjs', import.meta.url).href}`,
  });
  return { advance, expireClaims: () => advance((generousTiming.lineTimeoutSeconds + 10) * 1000) };
}
