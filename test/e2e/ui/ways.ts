/** `lockkeeper ui` from the packed CLI, in a clone, for each place where the state can be. */
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { parseEnv } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { roleOf } from '../../../functions/demo/actions/plans.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import { startStateServer } from '../../support/postgres/state-server.ts';
import { commitFiles } from '../../support/tools/git/repository.ts';
import { type UiClient, uiClient } from '../../support/ui/client.ts';
import { type Caller, caller, generousTiming, type Running } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { credentialsOfRobin } from '../harness/cloudformation.ts';
import { openEmulatorHarness } from '../harness/harness.ts';

export interface Way {
  readonly sim: Sim;
  /** The clone. */
  readonly folder: string;
  /** Runs a command against the way's state. */
  run(...args: string[]): ReturnType<Caller['run']>;
  /** Commits the plan on the default branch, and starts its release. */
  merge(subject: string, plan: string, files?: Record<string, string>): ReturnType<Caller['run']>;
  openConsole(): Promise<UiClient>;
}

export async function addressOf({ child, ended }: Running): Promise<string> {
  const [printed] = await Promise.race([once(child.stdout as Readable, 'data'), ended.then(({ stderr }) => [stderr])]);
  return (JSON.parse(printed) as { url: string }).url;
}

const production = { approvers: [{ github: 'robin', aws: roleOf('robin') }], allow_self: true, commands: {} };

export interface Setup {
  /** More of production's policy. */
  readonly policy?: object;
  /** What `env://` references read in production. */
  readonly secrets?: Record<string, string>;
  /** The `PATH` of commands and stacks. */
  readonly path?: string;
  /** Replaces the simulator, such as with one that has real databases. The caller stops it. */
  readonly sim?: Sim;
}

async function openClone(
  sim: Sim,
  setup: Setup,
  flags: string[],
  publish?: (files: Record<string, string>, subject: string) => void,
) {
  const me = caller((await packCli(generousTiming)).main);
  onTestFinished(me.remove);
  const origin = join(me.folder, '.git', demo.owner, `${demo.repository}.git`);
  mkdirSync(origin, { recursive: true });
  me.git('branch', '--move', 'main');
  me.git('clone', '--quiet', '--bare', '.', origin);
  me.git('remote', 'add', 'origin', `file://${origin}`);
  function commit(subject: string, files: Record<string, string>): void {
    commitFiles(me.folder, files);
    me.git('-c', 'user.name=Ada', '-c', 'user.email=a@example.test', 'commit', '--quiet', '--amend', '-m', subject);
    me.git('push', '--quiet', 'origin', 'main');
    publish?.(files, subject);
  }
  const policy = JSON.stringify({ version: 1, environments: { production: { ...production, ...setup.policy } } });
  const way: Way = {
    sim,
    folder: me.folder,
    run: (...args) => me.run(...args, ...flags),
    merge(subject, plan, files) {
      commit(subject, { 'release.plan.yaml': plan, ...files });
      return way.run('apply', '--env', 'production');
    },
    openConsole: async () => uiClient(await addressOf(me.start('ui', '--json', ...flags))),
  };
  return {
    me,
    way,
    start: () => commit('Add the policy', { 'lockkeeper.yaml': policy, '.gitignore': '.lockkeeper\n' }),
  };
}

async function withoutInstallation(setup: Setup) {
  const sim = setup.sim ?? (await startSim());
  if (!setup.sim) onTestFinished(() => sim.stop());
  const { me, way, start } = await openClone(sim, setup, []);
  Object.assign(me.environment, setup.secrets, setup.path && { PATH: setup.path });
  Object.assign(me.environment, { VERCEL_API_URL: sim.urls.vercel, VERCEL_TOKEN: 'a-vercel-token' });
  me.environment['NEON_API_URL'] = sim.urls.neon;
  start();
  return { me, way };
}

export const ways = {
  'a state folder': async (setup = {}) => (await withoutInstallation(setup)).way,
  async PostgreSQL(setup = {}) {
    const [{ me, way }, server] = await Promise.all([withoutInstallation(setup), startStateServer()]);
    onTestFinished(() => server.close());
    me.environment['LOCKKEEPER_STATE_URL'] = await server.createDatabase();
    expect(await me.run('state', 'init')).toMatchObject({ exit: 0 });
    const secrets = readFileSync(join(me.folder, '.lockkeeper/state-secrets/production.env'), 'utf8');
    Object.assign(me.environment, parseEnv(secrets));
    return way;
  },
  async 'an installation'(setup = {}) {
    const secrets = Object.entries(setup.secrets ?? {}).map(([name, value]) => [
      `lockkeeper/production/${name}`,
      value,
    ]);
    const harness = await openEmulatorHarness({
      secrets: Object.fromEntries(secrets),
      ...(setup.path && { toolPath: setup.path }),
      ...(setup.sim && { sim: setup.sim }),
    });
    onTestFinished(() => harness.stop());
    const { me, way, start } = await openClone(harness.sim, setup, ['--installation', 'Lockkeeper'], (files, message) =>
      harness.sim.control.edit('github.push', { branch: 'main', files, message, sha: me.git('rev-parse', 'HEAD') }),
    );
    Object.assign(me.environment, await credentialsOfRobin(harness));
    start();
    return way;
  },
} satisfies Record<string, (setup?: Setup) => Promise<Way>>;
