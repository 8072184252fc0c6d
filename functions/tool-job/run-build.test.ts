import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fillEntry, hasExited, hasWaited, nameListBuild, readEntry } from '../../shared/iac/jobs/build-list.ts';
import type { Mailbox } from '../../shared/iac/jobs/mailbox.ts';
import { stackResult } from '../../shared/iac/jobs/outcome-codec.ts';
import { createToolToken } from '../../shared/iac/jobs/tool-token.ts';
import { readHello, readInput, readOutcome, requestCancel, sendInput } from '../../shared/iac/jobs/worker-mailbox.ts';
import type { CommandWork } from '../../shared/model/iac/command-work.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import type { Objects } from '../../shared/ports/objects.ts';
import type { MemoryNeed } from '../../shared/ports/tool-runner.ts';
import { stackKeys } from '../../test/support/ports/test-keys.ts';
import { bucketStore } from './cache/store.ts';
import { openJobFixture } from './job.fixture.ts';
import { createMemoryGate, type MemoryGate } from './memory/gate.ts';
import { runBuild } from './run-build.ts';

const list = { purpose: 'apply', token: 'run1-shared-list' } as const;

/** A build whose jobs are shell scripts. Each marks its start, and ends when the file `go` exists. */
function fixture() {
  const jobs = openJobFixture();
  const { objects, folder } = jobs;
  const worker = { objects, keys: stackKeys };
  const tmp = mkdtempSync(join(folder, 'build-'));
  let places = 0;

  async function add(need?: MemoryNeed): Promise<Mailbox> {
    const token = createToolToken('run1', places, () => randomBytes(12));
    await fillEntry(objects, list, places++, token, need);
    return { purpose: 'apply', token };
  }

  async function give(job: Mailbox, timeoutMs = 600_000): Promise<void> {
    await expect.poll(() => readHello(worker, job)).toHaveProperty('key');
    const text = `touch "${folder}/${job.token}"; until [ -e "${folder}/go" ]; do sleep 0.02; done`;
    const work: CommandWork = {
      ...{ format: 1, tool: 'command', do: 'run', root: { path: '.' }, source: await jobs.source({ file: '' }) },
      ...{ variables: {}, secretVariables: [], environment: {}, outputs: {}, mask: [], timeoutMs },
      command: { text, environment: {} },
    };
    await sendInput(worker, job, (await readHello(worker, job)) as { key: string }, work);
  }

  const run = (through: Pick<Objects, 'get' | 'put'> = objects, gate?: MemoryGate): Promise<void> =>
    runBuild(
      {
        ...{ place: { ...list, bucket: 'bucket', job: 'build' }, objects: through, random: randomBytes },
        ...{ clock: systemClock, path: process.env['PATH'] ?? '', tmp, times: { lookMs: 10, graceMs: 300 } },
      },
      { listMs: 5, lingerMs: 0 },
      gate,
    );

  return {
    worker,
    add,
    give,
    run,
    tmp,
    started: (job: Mailbox) => expect.poll(() => existsSync(join(folder, job.token))).toBe(true),
    go: () => writeFileSync(join(folder, 'go'), ''),
    outcome: (job: Mailbox) => readOutcome(worker, job, stackResult),
  };
}

test('a job that is cancelled or times out leaves the other jobs of its build running', async () => {
  const { worker, add, give, run, started, go, outcome, tmp } = fixture();
  const [cancelled, late, sibling] = [await add(), await add(), await add()];
  const build = run();
  await Promise.all([give(cancelled), give(sibling)]);
  await Promise.all([started(cancelled), started(sibling)]);
  await give(late, 200);
  await requestCancel(worker, cancelled, 0);
  await expect.poll(() => outcome(cancelled)).toMatchObject({ cause: 'stopped' });
  await expect.poll(() => outcome(late)).toMatchObject({ cause: 'timed-out' });
  go();
  await build;
  expect(await outcome(sibling)).toMatchObject({ did: 'applied' });
  expect([await readEntry(worker.objects, list, 3), readdirSync(tmp)]).toEqual(['closed', []]);
});

test('the build repeats each of its own writes whose response is lost, and runs its job once', async () => {
  const { worker, add, give, run, go, outcome } = fixture();
  const job = await add();
  const lost = new Set<string>();
  const put: Objects['put'] = async (key, ...more) => {
    const result = await worker.objects.put(key, ...more);
    if (lost.has(key) || !(key.includes(list.token) || key.endsWith('/exit'))) return result;
    lost.add(key);
    throw new Error('lost');
  };
  go();
  await Promise.all([run({ ...worker.objects, put }), give(job)]);
  expect([await outcome(job), await hasExited(worker.objects, job, 'build')]).toMatchObject([{ did: 'applied' }, true]);
  expect([...lost].map((key) => key.split('/').at(-1)).sort()).toEqual(['exit', 'hello', 'job-0', 'job-1']);
});

test('a job waits for memory without claiming its mailbox, and the peak of the one before it is stored', async () => {
  const { worker, add, give, run, started, go, outcome } = fixture();
  const own = 'a'.repeat(32);
  // An earlier version's worker lists no need.
  const [first, second] = [await add({ weight: 'tiny', own, alike: own }), await add()];
  const store = bucketStore(worker.objects, 'apply');
  const build = run(worker.objects, createMemoryGate({ clock: systemClock, store, budget: 1 }));
  await give(first);
  await started(first);
  await expect.poll(() => hasWaited(worker.objects, second)).toBe(true);
  expect(await readHello(worker, second)).toBeUndefined();
  go();
  await Promise.all([give(second), build]);
  expect([await outcome(first), await outcome(second)]).toMatchObject([{ did: 'applied' }, { did: 'applied' }]);
  expect(await store.get(`memory-${own}`)).toMatch(/^\d+$/);
});

test('a duplicate build leaves the list and its jobs alone', async () => {
  const { worker, add, run } = fixture();
  const job = await add();
  await nameListBuild(worker.objects, list, 'the first build');
  await run();
  expect([await readHello(worker, job), await readEntry(worker.objects, list, 1)]).toEqual([undefined, undefined]);
});

test('on SIGTERM it stops the tools, takes no more work, and turns away the jobs that wait', async () => {
  const { worker, add, give, run, started, outcome } = fixture();
  const [working, idle] = [await add(), await add()];
  const others = process.listeners('SIGTERM');
  const build = run();
  await give(working);
  await started(working);
  // The build finds this job only after the signal.
  const queued = await add();
  for (const listener of process.listeners('SIGTERM')) if (!others.includes(listener)) listener('SIGTERM');
  await build;
  expect(await outcome(working)).toMatchObject({ cause: 'stopped' });
  expect(await readInput(worker, idle)).toBe('closed');
  expect([await readHello(worker, queued), await hasExited(worker.objects, queued, 'build')]).toEqual([
    undefined,
    true,
  ]);
});
