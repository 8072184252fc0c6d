/** `lockkeeper state keys` as a process, on a state folder and on the emulated installation. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PutSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { type Caller, caller, generousTiming } from './cli-caller.ts';
import { type CliPackage, packCli } from './cli-package.ts';
import { db, env, linesOf, openAndRun, planOf, pushAndRun } from './harness/actions.ts';
import { serveStack } from './harness/cloudformation.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { cloud, planOf as localPlan } from './production.ts';

let cli: CliPackage;
beforeAll(async () => {
  cli = await packCli(generousTiming);
});

function newCaller(): Caller {
  const me = caller(cli.main);
  onTestFinished(me.remove);
  return me;
}

it('rotates and retires the keys of a state folder, and continues after their loss', async () => {
  const me = newCaller();
  const file = join(me.folder, '.lockkeeper/sim/secrets.json');
  const keys = (): string[] => readFileSync(file, 'utf8').match(/[0-9a-f]{64}/g) ?? [];
  const codeOf = async (...args: string[]) =>
    ((await me.json(...args, '--sim')).document['error'] as { code: string } | undefined)?.code;
  me.plan(localPlan('classic'));
  expect(await codeOf('apply')).toBeUndefined();
  const first = keys();

  const rotated = await me.run('keys', 'rotate', '--sim');
  expect([rotated.exit, keys().length]).toEqual([0, 4]);
  for (const key of keys()) expect(rotated.stdout + rotated.stderr).not.toContain(key);
  expect([await codeOf('keys', 'retire'), await codeOf('apply'), await codeOf('keys', 'retire')]).toEqual([
    'USAGE',
    undefined,
    undefined,
  ]);
  expect(keys().filter((key) => !first.includes(key))).toEqual(keys());

  renameSync(file, `${file}.lost`);
  writeFileSync(join(me.folder, '.lockkeeper/sim/cloud.json'), cloud(me).replace('"classic"', '"hotfix"'));
  expect([await codeOf('plan'), await codeOf('destroy'), await codeOf('keys', 'reset')]).toEqual([
    'KEY_CHANGED',
    'KEY_CHANGED',
    undefined,
  ]);
  expect(existsSync(file)).toBe(false);
  expect([await codeOf('keys', 'reset', '--yes'), await codeOf('apply')]).toEqual([undefined, 'DRIFT_CHANGED']);
  expect(cloud(me)).toContain('"hotfix"');
  expect([await codeOf('reconcile', 'vars'), await codeOf('apply')]).toEqual([undefined, undefined]);
});

/** Every AWS request stays on loopback. */
async function operatorOf({ emulator }: EmulatorHarness): Promise<Caller> {
  const me = newCaller();
  const account = { AWS_ACCESS_KEY_ID: 'local', AWS_SECRET_ACCESS_KEY: 'local', AWS_EC2_METADATA_DISABLED: 'true' };
  Object.assign(me.environment, account, emulator.environment, { AWS_ENDPOINT_URL: await serveStack(emulator) });
  return me;
}

it('rotates the keys of an installation whose functions are warm, and stops its runs when one is replaced', async () => {
  const harness = await openEmulatorHarness();
  onTestFinished(() => harness.stop());
  const me = await operatorOf(harness);
  const keys = async (...args: string[]) => (await me.json('keys', ...args, '--installation', 'Lockkeeper')).document;
  const plan = (mode: string): string => planOf(db('keys'), env('keys', mode));
  const edit = (value: string) => harness.sim.control.edit('vercel.set', { key: 'APP_MODE', branch: 'keys', value });
  let { pull } = await openAndRun(harness, 'keys', plan('one'));
  let pushes = 0;
  async function push(mode: string): Promise<string | undefined> {
    const { run, pull: next } = await pushAndRun(harness, pull, plan(mode), { 'notes.md': String(++pushes) });
    pull = next;
    return (
      run.progress.problem?.code ??
      (await linesOf(harness, run)).find(({ result }) => result?.problem)?.result?.problem?.code ??
      run.outcome
    );
  }

  expect(await keys('rotate')).toMatchObject({
    ok: true,
    behind: [expect.stringContaining('line db'), expect.stringContaining('line env')],
  });
  edit('hotfix');
  expect(await push('one')).toBe('DRIFT_CHANGED');
  edit('one');
  expect(await push('two')).toBe('complete');
  expect(await keys('retire')).toMatchObject({ ok: true, keys: [{ previous: [] }, { previous: [] }] });
  expect(await push('three')).toBe('complete');

  const { AWS_REGION: region = '', AWS_ENDPOINT_URL_SECRETS_MANAGER: endpoint = 'http://127.0.0.1:1' } =
    harness.emulator.environment;
  const client = new SecretsManagerClient({
    region,
    endpoint,
    credentials: { accessKeyId: 'local', secretAccessKey: 'local' },
  });
  onTestFinished(() => client.destroy());
  await client.send(
    new PutSecretValueCommand({
      SecretId: 'lockkeeper/sealing-key',
      SecretString: 'another key of at least thirty-two characters',
    }),
  );
  expect(await push('four')).toBe('KEY_CHANGED');
  expect(await keys()).toMatchObject({ error: { code: 'KEY_CHANGED' } });
  expect(await keys('reset', '--yes')).toMatchObject({ ok: true });
  expect(await push('four')).toBe('complete');
});
