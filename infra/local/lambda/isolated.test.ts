import { createServer } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Listening, listenOnLoopback } from '../../../shared/platform/loopback.ts';
import { advanceClock } from '../process/clock.ts';
import { sendTo } from '../sample-clients.ts';
import { functionNamed, jobsFor, templateOf } from '../sample-template.ts';
import { type LocalStack, startLocalStack } from '../stack.ts';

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
let stack: LocalStack;

const timeoutSeconds = 300;

async function start(module = 'isolated.fixture.ts'): Promise<void> {
  stack = await startLocalStack({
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
  await stack.stop();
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
  await sendTo(stack, 'Jobs', 'one');
  await stack.idle();
  await sendTo(stack, 'Jobs', 'two');
  await stack.idle();
  expect(works.map(({ body }) => body)).toEqual(['one', 'two']);
  expect(works[0]).toMatchObject({ function: 'lockkeeper-Worker', pid: stack.pid('worker') });
  expect(works[0]?.pid).not.toBe(process.pid);
  expect(works[1]?.pid).toBe(works[0]?.pid);
});

test('killing a running function redelivers its message to a new process', async () => {
  await start();
  meet = ({ attempt }) => {
    if (attempt === '1') process.kill(stack.pid('worker') ?? 0, 'SIGKILL');
  };
  await sendTo(stack, 'Jobs', 'job');
  await stack.idle();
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
  await sendTo(stack, 'Jobs', 'slow');
  await stack.idle();
  expect(works).toHaveLength(2);
  await expect.poll(() => isRunning(works[0]?.pid ?? 0)).toBe(false);
  held.resolve();
});

test('a cold start that outlasts the time-out does not fail the invocation, which sees the advanced clock', async () => {
  await start('slow-init.fixture.ts');
  const initMs = 2 * timeoutSeconds * 1000;
  const afterInit = Date.now() + initMs;
  meet = () => advanceClock(initMs);
  expect(await stack.invoke('worker', {})).toBeGreaterThanOrEqual(afterInit);
  expect(works).toEqual([{ pid: stack.pid('worker'), body: 'init' }]);
});

test('a module that cannot be loaded fails the invocation, and its process is not used again', async () => {
  await start('missing.ts');
  await expect(stack.invoke('worker', {})).rejects.toThrow('missing.ts');
  expect(stack.pid('worker')).toBeUndefined();
});
