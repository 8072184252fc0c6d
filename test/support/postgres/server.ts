/** Runs PostgreSQL servers in a temporary folder. They listen only on Unix sockets. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chownSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** PostgreSQL refuses to run as root, so root runs it as `nobody`. */
export const account = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;
const admin = 'cloud_admin';

/** Every call blocks until it is done, because the simulator answers each request in one step. */
export interface Servers {
  /** The server `name` has its socket in `<folder>/<name>`. */
  readonly folder: string;
  /** Starts an empty server. Every role but the administrator needs its password. */
  start(name: string): void;
  /** Runs SQL as the administrator. @throws Error with PostgreSQL's message */
  execute(name: string, database: string, sql: string): void;
  /** The SQL that recreates a database's contents. */
  dump(name: string, database: string, what: 'all' | 'schema'): string;
  remove(name: string): void;
  /** Stops every server and deletes the folder. */
  close(): void;
}

export function openServers(): Servers {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-pg-'));
  if (account) chownSync(folder, account.uid, account.gid);
  const bin = programsFolder(folder);
  const running = new Set<string>();
  const options = { ...account, cwd: folder, env: { PATH: '/usr/bin:/bin' }, encoding: 'utf8', stdio: 'pipe' } as const;
  const run = (program: string, args: string[], input = ''): string =>
    execFileSync(join(bin, program), args, { ...options, input, maxBuffer: Infinity });
  const login = (name: string, database: string): string[] => ['-h', join(folder, name), '-U', admin, '-d', database];

  // Copying an empty data folder is several times faster than `initdb`.
  run('initdb', ['-D', 'empty', '-U', admin, '-A', 'trust', '-E', 'UTF8', '--no-locale', '--no-sync']);
  writeFileSync(join(folder, 'empty/pg_hba.conf'), `local all ${admin} trust\nlocal all all scram-sha-256\n`);

  function remove(name: string): void {
    running.delete(name);
    run('pg_ctl', ['stop', '-D', name, '-m', 'immediate']);
    rmSync(join(folder, name), { recursive: true });
  }
  return {
    folder,
    start(name) {
      execFileSync('cp', ['-Rp', 'empty', name], options);
      // Autovacuum commits at random times, which a failed migration's job would count as the migration's.
      const settings = `-k '${join(folder, name)}' -c listen_addresses= -c autovacuum=off -c fsync=off -c shared_buffers=8MB`;
      run('pg_ctl', ['start', '-D', name, '-l', `${name}.log`, '-o', settings]);
      running.add(name);
    },
    execute: (name, database, sql) => void run('psql', [...login(name, database), '-Xq', '-v', 'ON_ERROR_STOP=1'], sql),
    dump: (name, database, what) => run('pg_dump', [...login(name, database), ...(what === 'all' ? [] : ['-s'])]),
    remove,
    close() {
      for (const name of running) remove(name);
      rmSync(folder, { recursive: true });
    },
  };
}

/** The folder of the `postgres` on the PATH, or of a copy if it is in a home folder that `nobody` cannot enter. */
export function programsFolder(scratch: string): string {
  const server = realpathSync(execFileSync('sh', ['-c', 'command -v postgres'], { encoding: 'utf8' }).trim());
  if (spawnSync(server, ['--version'], { ...account, cwd: scratch }).status === 0) return dirname(server);
  const copy = join(scratch, 'programs');
  const parts = ['bin', 'lib', 'share'].map((part) => join(server, '../..', part));
  mkdirSync(copy);
  // Hard links work only within one file system.
  if (spawnSync('cp', ['-al', ...parts, copy]).status !== 0) execFileSync('cp', ['-a', ...parts, copy]);
  return join(copy, 'bin');
}
