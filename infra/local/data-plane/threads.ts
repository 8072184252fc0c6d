/** A new data plane thread takes about a second to load, and is slow until it is warm. So the next emulator of a process gets the last one's. */
import { Worker } from 'node:worker_threads';
import { clockOffset } from '../process/clock.ts';
import { compileCacheVariables } from '../process/compile-cache.ts';
import { siblingScript } from '../process/program.ts';

let spare: Worker | undefined;

export function takeThread(): Worker {
  const thread = spare ?? startThread();
  spare = undefined;
  thread.ref();
  return thread;
}

/** Takes back a thread whose servers have closed. It does not keep the process alive. */
export async function returnThread(thread: Worker): Promise<void> {
  if (spare) return void (await thread.terminate());
  thread.unref();
  spare = thread;
}

function startThread(): Worker {
  const thread = new Worker(siblingScript(import.meta.url, 'thread.ts', 'data-plane-thread.mjs'), {
    workerData: clockOffset,
    env: compileCacheVariables(),
    execArgv: ['--disable-warning=ExperimentalWarning'], // fauxqs imports node:sqlite
  });
  const forget = (): void => {
    if (spare === thread) spare = undefined;
  };
  return thread.on('error', forget).on('exit', forget);
}
