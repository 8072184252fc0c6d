import { spellStatus } from '../../shared/advice/status.ts';
import { readStatus } from '../../shared/reporting/status/read-status.ts';
import { inBatches } from '../../shared/table/in-batches.ts';
import { listed } from '../../shared/text/quoted.ts';
import { readerOf } from '../queries/reader.ts';
import type { HeldEnvironment } from '../web-app/model/hosted.ts';
import { holdRefusal } from './offers.ts';
import type { Access } from './viewer.ts';

/** The environments of the default branch with their holds. A hold on several plans is listed once, because one vote covers them all. */
export async function holdsView(access: Access): Promise<HeldEnvironment[]> {
  const read = await readStatus(access.ports, access.repository.id, await access.policy());
  const all = read.map((status) => spellStatus(status, readerOf(access.ports.flags)));
  return inBatches([...Map.groupBy(all, ({ environment }) => environment)], async ([name, plans]) => {
    const held = plans.flatMap(({ plan, releaseHolds = [] }) => releaseHolds.map((one) => ({ ...one, plan })));
    const holds = [...Map.groupBy(held, ({ id }) => id)].map(([id, same]) => {
      const only = same.length < plans.length ? `Only for plan ${listed(same.map(({ plan }) => plan))}. ` : '';
      return { id, text: `${only}${same[0]?.text ?? ''}` };
    });
    const heldPlans = new Set(held.map(({ plan }) => plan)).size;
    const state = heldPlans === 0 ? 'not held' : heldPlans < plans.length ? 'partly held' : 'held';
    return { name, state, holds, refusal: await holdRefusal(access, name) };
  });
}
