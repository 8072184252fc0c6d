import { readStatus } from '../../shared/reporting/status/read-status.ts';
import { inBatches } from '../../shared/table/in-batches.ts';
import { withFlags } from '../cli/output/next-command.ts';
import type { HeldEnvironment } from '../cli/ui/model/hosted.ts';
import { holdRefusal } from './offers.ts';
import type { Access } from './viewer.ts';

/** The environments of the default branch with their holds. A hold on several plans is listed once, because one vote covers them all. */
export async function holdsView(access: Access): Promise<HeldEnvironment[]> {
  const all = await readStatus(access.ports, access.repository.id, await access.policy());
  return inBatches([...Map.groupBy(all, ({ environment }) => environment)], async ([name, plans]) => {
    const holds = new Map(plans.flatMap(({ releaseHolds = [] }) => releaseHolds).map((one) => [one.id, one]));
    return {
      name,
      holds: [...holds.values()].map(({ id, text }) => ({ id, text: withFlags(text, access.ports.flags) })),
      refusal: await holdRefusal(access, name),
    };
  });
}
