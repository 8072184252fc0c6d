import type { ControlWorld } from '../run/world.ts';
import { moveTick } from './move-tick.ts';
import type { Tick } from './tick.ts';

/** How long to wait for the edit history to show who checked a checkbox. */
const patience = 15 * 60_000;

/** Expires requests whose author is still unknown after the timeout, which clears their checkboxes. `waits` is true if any unattributed request remains. */
export async function expireNameless(world: ControlWorld, ticks: readonly Tick[]): Promise<{ readonly ticks: readonly Tick[]; readonly waits: boolean }> {
  const now = world.clock.now();
  const after: Tick[] = [];
  for (const tick of ticks) {
    const late = tick.state === 'nameless' && now - Date.parse(tick.at) > patience;
    after.push((late && (await moveTick(world, tick, { state: 'expired' }))) || tick);
  }
  return { ticks: after, waits: after.some(({ state }) => state === 'nameless') };
}
