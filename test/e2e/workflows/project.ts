/** A repository that is set up as the README says: `init --ci`, `state init`, and the secrets that they list. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { inject, onTestFinished } from 'vitest';
import { fakeVariables } from '../../../functions/cli/backends/local/workers/fake-cloud.ts';
import type { SecretGroup } from '../../../functions/cli/init/ci/host.ts';
import { apiUrls } from '../../../infra/simulator/api-urls.ts';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import type { StateServer } from '../../support/postgres/state-server.ts';
import { commitFiles, git, scratchFolder, writeFiles } from '../../support/tools/git/repository.ts';
import { generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';

export type Variables = Readonly<Record<string, string | undefined>>;
type Texts = Readonly<Record<string, string>>;

export interface Ended {
  readonly exit: number;
  readonly log: string;
}

export interface PullRequest {
  readonly number: number;
  readonly branch: string;
  readonly sha: string;
  readonly state: 'open' | 'closed' | 'merged';
  readonly isFork?: boolean;
}

/** The jobs that ran, by name. */
export type Jobs = Record<string, Ended>;

interface Release {
  readonly jobs: Jobs;
  /** Lets the jobs run that wait for a person. */
  approve(user: string): Promise<Jobs>;
}

interface RollbackOptions {
  readonly include?: string;
  readonly reason?: string;
  readonly dryRun?: true;
}

/** A CI host, which runs the generated file's jobs in fresh clones. */
export interface CiHost {
  /** Changes a pull request at the host, and starts nothing. */
  set(pull: PullRequest): void;
  /** Runs the jobs for an opened or pushed pull request. */
  pushed(pull: PullRequest): Promise<Jobs>;
  closed(pull: PullRequest): Promise<Jobs>;
  released(sha: string): Promise<Release>;
  /** Starts production's rollback job while the default branch is at `sha`. */
  rolledBack(sha: string, to: string, more?: RollbackOptions): Promise<Release>;
  scheduled(sha: string): Promise<Jobs>;
  /** Starts a command from the host, for a pull request's preview or for production. */
  typed(command: string, pull?: PullRequest): Promise<Release>;
  /** Runs the jobs of a merge queue or merge train. */
  queued(pull: PullRequest): Promise<Jobs>;
  /** Those of the newest pull request. */
  comments(): string[];
}

/** An Action other than today's sources in this process. */
export interface Action {
  readonly inputs: Readonly<Record<string, { readonly default?: string }>>;
  run(cwd: string, environment: Variables): Promise<Ended>;
}

export interface Project {
  /** What the workflow's pin stands for on GitHub. */
  readonly action?: Action;
  /** Awaited with each job's name before it starts. */
  readonly beforeJob?: (name: string) => Promise<void>;
  readonly sim: Sim;
  /** The database's URL, for its owner. */
  readonly url: string;
  /** The host's copy, and the author's. */
  readonly origin: string;
  readonly clone: string;
  /** The bundled CLI. */
  readonly program: string;
  /** What every runner has. It holds no credential. */
  readonly machine: Variables;
  /** Secrets by CI environment or scope. */
  readonly secrets: Readonly<Record<string, Variables>>;
  folder(): string;
  /** Commits to a branch, which starts at `main`, and pushes it. */
  push(branch: string, files?: Texts): string;
  /** Squashes a branch into `main`, and deletes it. */
  merge(branch: string): string;
  /** Runs the CLI in the author's clone with `--json`. */
  lockkeeper(line: string, variables?: Variables): Promise<Record<string, unknown>>;
}

export const runProgram = (file: string, args: readonly string[], cwd: string, env: Variables): Promise<Ended> =>
  new Promise((resolve) => {
    execFile(file, args, { cwd, env }, (error, stdout, stderr) =>
      resolve({ exit: error ? Number(error.code) || 1 : 0, log: stdout + stderr }),
    ).stdin?.end();
  });

