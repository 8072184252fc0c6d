import { afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { startSim } from '../../infra/simulator/sim.ts';
import { type Caller, type CommandClock, caller, controlClock, generousTiming } from './cli-caller.ts';
import { type CliPackage, packCli } from './cli-package.ts';
import { ask, listedRuns, planOf, variables } from './production.ts';

let cli: CliPackage;
let me: Caller;
let clock: CommandClock;
beforeAll(async () => {
  cli = await packCli(generousTiming);
});
beforeEach(() => {
  me = caller(cli.main);
  clock = controlClock(me);
  me.plan(planOf('live'));
});
afterEach(() => me.remove());

describe('a process that ends', () => {
  it('during planning leaves exactly one approval request after the next command', async () => {
    const sim = await startSim();
    onTestFinished(() => sim.stop());
    const secrets = { PAYMENT_DSN: 'a-payment-dsn', NEON_API_KEY: 'a-neon-key', VERCEL_TOKEN: 'a-vercel-token' };
    Object.assign(me.environment, { NEON_API_URL: sim.urls.neon, VERCEL_API_URL: sim.urls.vercel, ...secrets });
    sim.control.rule({ provider: 'neon', on: 'GET /projects/*/branches', hold: true });
    const killed = me.start('apply', '--env', 'production');
    await sim.control.untilHeld();
    killed.child.kill('SIGKILL');
    await killed.ended;
    clock.expireClaims();
    const next = await me.json('apply', '--env', 'production');
    expect(next).toMatchObject({ exit: 2, document: { error: { code: 'ENV_NOT_APPROVED' } } });
    const { run } = next.document;
    const { questions, runs } = (await me.json('runs')).document as Awaited<ReturnType<typeof listedRuns>>;
    expect(questions).toMatchObject([{ run }]);
    expect(runs.filter(({ status }) => status === 'awaiting')).toMatchObject([{ run }]);
  });

  it.each([/Waiting for approval/, /Checking the approved plan|Applying/, /Finishing/])(
    'by kill -9 at %s after approval leads to one approval request, one apply and one receipt',
    async (moment) => {
      const { run, digest } = await ask(me);
      const killed = me.start('approve', digest, '--sim');
      await killed.says(moment).catch(() => undefined); // the command may finish without printing a short phase
      killed.child.kill('SIGKILL');
      await killed.ended;
      clock.expireClaims();
      const approved = await me.json('approve', digest, '--sim');
      expect(approved).toMatchObject({
        exit: 0,
        document: { receipt: { run, status: 'complete', decisions: [{ verdict: 'approve' }] } },
      });
      const { questions, runs } = await listedRuns(me);
      expect({ questions, runs }).toMatchObject({ questions: [], runs: [{ run, status: 'complete' }] });
      expect(await me.json('receipt', '--sim', '--env', 'production')).toMatchObject({
        document: { receipt: { run }, chain: { links: 1, holds: true } },
      });
      expect(variables(me)).toEqual(['DATABASE_URL', 'PAYMENT', 'MODE']);
    },
  );

  it('by Ctrl-C after approval names the run, which a second approve resumes', async () => {
    const { run, digest } = await ask(me);
    const stopped = me.start('approve', digest, '--sim');
    await stopped.says(/Waiting for approval|Checking|Applying/).catch(() => undefined); // the command may finish before it prints a phase
    stopped.child.kill('SIGINT');
    const { exit, stderr } = await stopped.ended;
    expect([0, 130]).toContain(exit);
    if (exit === 130) expect(stderr).toContain(`Stopped waiting for run ${run}`);
    clock.expireClaims();
    expect(await me.json('approve', digest, '--sim')).toMatchObject({
      exit: 0,
      document: { receipt: { run, status: 'complete' } },
    });
  });
});
