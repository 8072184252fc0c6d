/** Real `destroy` commands on the emulator, which enforces the functions' roles. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { closeAndRun, db, deliverPull, openAndRun, openPull, planOf, stateOf } from './harness/actions.ts';
import { openEmulatorHarness } from './harness/harness.ts';
import { hastyJob } from './harness/hasty-job.ts';
import { allowStacks } from './harness/stack-lines.ts';

async function install() {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-teardown-'));
  const harness = await openEmulatorHarness({ toolProgram: await hastyJob() });
  onTestFinished(async () => {
    await harness.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  allowStacks(harness, { commands: {} });
  return { harness, folder };
}

it('the last user of a database destroys what a closed pull request’s failed run made', async () => {
  const { harness, folder } = await install();
  const removed = join(folder, 'removed');
  const seed = {
    id: 'seed',
    adapter: 'command',
    op: 'run',
    run: 'echo id=table-71 > "$LOCKKEEPER_OUTPUT"; exit 1',
    destroy: `echo "$LOCKKEEPER_OUTPUT_ID $(grep -c seed release.plan.yaml)" >> ${removed}`,
    outputs: ['id'],
    env: { DATABASE_URL: { from: 'db.direct_connection_string' } },
  };
  const last = await openAndRun(harness, 'last', planOf(db('reports')));
  const first = await openAndRun(harness, 'first', planOf(db('reports'), `  - ${JSON.stringify(seed)}\n`));
  expect(first.run.outcome).toBe('failed');

  expect((await closeAndRun(harness, first.pull)).outcome).toBe('complete');
  expect(() => readFileSync(removed)).toThrow('ENOENT');
  expect((await closeAndRun(harness, last.pull)).outcome).toBe('complete');
  expect(readFileSync(removed, 'utf8')).toBe('table-71 1\n');
}, 180_000);

it('a new pull request’s deploy waits for a closed one’s destroy of the same app', async () => {
  const { harness, folder } = await install();
  const [app, began, go] = ['shop', 'began', 'go'].map((name) => join(folder, name)) as [string, string, string];
  const line = {
    id: 'app',
    adapter: 'command',
    op: 'run',
    run: 'touch "$APP"',
    destroy: `touch ${began}; until [ -e ${go} ]; do sleep 0.1; done; rm -f "$APP"`,
    env: { APP: app },
  };
  const plan = planOf(`  - ${JSON.stringify(line)}\n`);
  const { pull } = await openAndRun(harness, 'first', plan);
  const closing = closeAndRun(harness, pull, 120_000);
  await expect.poll(() => existsSync(began)).toBe(true);

  const second = openPull(harness, 'second', plan);
  await deliverPull(harness, second, 'opened');
  const titles = async () => (await stateOf(harness, second)).checks.map(({ title }) => title);
  await expect.poll(titles).toContain('Waiting for a removal');
  writeFileSync(go, '');
  expect([(await closing).outcome, (await harness.runOf(second.sha)).outcome]).toEqual(['complete', 'complete']);
  expect(existsSync(app)).toBe(true);
}, 180_000);
