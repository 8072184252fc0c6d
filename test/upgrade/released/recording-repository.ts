/** A temporary repository in which a recorder runs a release's own CLI. */
import { execFile, execFileSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

export interface RecordingRepository {
  readonly folder: string;
  readonly env: Record<string, string | undefined>;
  git(...args: string[]): Buffer;
  commit(files: Record<string, string>): void;
  /** Returns the command's JSON document. */
  lockkeeper(...args: string[]): Promise<unknown>;
  /** Archives the folder, with `recorded` and the time in `recorded.json`, and deletes it. */
  pack(archive: string, recorded: object): void;
}

export function recordingRepository(checkout: string): RecordingRepository {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-fixture-'));
  const env = { PATH: process.env['PATH'], HOME: folder, GIT_ALLOW_PROTOCOL: 'file' };
  const git = (...args: string[]): Buffer => execFileSync('git', args, { cwd: folder, env });
  git('init', '--quiet', '--template=', '--initial-branch', 'main');
  git('config', 'user.name', 'Fixture');
  git('config', 'user.email', 'fixture@example.test');
  // With a remote, the repository's id does not depend on the folder's path.
  git('remote', 'add', 'origin', 'https://git.example.test/acme/storefront.git');
  const launcher = resolve(checkout, 'functions/cli/lockkeeper.mjs');
  return {
    folder,
    env,
    git,
    commit(files) {
      for (const [path, text] of Object.entries(files)) {
        mkdirSync(dirname(join(folder, path)), { recursive: true });
        writeFileSync(join(folder, path), text);
      }
      git('add', ...Object.keys(files));
      git('commit', '--quiet', '--message', 'Change the release');
    },
    // A pending approval exits with a non-zero code, so the JSON document is the result.
    lockkeeper: (...args) =>
      new Promise((done) =>
        execFile(process.execPath, [launcher, ...args, '--json'], { cwd: folder, env }, (_error, stdout) =>
          done(JSON.parse(stdout)),
        ),
      ),
    pack(archive, recorded) {
      writeFileSync(join(folder, 'recorded.json'), JSON.stringify({ now: Date.now(), ...recorded }));
      execFileSync('tar', [
        '-czf',
        resolve(archive),
        '--exclude=./bin',
        '--exclude=./.cache',
        '--numeric-owner',
        '-C',
        folder,
        '.',
      ]);
      rmSync(folder, { recursive: true });
    },
  };
}

/** These name the recording machine, or can be made again. */
export function removeLocalFiles(folder: string): void {
  const patterns = [
    '.lockkeeper/**/{lock.*,cache,state-secrets,state-key-*}',
    '.git/logs',
    '*.log',
    '.{terraform.d,kube,config}',
  ];
  for (const path of globSync(patterns, { cwd: folder })) rmSync(join(folder, path), { recursive: true, force: true });
}
