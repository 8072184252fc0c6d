#!/usr/bin/env node
/**
 * The `lockkeeper` executable. Plain JavaScript for Node.js 18 and later: finds a recent enough Node.js, packaged or installed, and runs the
 * CLI bundle with it. In a checkout, rebuilds a stale bundle first.
 */
import { spawn, spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

// An ESM import would also load the module's streams and promises.
const require = createRequire(import.meta.url);
const { existsSync, readdirSync, statSync, writeFileSync } = require('node:fs');

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const bundle = join(root, 'dist', 'cli', 'main.mjs');
const builder = join(root, 'infra', 'build.ts');
// npm rewrites node_modules/.package-lock.json on every install, so a bundle of the previous dependencies counts as stale.
const sources = [
  'adapters.ts',
  'functions',
  'infra',
  'shared',
  'events',
  'package.json',
  'package-lock.json',
  'node_modules/.package-lock.json',
];

const packaged = packagedNode();
if (isStale()) build(packaged ?? process.execPath);
if (!existsSync(bundle)) {
  console.error(
    `Lockkeeper was installed without being built: ${bundle} is missing. Install it again without --ignore-scripts, or from a tarball.`,
  );
  process.exit(1);
}
if (runsHere(24) || (!packaged && runsHere(22, 18))) await import(pathToFileURL(claimBundle()).href);
else if (packaged) run(packaged);
else await import('./node-version.mjs'); // prints what to install, and exits

/** Registers with the checkout's copy of the build, which rebuilds then keep (infra/build-copies.ts). An installed package has no copy. */
function claimBundle() {
  try {
    const copy = join(root, `dist.copy-${statSync(bundle).mtimeMs}`);
    writeFileSync(join(copy, 'users', String(process.pid)), '');
    return join(copy, 'cli', 'main.mjs');
  } catch {
    return bundle;
  }
}

function runsHere(major, minor = 0) {
  const [ownMajor, ownMinor] = process.versions.node.split('.').map(Number);
  return ownMajor > major || (ownMajor === major && ownMinor >= minor);
}

/** Finds the Node.js 26 that npm installs with this package on Linux. */
function packagedNode() {
  if (process.platform !== 'linux') return undefined;
  for (let folder = root; ; folder = dirname(folder)) {
    const node = join(folder, 'node_modules', `node-linux-${process.arch}`, 'bin', 'node');
    // The binary does not run with every C library. The installed Node.js is used then.
    if (existsSync(node) && (runsHere(24) || spawnSync(node, ['--version']).status === 0)) return node;
    if (folder === dirname(folder)) return undefined;
  }
}

/** Compares folder times too, to detect deleted files. An installed package is never stale. */
function isStale() {
  if (!existsSync(builder)) return false;
  return !existsSync(bundle) || sources.some((source) => newerThan(join(root, source), statSync(bundle).mtimeMs));
}

function newerThan(path, time) {
  const found = statSync(path, { throwIfNoEntry: false });
  if (!found) return false;
  if (found.mtimeMs > time) return true;
  return (
    found.isDirectory() &&
    readdirSync(path).some((name) => !name.endsWith('.test.ts') && newerThan(`${path}/${name}`, time))
  );
}

function build(node) {
  console.error('Building the CLI because the sources changed (a few seconds) …');
  const guard = join(root, 'functions', 'cli', 'node-version.mjs');
  const { status } = spawnSync(node, ['--import', pathToFileURL(guard).href, builder], {
    cwd: root,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  if (status !== 0) process.exit(1);
}

/** Runs the bundle in a child process, forwarding signals and the exit code. The IPC channel lets the child notice that this process was killed. */
function run(node) {
  for (const name of ['SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGHUP']) process.on(name, () => child.kill(name));
  const child = spawn(node, [claimBundle(), ...process.argv.slice(2)], {
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
    env: { ...process.env, LOCKKEEPER_LAUNCHER: '1' },
  });
  child.on('error', (error) => {
    console.error(`${node} cannot be started: ${error.message}`);
    process.exit(1);
  });
  child.on('exit', (code, signal) => process.exit(code ?? 128 + (require('node:os').constants.signals[signal] ?? 0)));
}
