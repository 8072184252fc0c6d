import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { statePushArgs } from '../../../../shared/iac/terraform/commands/arguments.ts';
import type { ToolFailure } from '../../../../shared/model/iac/tool-work.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { Calls } from '../calls/calls.ts';

/** Terraform writes this file when it cannot save the state. It is then the only record of new resources. */
const erroredStateFile = 'errored.tfstate';

/** Backend outages are usually brief. The total must fit in the two minutes that a worker waits after cancelling a job. */
const retryDelaysMs = [0, 5_000, 20_000];

/** Removes a committed `errored.tfstate`, so that it is never pushed as the result of this apply. */
export const removeErroredState = ({ root }: StackContext): void =>
  rmSync(join(root, erroredStateFile), { force: true, recursive: true });

/**
 * Uploads `errored.tfstate` with `state push`, which fails if the backend's state has changed.
 * @returns the state if the push fails, so that the outcome preserves it when the job's folder is deleted.
 */
export async function pushErroredState(
  { root, log, sleep, work }: StackContext,
  { call }: Pick<Calls, 'call'>,
): Promise<Pick<ToolFailure, 'unsavedState'>> {
  const file = join(root, erroredStateFile);
  if (!existsSync(file)) return {};
  const unsavedState = gzipSync(readFileSync(file)).toString('base64');
  for (const pause of retryDelaysMs) {
    await sleep(pause);
    const end = await call(statePushArgs(erroredStateFile), { readsBack: true });
    if (end.end !== 'exited') break;
    log.append(end.stderr);
    if (!isSuccess(end)) continue;
    log.append(`Saved by ${work.tool} state push.`);
    return {};
  }
  return { unsavedState };
}
