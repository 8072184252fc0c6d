import { problemOf } from '../errors/error.ts';
import type { ControlWorld } from '../run/world.ts';
import { askForFailedDeliveries } from './failed-deliveries.ts';
import { recordUntoldPullRequests } from './untold-pull-requests.ts';

/**
 * Polls GitHub for missed events, since GitHub does not retry webhooks: failed deliveries, and open pull requests whose head has no run.
 * Errors are only logged, because the next scheduled poll tries again.
 */
export async function lookForLost(world: ControlWorld): Promise<void> {
  const until = world.clock.now() + world.timing.functionTimeout / 2;
  const failed = await looked(world, 'failed deliveries', () => askForFailedDeliveries(world, until));
  const untold = await looked(world, 'open pull requests', () => recordUntoldPullRequests(world, until));
  world.log.info('checked for missed events', { redelivered: failed, untold });
}

async function looked(world: ControlWorld, what: string, look: () => Promise<number>): Promise<number> {
  try {
    return await look();
  } catch (error) {
    world.log.warn(`could not check ${what}`, { code: problemOf(error).code });
    return 0;
  }
}
