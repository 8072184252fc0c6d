/**
 * Installs a commit of the working tree with its real build and dependencies, on the host's Node.js. Needs the npm registry or a warm cache.
 * infra/release/install runs every printed command.
 */
import { execFile } from 'node:child_process';
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { demo } from '../../infra/simulator/seed.ts';
import { packedTarball, tarballIn } from '../support/package.ts';
import { caller } from './cli-caller.ts';

const root = join(import.meta.dirname, '..', '..');
const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-install-'));
const origin = join(folder, 'origin.git');
const clone = join(folder, 'clone');

/** Without this checkout's Node.js and tools, which `npm test` puts first. */
const PATH = (process.env['PATH'] ?? '')
  .split(delimiter)
  .filter((entry) => !entry.includes('node_modules'))
  .join(delimiter);
const inherited = Object.entries(process.env).filter(
  ([name]) => !/^(npm_(package|lifecycle|config_local_prefix)|NODE_ENV$|GIT_)/.test(name),
);
const env = {
  ...Object.fromEntries(inherited),
  PATH,
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  npm_config_fetch_timeout: '60000',
  npm_config_update_notifier: 'false',
};
const run = (cwd: string, command: string, ...args: string[]) => promisify(execFile)(command, args, { cwd, env });

/** npm can wait for a stalled download without end, so an installation gets nine minutes and a second attempt. */
async function install(cwd: string, ...args: string[]): Promise<void> {
  const attempt = () =>
    promisify(execFile)('npm', ['install', ...args], { cwd, env, timeout: 540_000, killSignal: 'SIGKILL' });
  await attempt().catch((error: { killed?: boolean }) => (error.killed ? attempt() : Promise.reject(error)));
}

async function commit(cwd: string, ...options: string[]): Promise<void> {
  await run(cwd, 'git', ...options, 'add', '--all');
  await run(
    cwd,
    'git',
    ...options,
    '-c',
    'user.name=Test',
    '-c',
    'user.email=test@example.test',
    'commit',
    '--quiet',
    '--no-gpg-sign',
    '-m',
    'Snapshot',
  );
}

beforeAll(async () => {
  await run(folder, 'git', 'init', '--bare', origin);
  await commit(root, '--git-dir', origin, '--work-tree', root);
  // npm clones this repository three times. Packing it once saves git from doing so for each clone.
  await run(origin, 'git', 'repack', '-adq', '--window=0');
  await run(folder, 'git', 'clone', origin, clone);
  symlinkSync(join(root, 'node_modules'), join(clone, 'node_modules'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function expectWorkingPackage(installed: string, bin: string): Promise<void> {
  const files = globSync('**/*.*', { cwd: installed, exclude: ['node_modules'] });
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    exports: Record<string, string | Record<string, string>>;
  };
  const exported = Object.values(exports).flatMap((target) =>
    typeof target === 'string' ? [target] : Object.values(target),
  );
  expect(files).toEqual(expect.arrayContaining(exported.map((path) => path.slice(2))));
  expect(
    files.filter((name) =>
      /^dist\/\w+\/types\//.test(name) ? !name.endsWith('.d.ts') : /\.ts$|\.test\.|(^|\/)test\//.test(name),
    ),
  ).toEqual([]);

  const user = caller(bin, 'env');
  onTestFinished(user.remove);
  user.environment['PATH'] = PATH;
  user.plan(
    `version: 1\nproviders: { neon: { project: ${demo.neonProject} } }\nchanges:\n  - { id: db, adapter: neon, op: branch }\n`,
  );
  expect(await user.json('apply', '--sim')).toMatchObject({
    exit: 0,
    document: { ok: true, receipt: { status: 'complete', managed: 1 } },
  });
}

test('the prepare script builds nothing in a checkout', async () => {
  await run(clone, 'npm', 'run', 'prepare');
  expect(existsSync(join(clone, 'dist'))).toBe(false);
});

test('a tarball installed globally runs apply --sim outside the checkout', async () => {
  if (!packedTarball) await run(clone, 'npm', 'pack', '--pack-destination', folder);
  const prefix = join(folder, 'global');
  await install(folder, '--global', '--prefix', prefix, packedTarball ?? tarballIn(folder));
  await expectWorkingPackage(join(prefix, 'lib/node_modules/lockkeeper'), join(prefix, 'bin/lockkeeper'));
});

test('a git URL installed into a project runs apply --sim outside the checkout', async () => {
  const project = join(folder, 'project');
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{"private":true}');
  await install(project, '--allow-git=root', `git+file://${origin}`);
  await expectWorkingPackage(join(project, 'node_modules/lockkeeper'), join(project, 'node_modules/.bin/lockkeeper'));
});
