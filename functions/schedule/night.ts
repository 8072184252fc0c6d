import type { JobWorld } from '../../shared/run/world.ts';

/** Asks the controller to clean up after closed pull requests and deleted branches. This function has no GitHub access. */
export async function night(world: Pick<JobWorld, 'queues'>) {
  await world.queues.control({ format: 4, look: 'left', group: 'schedule' });
  return { asked: 'clean-up' };
}
