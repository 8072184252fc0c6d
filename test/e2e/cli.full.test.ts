import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { localTiming } from '../../infra/constructs/timing.ts';
import { startSim } from '../../infra/simulator/sim.ts';
import { type Caller, caller } from './cli-caller.ts';
import { type CliPackage, packCli } from './cli-package.ts';
import { plan } from './cli-plan.ts';

let cli: CliPackage;
let me: Caller;
beforeAll(async () => {
  cli = await packCli(localTiming);
});
afterEach(() => me.remove());

/** A folder with the plan, whose commands run on this process's Node.js. */
function project(text = plan): Caller {
  me = caller(cli.main);
  me.plan(text);
  return me;
}

/** The simulator's stored state. */
const cloud = (): string => readFileSync(join(me.folder, '.lockkeeper/sim/cloud.json'), 'utf8');

/** Every file below a folder, as one text. */
function everything(folder: string): string {
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
    .join('\n');
}

describe('a callback on localhost, from a repository without a remote', () => {
  it('is applied and shown unmasked: the emulator’s own settings are not treated as secrets', async () => {
    const url = 'http://localhost:3000/callback';
    const { exit, stdout, document } = await project(
      `version: 1\nchanges: [{ id: callback, adapter: clerk, op: redirect_allow, url: "${url}" }]\n`,
    ).json('apply', '--sim');
    expect({ exit, document }).toMatchObject({ exit: 0, document: { ok: true, receipt: { status: 'complete' } } });
    expect(stdout).not.toContain('[REDACTED]');
    expect(cloud()).toContain(url);
  });
});

describe('validate', () => {
  it('counts the lines per environment and creates no files', async () => {
    const { exit, stdout } = await project().run('validate');
    expect({ exit, stdout }).toEqual({
      exit: 0,
      stdout: '= release.plan.yaml is valid: preview (3 lines), production (1 line).\n',
    });
    expect(existsSync(join(me.folder, '.lockkeeper'))).toBe(false);
  });

  it('prints every error with file, line, column, code and hint, and exits with 2', async () => {
    const { exit, stdout } = await project(
      plan.replace('op: branch', 'op: brnch').replace('db.connection_string', 'dp.connection_string'),
    ).run('validate');
    expect(exit).toBe(2);
    expect(stdout).toMatch(/^release\.plan\.yaml:8:9 OP_UNKNOWN .*`neon\.brnch`.*\n {4}\S/m);
    expect(stdout).toMatch(/^release\.plan\.yaml:14:\d+ REF_UNKNOWN /m);
    expect(stdout).toMatch(/^2 errors in release\.plan\.yaml\.$/m);
  });

  it('lists every error with --json', async () => {
    const { exit, document } = await project(plan.replace('op: branch', 'op: brnch')).json('validate');
    expect(exit).toBe(2);
    expect(document).toMatchObject({
      ok: false,
      command: 'validate',
      error: { code: 'OP_UNKNOWN' },
      problems: [{ code: 'OP_UNKNOWN', at: { line: 8, column: 9 } }],
    });
  });

  it('reports a missing plan file', async () => {
    const { exit, stderr } = await project().run('validate', '--plan', 'nothing.yaml');
    expect({ exit, stderr }).toMatchObject({
      exit: 2,
      stderr: expect.stringMatching(/^error PLAN_MISSING Plan file nothing\.yaml was not found\.\n {4}\S/),
    });
  });
});

