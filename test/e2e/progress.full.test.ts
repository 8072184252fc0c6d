/** Real jobs report while they run: on the emulator with its IAM roles enforced, in CI and in a local folder. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { everyVersion } from '../../functions/demo/harness/stored.ts';
import { localTiming } from '../../infra/constructs/timing.ts';
import { decryptObject } from '../../shared/iac/jobs/encrypted-object.ts';
import { isInstalled } from '../support/installed-tools.ts';
import { scratchFolder } from '../support/tools/git/repository.ts';
import { caller } from './cli-caller.ts';
import { packCli } from './cli-package.ts';
import { deliverPull, linesOf, planOf } from './harness/actions.ts';
import { openEmulatorHarness } from './harness/harness.ts';
import { hastyJob } from './harness/hasty-job.ts';
import { allowStacks } from './harness/stack-lines.ts';
import { onStateServer, planFile, startRunners } from './runners/runners.ts';

/** Shell code that waits until `open` is called. */
function gate() {
  const folder = scratchFolder(onTestFinished);
  const file = join(folder, 'open');
  return { folder, wait: `until [ -e ${file} ]; do sleep 0.1; done`, open: () => writeFileSync(file, '') };
}

test.skipIf(!isInstalled('terraform'))('each stack of a shared build reports its own progress', async () => {
  const { folder, wait, open } = gate();
  const harness = await openEmulatorHarness({ toolPath: process.env['PATH'] ?? '', toolProgram: await hastyJob() });
  onTestFinished(() => harness.stop());
  allowStacks(harness, {});
  const roots = ['a', 'b'];
  const rootOf = (id: string): string => `
    terraform {
      backend "local" { path = "${join(folder, id)}" }
    }
    resource "terraform_data" "${id}" {
      provisioner "local-exec" { command = "${wait}" }
    }`;
  const plan = planOf(...roots.map((id) => `  - { id: ${id}, adapter: terraform, op: root, path: ${id} }\n`));
  const files = { [planFile]: plan, ...Object.fromEntries(roots.map((id) => [`${id}/main.tf`, rootOf(id)])) };
  harness.sim.control.edit('github.push', { branch: 'roots', files });
  const { number, sha } = harness.sim.control.edit('github.open', { branch: 'roots' });
  await deliverPull(harness, { number, branch: 'roots', sha }, 'opened');
  const run = await harness.runOf(sha, ({ phase }) => phase === 'applying');

  await expect
    .poll(async () => (await linesOf(harness, run)).map(({ progress }) => progress?.resources?.addresses))
    .toEqual([['terraform_data.a'], ['terraform_data.b']]);
  const output = (await linesOf(harness, run))[1]?.progress?.output ?? expect.fail('no output');
  const stored = await harness.objects.get(output.object);
  expect(decryptObject(stored?.body ?? '', output).toString()).toContain('terraform_data.b: create begun');
  const hellos = (await everyVersion(harness, 'tools/apply/')).filter(({ key }) => key.endsWith('/hello'));
  expect(new Set(hellos.map(({ body }) => JSON.parse(body).job)).size).toBe(1);
  open();
  expect(await harness.runOf(sha, ({ phase }) => phase === 'done')).toMatchObject({ outcome: 'complete' });
});

const commandPlan = (wait: string): string =>
  JSON.stringify({
    version: 1,
    changes: [
      {
        ...{ id: 'migrate', adapter: 'command', op: 'run', when_changed: [] },
        env: { TOKEN: { secret: 'env://TOKEN' } },
        run: `echo "using $TOKEN"; ${wait}`,
      },
    ],
  });
const policy = '{ version: 1, environments: { preview: { commands: {} } } }';
const soFar = { running: true, words: expect.stringContaining('using [REDACTED]') };
const firstRun = (document: unknown): string => (document as { runs: { run: string }[] }).runs[0]?.run ?? 'none';

test('`tool-output` shows a command that runs in a local folder', async () => {
  const { wait, open } = gate();
  const me = caller((await packCli(localTiming)).main);
  onTestFinished(me.remove);
  me.environment['TOKEN'] = 'CANARY-token';
  me.plan(commandPlan(wait));
  writeFileSync(join(me.folder, 'lockkeeper.yaml'), policy);
  me.git('add', '.');
  me.git('-c', 'user.name=A', '-c', 'user.email=a@example.test', 'commit', '--message', 'Migrate');
  const applying = me.start('apply', '--pr', '1');
  await applying.says(/Applying/);
  const run = firstRun((await me.json('runs', '--pr', '1')).document);
  await expect.poll(async () => (await me.json('tool-output', run, 'migrate')).document).toMatchObject(soFar);
  open();
  expect(await applying.ended).toMatchObject({ exit: 0 });
});

describe('in CI', () => {
  const { test: withServer, server } = onStateServer();

  withServer('`tool-output` shows a command that runs on another runner', async () => {
    const { wait, open } = gate();
    const { push, run, start, clone } = await startRunners(server());
    push('main', { 'lockkeeper.yaml': policy });
    push('pr-1', { [planFile]: commandPlan(wait) });
    const applying = start('apply', { on: 'pr-1', variables: { TOKEN: 'CANARY-token' } });
    const reader = { on: 'pr-1', folder: clone({ on: 'pr-1' }) };
    await expect
      .poll(async () => {
        const id = firstRun((await run('runs', reader)).document);
        return (await run(`tool-output ${id} migrate`, reader)).document;
      })
      .toMatchObject({ running: true, toolOutput: soFar.words });
    open();
    expect(await applying.ended).toMatchObject({ exit: 0 });
  });
});
