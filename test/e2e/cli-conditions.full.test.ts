/** The CLI with lost output, a disk that refuses writes, and killed processes. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { demo } from '../../infra/simulator/seed.ts';
import { type Sim, startSim } from '../../infra/simulator/sim.ts';
import { type Caller, caller, controlClock, generousTiming } from './cli-caller.ts';
import { type CliPackage, packCli } from './cli-package.ts';

let cli: CliPackage;
let sim: Sim;
let me: Caller;
beforeAll(async () => {
  cli = await packCli(generousTiming);
});
beforeEach(async () => {
  sim = await startSim();
  me = caller(cli.main);
  me.plan(
    `version: 1\nproviders: { neon: { project: ${demo.neonProject} } }\nchanges:\n  - { id: db, adapter: neon, op: branch }\n`,
  );
  Object.assign(me.environment, { NEON_API_URL: sim.urls.neon, NEON_API_KEY: 'canary-neon-key' });
});
afterEach(async () => {
  me.remove();
  await sim.stop();
});

/** Runs a shell script in which `lk` is the CLI. */
const shell = (script: string) =>
  spawnSync('sh', ['-c', `lk() { "$NODE" "$CLI" "$@"; }; ${script}`], {
    cwd: me.folder,
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], NODE: process.execPath, CLI: cli.main },
  });

it('finishes a run and exits with its code after the reader has gone', async () => {
  const exits = [];
  for (const environment of ['preview', 'production']) {
    const { child, ended } = me.start('apply', '--env', environment, '--branch', environment);
    child.stdout?.destroy();
    child.stderr?.destroy();
    exits.push((await ended).exit);
  }
  expect(exits).toEqual([0, 2]);
  expect((await me.run('runs')).stdout).toMatch(/apply +complete/);
});

it.runIf(existsSync('/dev/full'))('names lost output, and fails only a command that produces nothing else', () => {
  const stderr = expect.stringContaining('WRITE_FAILED Cannot write to stdout: the disk is full');
  expect(shell('lk apply --sim >/dev/full')).toMatchObject({ status: 0, stderr });
  expect(shell('lk schema >/dev/full')).toMatchObject({ status: 2, stderr });
  expect(shell('ulimit -f 8; lk schema >cut.json')).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('file size limit'),
  });
});

it('leaves no file when init cannot write all of them', () => {
  rmSync(join(me.folder, 'release.plan.yaml'));
  expect(shell('ulimit -f 16; lk init')).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('WRITE_FAILED release.plan.schema.json'),
  });
  expect(readdirSync(me.folder)).toEqual(['.git']);
});

it('names a state folder that cannot grow, then repairs it and finishes', () => {
  expect(shell('ulimit -f 200; lk apply --sim')).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('error STATE_FOLDER'),
  });
  writeFileSync(join(me.folder, '.lockkeeper/.gitignore'), '');
  expect(shell('lk runs --sim').status).toBe(0);
  expect(readFileSync(join(me.folder, '.lockkeeper/.gitignore'), 'utf8')).toBe('*\n');
});

it('finishes every other run once the claims of a killed command have ended', async () => {
  const clock = controlClock(me);
  sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', hold: true, times: 3 });
  Object.assign(me.environment, { CLERK_API_URL: sim.urls.clerk, CLERK_SECRET_KEY: 'canary-clerk-key' });
  me.plan(
    'version: 1\nchanges:\n  - { id: url, adapter: clerk, op: redirect_allow, url: "https://${ctx.scope}.example.test" }\n',
  );
  const commands = [];
  for (const pr of [1, 2, 3]) {
    commands.push(me.start('apply', '--pr', String(pr)));
    await sim.control.untilHeld(pr);
  }
  const [first, ...others] = commands;
  first?.child.kill('SIGKILL');
  await first?.ended;
  sim.control.release();
  // Moving the clock sooner would also use up the time that a command waits for the lock.
  await Promise.all(others.map(({ says }) => says(/Taking over|Using the workers[\s\S]*Using the workers/)));
  clock.expireClaims();
  for (const { exit, stderr } of await Promise.all(others.map(({ ended }) => ended))) expect(exit, stderr).toBe(0);
});

it.runIf(process.platform === 'linux')('ends the launcher’s child when the launcher is killed', async () => {
  sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
  const asNode20 = `data:text/javascript,Object.defineProperty(process,'versions',{value:{...process.versions,node:'20.0.0'}})`;
  const launcher = spawn(process.execPath, ['--import', asNode20, cli.launcher, 'apply'], {
    cwd: me.folder,
    env: { PATH: process.env['PATH'], ...me.environment },
  });
  launcher.stdout.resume();
  launcher.stderr.resume();
  await sim.control.untilHeld();
  launcher.kill('SIGKILL');
  // The child shares the pipes, so they close only when it has ended too.
  expect(await once(launcher, 'close')).toEqual([null, 'SIGKILL']);
});
