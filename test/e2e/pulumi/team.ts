/** A repository with one Pulumi line, released with the local CLI. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type TestContext } from 'vitest';
import { commitFiles, scratchFolder, writeFiles } from '../../support/tools/git/repository.ts';
import { caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { adviceIn, type Outcome } from '../stories/outcome.ts';
import { type Backend, openBackend, passphrase, programFiles, stackSettings } from './program.ts';

export interface Commit {
  readonly program: string;
  /** More lines of `Pulumi.yaml`. */
  readonly settings?: string;
  /** Plain config values of the line. */
  readonly config?: Readonly<Record<string, string>>;
}

/** One stack `prod` in a backend of its own, and a folder in which to run Pulumi on it by hand. */
export interface Stack extends Backend {
  byHand(...args: string[]): Promise<string>;
  /** Runs `pulumi up` by hand. */
  up(commit: Commit, stack?: string): Promise<void>;
  /** The live files by name. */
  files(): Record<string, { text: string; mode: string }>;
  edit(name: string, values: object): void;
  /** The state with its secrets decrypted, without what differs between two backends or is recomputed in each run. */
  state(): Promise<Record<string, Record<string, unknown>>>;
}

export async function openStack(folder: string): Promise<Stack> {
  const backend = openBackend(folder);
  const byHand = (...args: string[]) => backend.pulumi(join(folder, 'app'), ...args);
  const files: Stack['files'] = () =>
    Object.fromEntries(
      readdirSync(backend.live).map((name) => [name, JSON.parse(readFileSync(join(backend.live, name), 'utf8'))]),
    );
  writeFiles(folder, programFiles(''));
  await byHand('stack', 'init', 'prod');
  return {
    ...backend,
    byHand,
    files,
    async up({ program, config = {} }, stack = 'prod') {
      writeFiles(folder, programFiles(program));
      for (const [name, value] of Object.entries(config)) await byHand('config', 'set', '--stack', stack, name, value);
      await byHand('up', '--yes', '--skip-preview', '--stack', stack);
    },
    edit: (name, values) => writeFileSync(join(backend.live, name), JSON.stringify({ ...files()[name], ...values })),
    async state() {
      const exported = await byHand('stack', 'export', '--show-secrets', '--stack', 'prod');
      const { resources = [] } = JSON.parse(
        exported.replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, 'id'),
        (key, value) =>
          ['created', 'modified', 'sourcePosition', 'stackTrace'].includes(key)
            ? undefined
            : key === 'dependencies'
              ? value.sort()
              : value,
      ).deployment;
      return Object.fromEntries(resources.map((one: { urn: string }) => [one.urn.split('::').at(-1), one]));
    },
  };
}

export interface Team {
  readonly stack: Stack;
  /** More variables for the CLI. */
  readonly variables: Record<string, string>;
  /** The working tree. */
  readonly folder: string;
  git(...args: string[]): unknown;
  commit(commit: Commit, line?: object): void;
  /** Runs a command, and expects the exit code. */
  lockkeeper(exit: number, args: readonly string[]): Promise<Outcome>;
  /** Runs a command in production, and expects the exit code. */
  run(exit: number, ...args: string[]): Promise<Outcome>;
  /** Runs the `approve` command that a request printed. */
  approve(request: Outcome, exit?: number): Promise<Outcome>;
  /** Commits, applies and approves. */
  release(commit: Commit): Promise<Outcome>;
}

/** @param settings more keys of the environment `production`. */
export async function openTeam({ onTestFinished }: TestContext, settings: object = {}): Promise<Team> {
  const user = caller((await packCli(generousTiming)).main);
  onTestFinished(() => user.remove());
  const outside = scratchFolder(onTestFinished);
  const stack = await openStack(outside);
  Object.assign(user.environment, { HOME: outside, NO_COLOR: '1', PHRASE: passphrase });
  user.git('branch', '--move', 'main');
  const policy = { version: 1, environments: { production: { ...stackSettings(stack), ...settings } } };
  commitFiles(user.folder, { '.gitignore': '.lockkeeper\n', 'lockkeeper.yaml': JSON.stringify(policy) });

  async function lockkeeper(expected: number, args: readonly string[]): Promise<Outcome> {
    const { exit, stdout, stderr } = await user.run(...args);
    expect(exit, `lockkeeper ${args.join(' ')}\n${stderr}${stdout}`).toBe(expected);
    // Joins wrapped sentences.
    return { exit, text: (stderr + stdout).replace(/\n {4}(?=\w)/g, ' ') };
  }

  const team: Team = {
    stack,
    variables: user.environment,
    folder: user.folder,
    git: user.git,
    lockkeeper,
    commit({ program, config, settings = '' }, line) {
      const files = programFiles(program);
      const changes = [{ id: 'app', adapter: 'pulumi', op: 'stack', path: 'app', stack: 'prod', config, ...line }];
      commitFiles(user.folder, {
        ...files,
        'app/Pulumi.yaml': `${files['app/Pulumi.yaml']}${settings}`,
        'release.plan.yaml': JSON.stringify({ version: 1, changes }),
      });
    },
    run: (exit, ...args) => lockkeeper(exit, [...args, '--env', 'production']),
    approve: (request, exit = 0) => lockkeeper(exit, adviceIn([request], 'approve').at(-1) ?? []),
    async release(commit) {
      team.commit(commit);
      return team.approve(await team.run(2, 'apply'));
    },
  };
  return team;
}
