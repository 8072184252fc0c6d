import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { onTestFinished } from 'vitest';
import { startSim } from '../../../../infra/simulator/sim.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { resolveProjectFolder } from '../../checkout/project/project-folder.ts';
import { parseCommandLine } from '../../command-line.ts';
import type { CommandName } from '../../command-table.ts';
import { execute } from '../../execute.ts';
import type { Invocation } from '../../model/input.ts';

type Files = Readonly<Record<string, string | null>>;

/** A plan with one redirect URL for each line. */
export const planOf = (...lines: readonly string[]): string =>
  JSON.stringify({
    version: 1,
    changes: lines.map((id) => ({ id, adapter: 'clerk', op: 'redirect_allow', url: `https://${id}.example.test/` })),
  });

export const policyOf = (plans: Readonly<Record<string, string>>, rest: object = {}): string =>
  JSON.stringify({ version: 1, plans: Object.entries(plans).map(([name, path]) => ({ name, path })), ...rest });

/** A git repository with `files` on its default branch. Commands run in this process, for pull request 3. */
export async function localProject(files: Files, variables: Readonly<Record<string, string>> = {}) {
  const root = mkdtempSync(join(tmpdir(), 'lockkeeper-plans-'));
  const sim = await startSim();
  onTestFinished(() => sim.stop().then(() => rmSync(root, { recursive: true })));
  const git = (...args: string[]): void =>
    void execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.test', ...args], { cwd: root });
  function write(changed: Files): void {
    for (const [path, text] of Object.entries(changed)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      if (text === null) rmSync(join(root, path));
      else writeFileSync(join(root, path), text);
    }
  }
  function commit(changed: Files): void {
    write(changed);
    git('add', '--all');
    git('commit', '--quiet', '--allow-empty', '--message', 'change');
  }
  git('init', '--quiet', '--initial-branch', 'main');
  commit(files);
  const notes: string[] = [];
  async function run(line: string, folder = '', scope = ['--pr', '3'], interruptAt?: string): Promise<CommandResult> {
    const interrupt = new AbortController();
    const show = (text: string): void => {
      if (interruptAt && text.startsWith(interruptAt)) interrupt.abort();
    };
    const parsed = parseCommandLine([...line.split(' '), ...(/^(approve|status)/.test(line) ? [] : scope)], 'test') as {
      invocation: Invocation;
    };
    const { cwd, invocation } = resolveProjectFolder(resolve(root, folder), parsed.invocation);
    return execute(invocation.command as CommandName, invocation, {
      cwd,
      environment: { CLERK_API_URL: sim.urls.clerk, CLERK_SECRET_KEY: 'canary-clerk-key', ...variables },
      reporter: { note: (text) => void notes.push(text), progress: { show, clear: () => undefined } },
      redactor: createRedactor(),
      signal: interrupt.signal,
      log: () => undefined,
      version: 'test',
    });
  }
  /** The lines whose URL exists at the provider. */
  const live = (): string[] =>
    [...JSON.stringify(sim.state().clerk).matchAll(/https:\/\/(\w+)\.example\.test/g)]
      .map(([, line]) => line as string)
      .sort();
  const managed = async (flags = ''): Promise<string[]> =>
    ((await run(`show ${flags}`.trim())).document['managed'] as { line: string }[]).map(({ line }) => line);
  return { root, run, write, commit, git, notes, live, managed, sim };
}
