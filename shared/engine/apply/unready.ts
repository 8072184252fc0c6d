/** A create that is cancelled or fails while its resource starts leaves an entry without `cleanAt`. Later applies finish the wait. */

import { LockkeeperError, withHint } from '../../errors/error.ts';
import type { ResourceEntry } from '../../model/ledger/resource-entry.ts';
import type { Reading } from '../../model/op/resource.ts';
import type { ApplyContext, EvaluatedResource } from '../inspect/ownership/context.ts';
import { recreateStep } from '../inspect/values/recreate-advice.ts';

export const isUnready = ({ op }: ApplyContext, { live, ownership: { entry } }: EvaluatedResource): boolean =>
  op.whyNotReady !== undefined &&
  entry?.createdBy === 'lockkeeper' &&
  entry.cleanAt === undefined &&
  live !== undefined &&
  (entry.id ?? live.id) === live.id;

/** The entry of a write whose check failed. */
export function afterFailedCheck(job: ApplyContext, resource: EvaluatedResource, entry: ResourceEntry): ResourceEntry {
  const { cleanAt: _never, ...unready } = entry;
  return isUnready(job, resource) || (job.op.whyNotReady && resource.verdict.do === 'create') ? unready : entry;
}

/**
 * @param reading absent after a write, which calls for a new one.
 * @throws LockkeeperError if the resource has failed for good.
 */
export async function whyStillUnready(
  job: ApplyContext,
  resources: readonly EvaluatedResource[],
  reading?: Reading<unknown>,
): Promise<string | undefined> {
  const { op, params, call } = job;
  if (!resources.some((resource) => isUnready(job, resource))) return undefined;
  return op.whyNotReady?.(params, reading ?? (await op.read(params, call)), call).catch((error: unknown) => {
    if (!(error instanceof LockkeeperError) || error.code !== 'PROVIDER_INVALID') throw error;
    throw withHint(error, 'Repair it at the provider.', {
      ...recreateStep([job.line.spec.id], job.run),
      to: 'delete and create it again instead',
    });
  });
}
