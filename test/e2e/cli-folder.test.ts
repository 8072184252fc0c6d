/** Concurrent, interrupted and killed commands in one state folder. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { demo } from '../../infra/simulator/seed.ts';
import { type Sim, startSim } from '../../infra/simulator/sim.ts';
import { type Caller, type CommandClock, caller, controlClock, generousTiming, type Running } from './cli-caller.ts';
import { type CliPackage, packCli } from './cli-package.ts';

const plan = `version: 1
providers: { neon: { project: ${demo.neonProject} } }
changes:
  - { id: db, adapter: neon, op: branch }
  - { id: callback, adapter: clerk, op: redirect_allow, depends_on: [db], url: "https://\${ctx.scope}.example.test/callback" }
`;

let cli: CliPackage;
let sim: Sim;
let me: Caller;
let clock: CommandClock;
beforeAll(async () => {
  cli = await packCli(generousTiming);
});
beforeEach(async () => {
  sim = await startSim();
  me = caller(cli.main);
  clock = controlClock(me);
  me.plan(plan);
  const { neon, vercel, clerk } = sim.urls;
  const credentials = {
    NEON_API_KEY: 'canary-neon-key',
    VERCEL_TOKEN: 'canary-vercel-token',
    CLERK_SECRET_KEY: 'canary-clerk-key',
  };
  Object.assign(me.environment, { NEON_API_URL: neon, VERCEL_API_URL: vercel, CLERK_API_URL: clerk, ...credentials });
});
afterEach(async () => {
  me.remove();
  await sim.stop();
});

const state = (): string => join(me.folder, '.lockkeeper');
const branches = (): string[] =>
  sim.state().neon.projects.flatMap((project) => project.branches.map(({ name }) => name));
const redirects = (): string[] => sim.state().clerk.redirects.map(({ url }) => url);

/** Starts an apply of pull request 1 that stays in its first provider write until `sim.control.release()`. */
async function heldApply(...flags: string[]): Promise<Running> {
  sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
  const running = me.start('apply', '--pr', '1', ...flags);
  await running.says(/Applying/);
  await sim.control.untilHeld();
  return running;
}

/** Every file below a folder, as one text. */
function everything(folder: string): string {
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
    .join('\n');
}

describe('two commands in one folder', () => {
  it('share the workers, which run until both finish', async () => {
    const first = await heldApply();
    sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
    const attached = me.start('apply', '--pr', '2', '--json');
    await sim.control.untilHeld(2);
    // Paused, the second command stays attached until the first has finished its own run.
    attached.child.kill('SIGSTOP');
    sim.control.release();
    await first.says(/Waiting for 1 other command/);
    attached.child.kill('SIGCONT');
    const second = await attached.ended;
    expect(second.exit).toBe(0);
    expect(JSON.parse(second.stdout)).toMatchObject({ ok: true, receipt: { scope: 'pr-2', status: 'complete' } });
    expect(second.stderr).toMatch(
      /Using the workers of lockkeeper apply \(process \d+\), with the credentials of that process/,
    );
    expect(await first.ended).toMatchObject({ exit: 0, signal: null });
    expect(branches()).toEqual(['main', 'lockkeeper/preview/pr-1', 'lockkeeper/preview/pr-2']);
  });

  it('conflict in the same scope: the second names the lease holder and exits with 3', async () => {
    const first = await heldApply();
    const second = await me.json('apply', '--pr', '1');
    expect(second).toMatchObject({
      exit: 3,
      document: {
        ok: false,
        command: 'apply',
        error: { code: 'LOCK_HELD', holder: expect.any(String), until: expect.any(String) },
      },
    });
    expect((await me.json('plan', '--pr', '1')).exit).toBe(0);
    sim.control.release();
    expect((await first.ended).exit).toBe(0);
    expect((await me.json('apply', '--pr', '1')).document).toMatchObject({ ok: true, receipt: { status: 'complete' } });
  });

  it('allow a read during an apply', async () => {
    const first = await heldApply();
    expect(await me.json('show', '--pr', '1')).toMatchObject({
      exit: 0,
      document: { lock: { holder: expect.any(String) }, openRuns: [{ phase: 'applying' }] },
    });
    expect((await me.json('runs')).document['runs']).toHaveLength(1);
    sim.control.release();
    expect((await first.ended).exit).toBe(0);
  });

  it('survive a kill of the first: the second takes over and finishes both runs', async () => {
    sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', hold: true, times: 2 });
    const first = me.start('apply', '--pr', '1');
    await first.says(/Applying/);
    const second = me.start('apply', '--pr', '2');
    await second.says(/Using the workers/);
    await second.says(/Applying/);
    await sim.control.untilHeld(2);
    // The claims expire before the second command can make new ones, and while the first cannot react.
    first.child.kill('SIGSTOP');
    clock.expireClaims();
    first.child.kill('SIGKILL');
    expect(await second.ended).toMatchObject({ exit: 0, stderr: expect.stringContaining('Taking over') });
    expect(redirects()).toContain('https://pr-2.example.test/callback');
    expect((await me.json('apply', '--pr', '1')).document).toMatchObject({ ok: true, receipt: { status: 'complete' } });
    expect(branches().sort()).toEqual(['lockkeeper/preview/pr-1', 'lockkeeper/preview/pr-2', 'main']);
  });
});