describe('a release on the fake cloud', () => {
  it('is partial while its deployment builds, and --wait completes it once the build is ready', async () => {
    const sim = await startSim();
    onTestFinished(() => sim.stop());
    const secrets = {
      PAYMENT_DSN: 'a-payment-dsn',
      NEON_API_KEY: 'a-neon-key',
      VERCEL_TOKEN: 'a-vercel-token',
      CLERK_SECRET_KEY: 'a-clerk-key',
    };
    Object.assign(project().environment, {
      NEON_API_URL: sim.urls.neon,
      VERCEL_API_URL: sim.urls.vercel,
      CLERK_API_URL: sim.urls.clerk,
      ...secrets,
    });
    expect(await me.json('apply', '--pr', '7')).toMatchObject({
      exit: 0,
      document: { ok: true, receipt: { status: 'partial' } },
    });
    sim.control.edit('vercel.finish', { sha: me.git('rev-parse', 'HEAD'), state: 'READY' });
    expect(await me.json('apply', '--pr', '7', '--wait')).toMatchObject({
      exit: 0,
      document: { ok: true, receipt: { status: 'complete' } },
    });
  });

  it('keeps every secret out of stdout, stderr and the state folder, that of the fake cloud included', async () => {
    project();
    const canary = 'canary-dsn-9d3f7a1c5e';
    me.environment['PAYMENT_DSN'] = canary;
    me.environment['OTHER_TOKEN'] = 'canary-token-5b1d8e2f6a';
    me.environment['LOCKKEEPER_DEBUG'] = '1';
    const ends = [
      await me.run('plan', '--sim'),
      await me.run('apply', '--sim'),
      await me.run('receipt', '--sim', '--json'),
      await me.run('show', '--sim'),
      await me.run('drift', '--sim', '--env', 'preview', '--stream'),
    ];
    expect(ends.map(({ exit }) => exit)).toEqual([0, 0, 0, 0, 0]);
    const echoed = [
      await me.run('apply', '--canary-token-5b1d8e2f6a'),
      await me.run('log', 'canary-token-5b1d8e2f6a', '--sim', '--json'),
    ];
    expect(echoed.map(({ stdout, stderr }) => stdout + stderr)).toEqual([
      expect.stringContaining('[REDACTED]'),
      expect.stringContaining('[REDACTED]'),
    ]);
    const said = [...ends, ...echoed].map(({ stdout, stderr }) => stdout + stderr).join('\n');
    expect(said).not.toMatch(/canary-dsn|canary-token/);
    expect(cloud()).toContain('simulated-payment_dsn');
    expect(everything(join(me.folder, '.lockkeeper'))).not.toContain(canary);
  });

  it('warns that a production apply will require approval', async () => {
    project();
    expect(await me.json('plan', '--sim', '--env', 'production')).toMatchObject({
      exit: 0,
      document: { ok: true, requiresApproval: true },
    });
    expect((await me.run('plan', '--sim', '--env', 'production')).stdout).toContain(
      'Apply will plan again and request approval',
    );
  });

  it('needs no git repository when branch and commit are given', async () => {
    project();
    rmSync(join(me.folder, '.git'), { recursive: true });
    expect(await me.json('plan', '--sim')).toMatchObject({
      exit: 2,
      document: { ok: false, command: 'plan', error: { code: 'CTX_NULL' } },
    });
    expect(await me.json('runs', '--sim')).toMatchObject({ exit: 0, document: { ok: true, runs: [], questions: [] } });
    expect((await me.run('destroy', '--sim')).stderr).toContain('Cannot determine the scope');
    expect(await me.json('plan', '--sim', '--branch', 'x', '--sha', 'a'.repeat(40))).toMatchObject({
      exit: 0,
      document: { ok: true, scope: 'branch-x' },
    });
  });
});

describe('invalid arguments', () => {
  it('give USAGE, a suggestion and exit code 2, and start nothing', async () => {
    project();
    expect(await me.run('aply')).toMatchObject({
      exit: 2,
      stdout: '',
      stderr: expect.stringContaining("USAGE Unknown command 'aply' (did you mean `apply`?)."),
    });
    expect(await me.json('apply', '--recncile')).toMatchObject({
      exit: 2,
      document: { ok: false, command: 'apply', error: { code: 'USAGE' } },
    });
    expect(await me.json('--nothing')).toMatchObject({
      exit: 2,
      document: { ok: false, command: null, error: { code: 'USAGE' } },
    });
    expect(await me.json('log', '0000', '--sim')).toMatchObject({
      exit: 2,
      document: { ok: false, command: 'log', error: { code: 'NOT_FOUND' } },
    });
    expect(await me.json('receipt', '--sim', '--pr', '99')).toMatchObject({
      exit: 2,
      document: { ok: false, command: 'receipt', error: { code: 'NOT_FOUND' } },
    });
  });

  it('can be looked up in each command’s --help', async () => {
    project();
    expect(await me.run('--version')).toMatchObject({ exit: 0, stdout: expect.stringMatching(/^\d+\.\d+\.\d+\n$/) });
    for (const command of ['validate', 'plan', 'apply', 'destroy', 'show', 'run receipt', 'run list', 'run log']) {
      expect(await me.run(...command.split(' '), '--help')).toMatchObject({
        exit: 0,
        stdout: expect.stringContaining(`Usage: lockkeeper ${command}`),
        stderr: '',
      });
    }
  });
});
