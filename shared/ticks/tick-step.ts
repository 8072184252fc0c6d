import { isStanding, type Tick, tickOf } from '../dashboard/tick.ts';
import type { ControlWorld } from '../run/world.ts';
import { dashboardPartition } from '../table/keys.ts';
import { answerTick } from './answer-tick.ts';
import { lookAfter } from './look-after.ts';

/** Processes a new request, or updates one from its run's state. Idempotent. @param sk the request item's sort key. */
export async function tickStep(world: ControlWorld, repository: string, sk: string): Promise<void> {
  const item = await world.table.get({ pk: dashboardPartition(repository), sk });
  if (!item) return world.log.warn('queue message refers to an unknown dashboard request', { repository, tick: sk });
  const tick: Tick = tickOf(item);
  // mutation-point: dashboard.process-once
  if (tick.state === 'asked') return answerTick(world, tick, sk);
  if (tick.started !== undefined && (isStanding(tick) || tick.say === undefined)) return lookAfter(world, tick);
}