describe('an interrupted apply', () => {
  it('is finished without a duplicate after a kill between a create and its response', async () => {
    const first = me.start('apply', '--pr', '1');
    sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', kill: first.child.pid as number });
    expect((await first.ended).signal).toBe('SIGKILL');
    expect(branches()).toEqual(['main', 'lockkeeper/preview/pr-1']);

    clock.expireClaims();
    const next = await me.json('apply', '--pr', '1');
    expect(next).toMatchObject({ exit: 0, document: { ok: true, receipt: { status: 'complete', managed: 2 } } });
    expect(next.stderr).toMatch(/Resuming interrupted run [0-9a-f]{12} \(apply of preview, pr-1\) first\./);
    expect(branches()).toEqual(['main', 'lockkeeper/preview/pr-1']);
    expect((await me.json('runs')).document['runs']).toMatchObject([{ status: 'complete' }, { status: 'complete' }]);
    expect((await me.json('receipt', '--pr', '1')).document).toMatchObject({ chain: { links: 2, holds: true } });
  });

  it('exits with 130 on Ctrl-C, and is finished by the next command', async () => {
    const first = await heldApply();
    first.child.kill('SIGINT');
    await first.says(/Stopping/);
    sim.control.release();
    expect(await first.ended).toMatchObject({
      exit: 130,
      stdout: '',
      stderr: expect.stringMatching(/Stopped waiting for run [0-9a-f]{32}\./),
    });
    clock.expireClaims();
    const { document } = await me.json('drift', '--env', 'preview', '--pr', '1');
    expect(document['waiting']).toMatchObject([{ reason: 'interrupted' }]);
    expect(redirects()).not.toContain('https://pr-1.example.test/callback');
    expect((await me.json('apply', '--pr', '1')).document).toMatchObject({
      ok: true,
      receipt: { status: 'complete', managed: 2 },
    });
  });

  it('exits immediately on a second Ctrl-C', async () => {
    const first = await heldApply();
    first.child.kill('SIGINT');
    await first.says(/Press Ctrl-C again/);
    // Two signals in quick succession count as one key press.
    clock.advance(1_000);
    first.child.kill('SIGINT');
    const { exit, stderr } = await first.ended;
    expect(exit).toBe(130);
    expect(stderr).not.toContain('Stopped waiting');
  });

  it('prints one error document with --json', async () => {
    const first = await heldApply('--json');
    first.child.kill('SIGTERM');
    await first.says(/Stopping/);
    sim.control.release();
    const { exit, stdout } = await first.ended;
    expect({ exit, document: JSON.parse(stdout) }).toMatchObject({
      exit: 130,
      document: { ok: false, command: 'apply', error: { code: 'INTERRUPTED' } },
    });
  });
});

