import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { roleOf } from '../../functions/demo/actions/plans.ts';
import { demo } from '../../infra/simulator/seed.ts';
import { hasPurpose } from '../../shared/model/run/purpose/purpose.ts';
import { visitor } from '../support/ui/visitor.ts';
import { type Caller, caller, generousTiming } from './cli-caller.ts';
import { type CliPackage, packCli } from './cli-package.ts';
import { db, openAndRun, planOf } from './harness/actions.ts';
import { credentialsOfRobin } from './harness/cloudformation.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { expectNoSecretAnywhere } from './harness/invariants.ts';

let cli: CliPackage;
beforeAll(async () => {
  cli = await packCli(generousTiming);
});

function newCaller(): Caller {
  const me = caller(cli.launcher);
  onTestFinished(me.remove);
  return me;
}

const withUrl = ['exec', '--with', 'URL=db.connection_string'];

it('passes arguments, signals and the exit code through, and leaves the state folder free meanwhile', async () => {
  const me = newCaller();
  me.plan(planOf(db('feat')));
  await me.run('apply', '--sim');
  const script = `
    for (const name of ['SIGINT', 'SIGHUP']) process.on(name, () => console.error('got', name));
    process.on('SIGTERM', () => process.exit(7));
    console.log(new URL(process.env.URL).protocol, process.argv.slice(1).join('|'));
    console.error('ready');
    require('node:net').createServer().listen(0, '127.0.0.1');`;
  const running = me.start(...withUrl, '--sim', '--', process.execPath, '-e', script, '--', '--json', '$URL; x');
  await running.says(/ready/);
  expect(await me.run('apply', '--sim')).toMatchObject({ exit: 0, stderr: expect.not.stringContaining('workers') });
  for (const name of ['SIGINT', 'SIGHUP'] as const) {
    running.child.kill(name);
    await running.says(new RegExp(`got ${name}`));
  }
  running.child.kill('SIGTERM');
  expect(await running.ended).toMatchObject({
    exit: 7,
    stdout: 'postgresql: --json|$URL; x\n',
    stderr: expect.not.stringMatching(/Stopping|postgresql:/),
  });
  expect(await me.run(...withUrl, '--sim', '--', 'sh', '-c', 'kill -9 $$')).toMatchObject({ exit: 137 });
  expect(await me.run(...withUrl, '--sim', '--', 'no-such-program')).toMatchObject({ exit: 127, stdout: '' });
  expect(await me.run(...withUrl, '--sim', '--env', 'production', '--', 'true')).toMatchObject({ exit: 2, stdout: '' });
});

/** A clone whose remote has the policy. */
async function developerOf(harness: EmulatorHarness, policy: string): Promise<Caller> {
  const me = newCaller();
  Object.assign(me.environment, await credentialsOfRobin(harness));
  const commit = ['-c', 'user.name=A', '-c', 'user.email=a@example.test', 'commit', '--allow-empty', '-m'];
  const origin = join(me.folder, '.git', demo.owner, `${demo.repository}.git`);
  writeFileSync(join(me.folder, 'lockkeeper.yaml'), policy);
  me.git('add', '.');
  me.git(...commit, 'policy');
  mkdirSync(origin, { recursive: true });
  me.git('clone', '--quiet', '--bare', '.', origin);
  me.git('remote', 'add', 'origin', `file://${origin}`);
  me.git(...commit, 'not pushed');
  return me;
}

it('gets a pull request’s connection string from an installation, which keeps and shows no readable copy [SEC-995]', async () => {
  const harness = await openEmulatorHarness({ console: true });
  onTestFinished(() => harness.stop());
  const preview = { approvers: [{ github: 'robin', aws: roleOf('robin') }] };
  const policy = JSON.stringify({ version: 1, environments: { preview } });
  harness.sim.control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': policy } });
  const { pull } = await openAndRun(harness, 'feat', planOf(db('feat')));
  const me = await developerOf(harness, policy);
  const target = ['--pr', String(pull.number), '--installation', 'Lockkeeper'];
  const { exit, stdout, stderr } = await me.run(...withUrl, ...target, '--', 'sh', '-c', 'echo "$URL"');
  expect(exit, stderr).toBe(0);
  const branch = harness.sim.state().neon.projects[0]?.branches.find(({ name }) => name === 'feat');
  const { password } = new URL(stdout);
  expect(password).toBe(branch?.roles[0]?.password);
  expect(stderr).not.toContain(password);
  await expectNoSecretAnywhere(harness);
  expect((await me.json('exec', '--log', ...target)).document).toMatchObject({
    entries: [{ user: 'robin', scope: `pr-${pull.number}`, commit: pull.sha, program: 'sh' }],
  });
  const robin = visitor(String(harness.consoleUrl), demo.repositoryId);
  await robin.signIn('robin');
  const run = (await harness.runs()).find((one) => hasPurpose(one, 'exec'))?.id ?? '';
  expect((await robin.get('run', { run })).body.lines.flatMap(({ outputs }) => outputs)).toEqual([]);
  expect((await robin.get('tool-output', { run, line: 'db' })).status).toBe(403);
  expect(robin.received.join()).not.toContain(password);
});
