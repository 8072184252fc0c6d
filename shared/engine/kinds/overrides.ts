import type { Problem } from '../../errors/error.ts';
import { lineTraitsOf, stackOpOf } from '../../model/op/line-kind.ts';
import { nothingToAdopt } from '../inspect/adoption.ts';
import { nothingToAccept } from '../inspect/drift-acceptance.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';

/** Refuses `adopt` and `accept` for a line that has nothing they could apply to. Resources and releases decide once they have been read. */
export function refuseOverride(job: InspectContext): Problem | undefined {
  if (lineTraitsOf(job.op).hasObjects) return undefined;
  return (stackOpOf(job.op)?.inCluster ? undefined : nothingToAdopt(job, [])) ?? nothingToAccept(job);
}
