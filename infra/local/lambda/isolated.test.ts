import { createServer } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Listening, listenOnLoopback } from '../../../shared/platform/loopback.ts';
import { type Emulator, startEmulator } from '../emulator.ts';
import { advanceClock } from '../process/clock.ts';
import { sendTo } from '../sample-clients.fixture.ts';
import { functionNamed, jobsFor, templateOf } from '../sample-template.fixture.ts';

interface Work {
  readonly pid: number;
  readonly body: string;
  readonly attempt: string;
  readonly function: string;
}

/** The function's reports, and a hook that runs before the server responds. */
let works: Work[];
let meet: (work: Work) => void | Promise<void>;
let provider: Listening;
let emulator: Emulator;

const timeoutSeconds = 300;

async function start(module = 'isolated.fixture.ts'): Promise<void> {
  emulator = await startEmulator({
    template: templateOf(
      functionNamed('Worker', { timeoutSeconds, variables: { PROVIDER: provider.url } }),
      jobsFor('Worker'),
    ),
    handlers: {},
    isolated: [{ entry: 'worker', module: join(import.meta.dirname, module) }],
    skipWaits: true,
  });
}

beforeEach(async () => {
  works = [];
  meet = () => undefined;
  const server = createServer(async (request, response) => {
    const work = JSON.parse((await buffer(request)).toString()) as Work;
    works.push(work);
    await meet(work);
    response.end();
  });
  provider = await listenOnLoopback(server);
});
afterEach(async () => {
  await emulator.stop();
  await provider.close();
});

const isRunning = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

test('an isolated function runs in a process of its own, with its variables, and that process is used again', async () => {
  await start();
  await sendTo(emulator, 'Jobs', 'one');
  await emulator.idle();
  await sendTo(emulator, 'Jobs', 'two');
  await emulator.idle();
  expect(works.map(({ body }) => body)).toEqual(['one', 'two']);
  expect(works[0]).toMatchObject({ function: 'lockkeeper-Worker', pid: emulator.pid('worker') });
  expect(works[0]?.pid).not.toBe(process.pid);
  expect(works[1]?.pid).toBe(works[0]?.pid);
});

test('killing a running function redelivers its message to a new process', async () => {
  await start();
  meet = ({ attempt }) => {
    if (attempt === '1') process.kill(emulator.pid('worker') ?? 0, 'SIGKILL');
  };
  await sendTo(emulator, 'Jobs', 'job');
  await emulator.idle();
  expect(works.map(({ body, attempt }) => [body, attempt])).toEqual([
    ['job', '1'],
    ['job', '2'],
  ]);
  expect(works[1]?.pid).not.toBe(works[0]?.pid);
});

test('a function that exceeds its timeout is killed', async () => {
  await start();
  const held = Promise.withResolvers<void>();
  meet = ({ attempt }) => {
    if (attempt !== '1') return undefined;
    advanceClock(timeoutSeconds * 1000);
    return held.promise;
  };
  await sendTo(emulator, 'Jobs', 'slow');
  await emulator.idle();
  expect(works).toHaveLength(2);
  await expect.poll(() => isRunning(works[0]?.pid ?? 0)).toBe(false);
  held.resolve();
});

test('a cold start that outlasts the time-out does not fail the invocation, which sees the advanced clock', async () => {
  await start('slow-init.fixture.ts');
  const initMs = 2 * timeoutSeconds * 1000;
  const afterInit = Date.now() + initMs;
  meet = () => advanceClock(initMs);
  expect(await emulator.invoke('worker', {})).toBeGreaterThanOrEqual(afterInit);
  expect(works).toEqual([{ pid: emulator.pid('worker'), body: 'init' }]);
});

test('a module that cannot be loaded fails the invocation, and its process is not used again', async () => {
  await start('missing.ts');
  await expect(emulator.invoke('worker', {})).rejects.toThrow('missing.ts');
  expect(emulator.pid('worker')).toBeUndefined();
});
