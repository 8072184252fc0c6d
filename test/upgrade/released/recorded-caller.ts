import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { localTiming } from '../../../infra/constructs/timing.ts';
import { type Caller, caller } from '../../e2e/cli-caller.ts';
import { packCli } from '../../e2e/cli-package.ts';
import { extractFixture } from './release-folder.ts';

/** An approval request that a release left open. */
export interface Pending {
  readonly digest: string;
  readonly run: string;
}

export interface RecordedCaller<Recorded> {
  readonly me: Caller;
  /** What the recorder noted. */
  readonly recorded: Recorded;
  /** What the CLI adds to the real time, ms. */
  readonly shift: number;
}

/** Today's CLI in a recorded repository, some minutes after the release last wrote to it. */
export async function recordedCaller<Recorded>(
  folder: string,
  name: string,
  minutes = 10,
): Promise<RecordedCaller<Recorded>> {
  const me = caller((await packCli(localTiming)).main);
  onTestFinished(me.remove);
  rmSync(join(me.folder, '.git'), { recursive: true });
  extractFixture(folder, name, me.folder);
  const recorded = JSON.parse(readFileSync(join(me.folder, 'recorded.json'), 'utf8'));
  const shift = recorded.now + minutes * 60_000 - Date.now();
  me.environment['NODE_OPTIONS'] = `--import=${new URL('shifted-clock.mjs', import.meta.url)}?by=${shift}`;
  me.environment['GIT_ALLOW_PROTOCOL'] = 'file';
  return { me, recorded, shift };
}