describe('a state folder', () => {
  it('is private, ignored by git, and has one lock file naming its holder', async () => {
    const first = await heldApply();
    expect(readFileSync(join(state(), '.gitignore'), 'utf8')).toBe('*\n');
    expect(me.git('status', '--porcelain')).not.toContain('.lockkeeper');
    const locks = readdirSync(state()).filter((name) => name.startsWith('lock.'));
    expect(JSON.parse(readFileSync(join(state(), locks[0] ?? ''), 'utf8'))).toMatchObject({
      pid: first.child.pid,
      port: expect.any(Number),
      command: 'lockkeeper apply',
    });
    expect(locks).toHaveLength(1);
    sim.control.release();
    await first.ended;
  });

  it('is taken over silently from a dead process', async () => {
    await me.run('plan', '--pr', '1');
    const [lock = ''] = readdirSync(state()).filter((name) => name.startsWith('lock.'));
    const record = JSON.parse(readFileSync(join(state(), lock), 'utf8')) as Record<string, unknown>;
    writeFileSync(join(state(), lock), JSON.stringify({ ...record, released: false, processStart: 'another boot:1' }));
    expect((await me.json('apply', '--pr', '1')).document).toMatchObject({ ok: true });
  });

  it('is separate for --sim', async () => {
    await me.run('apply', '--pr', '1');
    expect((await me.json('show', '--pr', '1', '--sim')).document).toMatchObject({ managed: [] });
    expect((await me.json('show', '--pr', '1')).document['managed']).toHaveLength(2);
    expect(existsSync(join(state(), 'sim')), 'a command that only reads makes no state').toBe(false);
    await me.run('plan', '--pr', '1', '--sim');
    expect(existsSync(join(state(), 'sim'))).toBe(true);
  });

  it('can be moved with --state-dir, but cannot be a file', async () => {
    writeFileSync(join(me.folder, 'taken'), '');
    expect(await me.json('apply', '--pr', '1', '--state-dir', 'taken')).toMatchObject({
      exit: 2,
      document: { ok: false, error: { code: 'STATE_FOLDER' } },
    });
    expect((await me.json('apply', '--pr', '1', '--state-dir', 'elsewhere')).exit).toBe(0);
    expect(existsSync(state())).toBe(false);
  });
});

