import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import type { Recording, RecordingRequest } from './recorder.ts';

/** Relative to a tree. */
export const recorderFolder = 'test/upgrade/guard/scenarios';

export interface Player {
  /** Plays one scenario at a time. @throws Error if the recorder's process ends. */
  play(request: RecordingRequest): Promise<Recording>;
  stop(): void;
}

/** A change to the product: a module for `node --import`, and the variables that it reads. */
export interface Plant {
  readonly preload: URL;
  readonly variables?: Readonly<Record<string, string>>;
}

/** Plays scenarios with the harness and product of a tree. Its process starts on first use. */
export function playerIn(tree: string, plant?: Plant): Player {
  const preloads = [new URL('without-vitest.ts', import.meta.url), ...(plant ? [plant.preload] : [])];
  let child: ChildProcess | undefined;
  const start = (): ChildProcess =>
    fork(join(tree, recorderFolder, 'recorder.ts'), {
      cwd: tree,
      execArgv: preloads.map(({ href }) => `--import=${href}`),
      env: { ...process.env, ...plant?.variables },
    });
  return {
    play: (request) =>
      new Promise((resolve, reject) => {
        const recorder = child?.connected ? child : start();
        child = recorder;
        const fail = (code: number | null): void => reject(new Error(`The recorder in ${tree} exited with ${code}.`));
        recorder.once('exit', fail).once('message', (recording) => {
          recorder.off('exit', fail);
          resolve(recording as Recording);
        });
        recorder.send(request);
      }),
    stop: () => void child?.kill(),
  };
}
