/** Real `destroy` commands on the emulator, which enforces the functions' roles. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { closeAndRun, db, openAndRun, planOf } from './harness/actions.ts';
import { openEmulatorHarness } from './harness/harness.ts';
import { hastyJob } from './harness/hasty-job.ts';
import { allowStacks } from './harness/stack-lines.ts';

it('the last user of a database destroys what a closed pull request’s failed run made', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-teardown-'));
  const harness = await openEmulatorHarness({ toolProgram: await hastyJob() });
  onTestFinished(async () => {
    await harness.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  allowStacks(harness, { commands: {} });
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