/** Leaves the generated files uncommitted. @param own the values of the secrets that only the user knows. */
export async function setUpProject(
  host: string,
  server: StateServer,
  files: Texts,
  own: Variables,
  form: 'single' | 'pair' = 'single',
  program?: string,
  cloud?: Sim,
): Promise<Project> {
  const project = await createProject(server, cloud ?? (await startSim()), program);
  const { sim, url, clone, lockkeeper } = project;
  writeFiles(clone, files);
  const { ci } = await lockkeeper(`init --ci ${host} --ci-source acme/lockkeeper@v1`);
  await lockkeeper('state init', { LOCKKEEPER_STATE_URL: url });
  const secrets = (ci as { environments: SecretGroup[] }).environments.map(({ environment, role, secrets: names }) => {
    const saved = (ending: string): string =>
      readFileSync(join(clone, '.lockkeeper/state-secrets', `${role}.${ending}`), 'utf8');
    const state = form === 'pair' ? parseEnv(saved('env')) : { LOCKKEEPER_STATE: saved('secret').trim() };
    const known: Variables = { ...fakeVariables(sim), ...own };
    const others = names.filter((name) => !name.startsWith('LOCKKEEPER_STATE'));
    return [environment, { ...Object.fromEntries(others.map((name) => [name, known[name]])), ...state }];
  });
  return { ...project, secrets: Object.fromEntries(secrets) };
}

/** A repository without Lockkeeper, and an empty database. Stops the simulator after the test. */
export async function createProject(server: StateServer, sim: Sim, cli?: string): Promise<Omit<Project, 'secrets'>> {
  const top = scratchFolder();
  const packed = async (): Promise<string> => (await packCli(generousTiming)).main;
  const [url, program] = await Promise.all([server.createDatabase(), cli ?? packed()]);
  onTestFinished(() => sim.stop());
  const [origin, clone] = [join(top, 'shop.git'), join(top, 'shop')];
  git(top, 'init', '--bare', '--template=', '--initial-branch=main', origin);
  git(origin, 'config', 'uploadpack.allowAnySHA1InWant', 'true');
  commitFiles(clone, { 'README.md': 'The shop\n' });
  git(clone, 'remote', 'add', 'origin', `file://${origin}`);
  git(clone, 'push', 'origin', 'main');
  const machine = {
    PATH: process.env['PATH'],
    HOME: top,
    TMPDIR: top,
    NODE_COMPILE_CACHE: join(inject('built'), 'compiled'),
    ...apiUrls(sim.urls),
  };

  async function lockkeeper(line: string, variables?: Variables): Promise<Record<string, unknown>> {
    const args = [program, ...line.split(' '), '--json'];
    const { exit, log } = await runProgram(process.execPath, args, clone, { ...machine, ...variables });
    if (exit !== 0) throw new Error(`lockkeeper ${line} exited with ${exit}: ${log}`);
    return JSON.parse(log.slice(0, log.indexOf('\n}') + 2));
  }

  function publish(branch: string, changed: Texts): string {
    const sha = commitFiles(clone, changed);
    git(clone, 'push', 'origin', branch);
    // Vercel builds what is pushed.
    return sim.control.edit('github.push', { branch, files: changed, sha }).sha;
  }

  return {
    ...{ sim, url, origin, clone, program, machine, lockkeeper },
    folder: () => mkdtempSync(join(top, 'job-')),
    push(branch, changed = {}) {
      git(clone, 'switch', ...(git(clone, 'branch', '--list', branch) ? [branch] : ['--create', branch, 'main']));
      return publish(branch, changed);
    },
    merge(branch) {
      git(clone, 'switch', 'main');
      git(clone, 'merge', '--squash', branch);
      git(clone, 'push', 'origin', '--delete', branch);
      return publish('main', {});
    },
  };
}

/** Fetches every branch and the job's commit, as both hosts do without a depth. There is no origin/HEAD. */
export function cloneInFull(origin: string, sha: string, folder: string): void {
  git(folder, 'init', '--template=', '--initial-branch=master');
  git(folder, 'remote', 'add', 'origin', `file://${origin}`);
  git(
    folder,
    '-c',
    'remote.origin.followRemoteHEAD=never',
    'fetch',
    'origin',
    '+refs/heads/*:refs/remotes/origin/*',
    sha,
  );
  git(folder, 'checkout', '--detach', sha);
}
