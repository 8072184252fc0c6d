/** A repository whose commands each run in a new shallow clone, as CI jobs do, with their state in PostgreSQL. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, onTestFinished, test } from 'vitest';
import { fakeVariables } from '../../../functions/cli/backends/local/workers/fake-cloud.ts';
import { parseCommandLine } from '../../../functions/cli/command-line.ts';
import type { CommandName } from '../../../functions/cli/command-table.ts';
import { execute } from '../../../functions/cli/execute.ts';
import type { Invocation } from '../../../functions/cli/model/input.ts';
import type { CommandResult } from '../../../functions/queries/result.ts';
import { localTiming } from '../../../infra/constructs/timing.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { isInstalled } from '../../support/installed-tools.ts';
import { type StateServer, startStateServer } from '../../support/postgres/state-server.ts';
import { packCli } from '../cli-package.ts';

type Variables = Readonly<Record<string, string | undefined>>;

export interface JobOptions {
  /** The branch `pr-<n>` is pull request n. Defaults to `main`. */
  readonly on?: string;
  /** An earlier commit of the branch. */
  readonly commit?: string;
  /** An existing clone. */
  readonly folder?: string;
  readonly variables?: Variables;
  readonly signal?: AbortSignal;
  readonly notes?: string[];
}

export interface Job {
  readonly child: ChildProcess;
  readonly ended: Promise<{ readonly exit: number | null; readonly output: string }>;
}

export interface Runners {
  readonly sim: Sim;
  readonly root: string;
  /** The database, without a pooler. */
  readonly url: string;
  /** Commits to a branch, which starts at `main`, and returns the commit. `amend` is a force push. */
  push(branch: string, files: Readonly<Record<string, string>>, amend?: 'amend'): string;
  clone(options?: JobOptions): string;
  /** Runs a command in this process. */
  run(line: string, options?: JobOptions): Promise<CommandResult>;
  /** Runs a command as a process of its own, with `--json`. */
  start(line: string, options?: JobOptions): Job;
  /** Moves the database's clock by 40 s: past a killed runner's claims, but not its lease. No runner may be at work. */
  expireClaims(): Promise<void>;
  /** The names of the preview branches and the redirect URLs at the providers, sorted. */
  live(): string[];
  items(): Promise<Record<string, unknown>[]>;
  /** The status of each run, oldest first. */
  statuses(): Promise<unknown[]>;
}

export const planFile = 'release.plan.yaml';

/** The digest of the plan that the command asked approval for. */
export const digestOf = ({ report }: CommandResult): string => String(report?.approvalRequest?.digest);

export const stateKey = 'canary-state-key-0123456789-abcdefghij';

/** A database branch, and then a redirect URL for each name. */
export const planOf = (...names: readonly string[]): string =>
  JSON.stringify({
    version: 1,
    environments: ['preview', 'production'],
    providers: { neon: { project: demo.neonProject } },
    changes: [
      { id: 'db', adapter: 'neon', op: 'branch', name: `test-\${ctx.env}-\${ctx.scope}` },
      ...names.map((id) => ({
        id,
        adapter: 'clerk',
        op: 'redirect_allow',
        url: `https://${id}.\${ctx.env}-\${ctx.scope}.example.test/`,
        depends_on: ['db'],
      })),
    ],
  });

/** PostgreSQL looks in `pg_catalog` last if the search path says so. */
export const movableClock = (database: string): string => `
  CREATE SCHEMA moved;
  CREATE TABLE moved.clock AS SELECT interval '0' AS ahead;
  CREATE FUNCTION moved.clock_timestamp() RETURNS timestamptz LANGUAGE sql SECURITY DEFINER
    RETURN pg_catalog.clock_timestamp() + (SELECT ahead FROM moved.clock);
  GRANT USAGE ON SCHEMA moved TO PUBLIC;
  ALTER DATABASE ${database} SET search_path = moved, pg_catalog`;

/** The roles of `state init` have a search path of their own, which would hide that clock. */
export const clockForRoles = `DO $$ DECLARE name text; BEGIN
  FOR name IN SELECT rolname FROM pg_roles WHERE rolconfig @> '{search_path=pg_catalog}' LOOP
    EXECUTE format('ALTER ROLE %I IN DATABASE %I SET search_path = moved, pg_catalog', name, current_database());
  END LOOP;
END $$`;

