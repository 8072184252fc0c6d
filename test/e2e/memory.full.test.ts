/** Real commands and Terraform roots under the CLI's memory budget. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { isInstalled } from '../support/installed-tools.ts';
import { caller, generousTiming } from './cli-caller.ts';
import { type CliPackage, packCli } from './cli-package.ts';

let cli: CliPackage;
beforeAll(async () => {
  cli = await packCli(generousTiming);
});

/** @param linesIn gets a folder outside the checkout of the jobs. */
function project(linesIn: (shared: string) => object[], files: Record<string, string> = {}) {
  const me = caller(cli.main);
  onTestFinished(me.remove);
  const shared = join(me.folder, '.git', 'shared');
  mkdirSync(shared);
  const policy = {
    version: 1,
    environments: { preview: { commands: {}, stacks: { env: { CHECKPOINT_DISABLE: '1' } } } },
  };
  for (const [path, text] of Object.entries({ ...files, 'lockkeeper.yaml': JSON.stringify(policy) })) {
    mkdirSync(join(me.folder, path, '..'), { recursive: true });
    writeFileSync(join(me.folder, path), text.replaceAll('SHARED', shared));
  }
  me.plan(JSON.stringify({ version: 1, changes: linesIn(shared) }));
  me.git('add', '--all');
  me.git('-c', 'user.name=A', '-c', 'user.email=a@example.test', 'commit', '--quiet', '--message', 'lines');
  return { me, shared };
}

const command = (id: string, run: string): object => ({ id, adapter: 'command', op: 'run', run });
const ids = ['a', 'b', 'c', 'd'];

/** Takes 600 MiB only after a while, and logs when it has them and when it ends. */
const hog = `const log = (text) => require('node:fs').appendFileSync('SHARED/log', text);
setTimeout(() => {
  globalThis.kept = Buffer.alloc(600 * 2 ** 20, 1);
  log('+');
  setTimeout(() => log('-'), 3000);
// real-time: a job grows after its start, which is what the gate must allow for.
}, 1000);`;

it('commands that grow late run within the budget, and the next run knows what they need', async () => {
  const { me, shared } = project(() => ids.map((id) => command(id, 'node hog.cjs')), { 'hog.cjs': hog });
  const first = await me.run('apply', '--memory', '1GiB');
  expect([first.exit, readFileSync(join(shared, 'log'), 'utf8')]).toEqual([0, '+-+-+-+-']);
  expect(first.stderr).toMatch(/waiting: too little memory is free within 1 GiB\./);

  // By the guess for a command, two would fit.
  me.environment['LOCKKEEPER_MEMORY'] = '1400MiB';
  const second = await me.run('apply', ...ids.flatMap((id) => ['--recreate', id]));
  expect([second.exit, readFileSync(join(shared, 'log'), 'utf8')]).toEqual([0, '+-'.repeat(8)]);
}, 300_000);

it('two commands that wait for each other both run, on a budget that one guess exceeds', async () => {
  const meet = (shared: string, own: string, other: string): object =>
    command(own, `touch ${shared}/${own}; until [ -e ${shared}/${other} ]; do sleep 0.2; done`);
  const { me } = project((shared) => [meet(shared, 'a', 'b'), meet(shared, 'b', 'a')]);
  expect(await me.run('apply', '--memory', '512MiB')).toMatchObject({ exit: 0 });
}, 300_000);

it('an interrupted and cancelled run starts none of its waiting jobs', async () => {
  const { me, shared } = project((folder) => ids.map((id) => command(id, `touch ${folder}/${id}; sleep 600`)));
  const running = me.start('apply', '--memory', '1MiB');
  await running.says(/Lines \w, \w, \w are waiting/);
  await expect.poll(() => readdirSync(shared), { timeout: 300_000 }).toHaveLength(1);
  running.child.kill('SIGINT');
  const { exit, stderr } = await running.ended;
  const [id] = /\b[0-9a-f]{12,32}\b/.exec(stderr) ?? [];
  expect([exit, await me.run('run', 'cancel', String(id))]).toMatchObject([130, { exit: 0 }]);
  expect(readdirSync(shared)).toHaveLength(1);
}, 300_000);

it.skipIf(!isInstalled('terraform'))(
  'roots in one job process take turns, and each is applied',
  async () => {
    const root = (id: string): string => `terraform {
  backend "local" { path = "SHARED/${id}.tfstate" }
}
resource "terraform_data" "x" {
  provisioner "local-exec" { command = "mkdir SHARED/turn && sleep 1 && rmdir SHARED/turn" }
}`;
    const { me, shared } = project(
      () => ids.map((id) => ({ id, adapter: 'terraform', op: 'root', path: id })),
      Object.fromEntries(ids.map((id) => [`${id}/main.tf`, root(id)])),
    );
    expect(await me.run('apply', '--memory', '1MiB')).toMatchObject({ exit: 0 });
    expect(ids.filter((id) => existsSync(join(shared, `${id}.tfstate`)))).toEqual(ids);
  },
  300_000,
);

it('a budget that is no size is refused before a run starts', async () => {
  const { me } = project(() => [command('a', 'true')]);
  const refused = { exit: 2, stderr: expect.stringContaining('such as 4GiB') };
  expect(await me.run('apply', '--memory', '4')).toMatchObject(refused);
  me.environment['LOCKKEEPER_MEMORY'] = 'lots';
  expect(await me.run('apply')).toMatchObject(refused);
  expect((await me.json('run', 'list')).stdout).not.toContain('preparing');
});