describe('a run', () => {
  it('sends secrets and credentials only to the provider', async () => {
    const canary = 'canary-dsn-3c5e7f9a1b';
    const connection = 'npg_';
    me.environment['PAYMENT_DSN'] = canary;
    me.environment['LOCKKEEPER_DEBUG'] = '1';
    const vars =
      '  - { id: vars, adapter: vercel, op: env, values: { PAYMENT: { secret: env://PAYMENT_DSN }, DATABASE_URL: { from: db.connection_string } } }\n';
    me.plan(plan.replace('} }\n', `}, vercel: { project: ${demo.vercelProject} } }\n`) + vars);
    const ends = [
      await me.run('plan', '--pr', '1'),
      await me.run('apply', '--pr', '1'),
      await me.run('receipt', '--pr', '1', '--json'),
      await me.run('destroy', '--pr', '1'),
    ];
    expect(ends.map(({ exit }) => exit)).toEqual([0, 0, 0, 0]);
    const sent = sim
      .requests({ provider: 'vercel' })
      .map(({ body }) => body)
      .join('');
    expect(sent).toContain(canary);
    expect(sent).toContain(connection);
    const kept = ends.map(({ stdout, stderr }) => stdout + stderr).join('') + everything(state());
    expect(kept).toContain('lockkeeper/preview/pr-1');
    expect(kept).not.toMatch(/canary-|npg_/);
  });

  it('processes one line at a time with --concurrency 1', async () => {
    const wide = Array.from(
      { length: 6 },
      (_, n) => `  - { id: c${n}, adapter: clerk, op: redirect_allow, url: "https://c${n}.example.test/" }`,
    );
    me.plan(`version: 1\nchanges:\n${wide.join('\n')}\n`);
    // real-time: latency only makes a violation easier to see; one line at a time passes at any speed.
    sim.control.rule({ provider: 'clerk', on: '* /redirect_urls', latencyMs: 30 });
    expect((await me.run('apply', '--pr', '1', '--concurrency', '1')).exit).toBe(0);
    // Concurrent lines would interleave their requests.
    const asked = sim
      .requests({ provider: 'clerk' })
      .flatMap(({ path, method }) => (path === '/redirect_urls' ? [method] : []));
    // Each line reads two pages and then creates. One line also lists the unmanaged URLs afterwards.
    expect(asked.join('')).toMatch(/^(GETGETPOST)+GETGET(GETGETPOST)*$/);
    expect(redirects().filter((url) => /^https:\/\/c\d\./.test(url))).toHaveLength(6);
  });

  it('rolls back what a failed run created, and exits with 1', async () => {
    sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', times: 10, fail: { status: 422 } });
    const failed = await me.json('apply', '--pr', '1');
    expect(failed).toMatchObject({
      exit: 1,
      document: { ok: false, command: 'apply', error: { code: expect.stringMatching(/^PROVIDER_/) } },
    });
    expect(failed.document['receipt']).toMatchObject({
      status: 'failed',
      lines: [
        { id: 'db', status: 'rolled_back' },
        { id: 'callback', status: 'failed' },
      ],
    });
    expect(branches()).toEqual(['main']);
  });

  it('names the variable of a credential that is missing', async () => {
    delete me.environment['NEON_API_KEY'];
    const failed = await me.json('apply', '--pr', '1');
    expect(failed).toMatchObject({
      exit: 1,
      document: { error: { code: 'PROVIDER_AUTH', message: expect.stringContaining('NEON_API_KEY') } },
    });
    expect(failed.stdout + failed.stderr).not.toContain('canary');
  });

  it('creates no database if the next line lacks its credential', async () => {
    delete me.environment['CLERK_SECRET_KEY'];
    const failed = await me.json('apply', '--pr', '1');
    expect(failed).toMatchObject({
      exit: 1,
      document: { error: { code: 'PROVIDER_AUTH', hint: expect.stringContaining('export CLERK_SECRET_KEY') } },
    });
    expect(sim.requests().filter(({ method }) => method !== 'GET')).toEqual([]);
  });

  it('changes nothing if a newer commit is already applied', async () => {
    await me.run('apply', '--branch', 'b');
    const old = me.git('rev-parse', 'HEAD');
    me.git(
      '-c',
      'user.name=A',
      '-c',
      'user.email=a@example.test',
      'commit',
      '--quiet',
      '--allow-empty',
      '--message',
      'second',
    );
    expect((await me.json('apply', '--branch', 'b')).exit).toBe(0);
    expect(await me.json('apply', '--branch', 'b', '--sha', old.slice(0, 10))).toMatchObject({
      exit: 0,
      document: { ok: true, receipt: { status: 'stale' } },
    });
  });
});

it('warns that the last check of a hotfixed commit has failed during an apply', async () => {
  const broken = join(me.folder, '.git/broken');
  me.git('branch', '--move', 'main');
  me.plan(`version: 1
environments: [staging, production]
changes:
  - { id: smoke, adapter: command, op: run, run: "test ! -f ${broken}", repeatable: true, environments: [staging] }
  - { id: url, adapter: clerk, op: redirect_allow, url: "https://shop.example.test/", environments: [production] }
`);
  const production = { after: { environment: 'staging', soak: '1m', verify: ['smoke'] } };
  const policy = { version: 1, environments: { staging: { commands: {} }, production } };
  writeFileSync(join(me.folder, 'lockkeeper.yaml'), JSON.stringify(policy));
  me.git('add', '--all');
  me.git('-c', 'user.name=A', '-c', 'user.email=a@example.test', 'commit', '--message', 'plan');
  await me.run('apply', '--env', 'staging');
  const refused = await me.json('apply', '--env', 'production');
  const { run } = refused.document['receipt'] as { run: string };
  const asked = await me.json('hotfix', run, '--reason', 'first');
  expect((await me.run('approve', String(asked.document['digest']))).exit).toBe(0);

  writeFileSync(broken, '');
  clock.advance(61_000);
  const { stdout } = await me.run('apply', '--env', 'production');
  expect(stdout).toMatch(/The last check of commit \w+ in staging has just failed/);
});