const shell = { PATH: process.env['PATH'], GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1' };

/** Runs git commands and returns their output. One shell starts them all, which is much cheaper than starting each from this large process. */
function git(cwd: string, ...commands: readonly (readonly string[])[]): string {
  const quoted = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;
  const script = commands.map(
    (args) => `git -c user.name=a -c user.email=a@example.test ${args.map(quoted).join(' ')}`,
  );
  return execFileSync('sh', ['-ec', script.join('\n')], { cwd, env: shell, encoding: 'utf8', stdio: 'pipe' }).trim();
}

/** One server for a file, and a `test` that skips if PostgreSQL or one of `more` is missing. */
export function onStateServer(...more: readonly string[]): {
  test: ReturnType<typeof test.runIf>;
  server(): StateServer;
} {
  const isAvailable = ['postgres', ...more].every(isInstalled);
  let server: StateServer | undefined;
  beforeAll(async () => {
    if (isAvailable) server = await startStateServer();
  });
  afterAll(() => server?.close());
  return { test: test.runIf(isAvailable), server: () => server as StateServer };
}

/** @param through changes the URL that the runners use. */
export async function startRunners(server: StateServer, through = (url: string) => url): Promise<Runners> {
  const root = mkdtempSync(join(tmpdir(), 'lockkeeper-runners-'));
  const [sim, url, { main }] = await Promise.all([startSim(), server.createDatabase(), packCli(localTiming)]);
  await server.sql(movableClock(new URL(url).pathname.slice(1)), url);
  const children: ChildProcess[] = [];
  onTestFinished(async () => {
    for (const child of children) child.kill('SIGKILL');
    await sim.stop();
    rmSync(root, { recursive: true, force: true, maxRetries: 3 });
  });
  const origin = join(root, 'shop');
  git(
    root,
    ['init', '--template=', '--initial-branch=main', origin],
    ['-C', origin, 'config', 'uploadpack.allowAnySHA1InWant', 'true'],
  );
  const branches = new Set<string>();

  function push(branch: string, files: Readonly<Record<string, string>>, amend?: 'amend'): string {
    if (branches.size > 0) git(origin, ['checkout', ...(branches.has(branch) ? [branch] : ['-b', branch, 'main'])]);
    branches.add(branch);
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(origin, path)), { recursive: true });
      writeFileSync(join(origin, path), text);
    }
    const commit = [
      'commit',
      '--quiet',
      '--allow-empty',
      '--message',
      `Change ${branch}`,
      ...(amend ? ['--amend'] : []),
    ];
    return git(origin, ['add', '--all'], commit, ['rev-parse', 'HEAD']);
  }

  function clone({ on = 'main', commit }: JobOptions = {}): string {
    const folder = mkdtempSync(join(root, 'job-'));
    git(
      folder,
      ['init', '--template=', '--initial-branch=main'],
      ['remote', 'add', 'origin', `file://${origin}`],
      ['fetch', '--depth=1', 'origin', commit ?? on],
      ['checkout', '--detach', 'FETCH_HEAD'],
    );
    return folder;
  }

  const environmentOf = ({ on = 'main', variables }: JobOptions): Variables => ({
    ...shell,
    ...fakeVariables(sim),
    CI: 'true',
    LOCKKEEPER_CTX_BRANCH: on,
    LOCKKEEPER_CTX_PR: /^pr-(\d+)$/.exec(on)?.[1] ?? '',
    LOCKKEEPER_STATE_URL: through(url),
    LOCKKEEPER_STATE_KEY: stateKey,
    ...variables,
  });

  async function run(line: string, options: JobOptions = {}): Promise<CommandResult> {
    const { invocation } = parseCommandLine(line.split(' '), 'test') as { invocation: Invocation };
    const progress = { show: (step: string) => void options.notes?.push(step), clear: () => undefined };
    return execute(invocation.command as CommandName, invocation as never, {
      cwd: options.folder ?? clone(options),
      environment: environmentOf(options),
      reporter: { note: (text) => void options.notes?.push(text), progress },
      redactor: createRedactor(),
      signal: options.signal ?? new AbortController().signal,
      log: () => undefined,
      version: 'test',
    });
  }

  function start(line: string, options: JobOptions = {}): Job {
    const child = spawn(process.execPath, [main, ...line.split(' '), '--json'], {
      cwd: options.folder ?? clone(options),
      env: { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'], ...environmentOf(options) },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    children.push(child);
    const chunks: Buffer[] = [];
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    const ended = once(child, 'close').then(([exit]) => ({ exit, output: Buffer.concat(chunks).toString() }));
    return { child, ended };
  }

  async function items(): Promise<Record<string, unknown>[]> {
    const rows = await server.sql<{ json: string }>('SELECT json FROM lockkeeper.items ORDER BY pk, sk', url);
    return rows.map(({ json }) => JSON.parse(json)[0]);
  }

  return {
    sim,
    root,
    url,
    push,
    clone,
    run,
    start,
    expireClaims: async () => void (await server.sql("UPDATE moved.clock SET ahead = ahead + '40 s'", url)),
    live() {
      const { neon, clerk } = sim.state();
      const names = JSON.stringify([neon, clerk]).matchAll(
        /"name":"(test-[\w-]+)"|"https:\/\/([\w.-]+)\.example\.test\//g,
      );
      return [...names].map(([, branch, redirect]) => (branch ?? redirect) as string).sort();
    },
    items,
    async statuses() {
      const runs = (await items()).filter(({ item }) => item === 'run');
      return runs
        .sort((a, b) => String(a['startedAt']).localeCompare(String(b['startedAt'])))
        .map(({ status }) => status);
    },
  };
}
