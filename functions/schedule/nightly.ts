import { controlHeader } from '../../events/control/control-codec.ts';
import type { BasePorts } from '../../shared/runtime/ports.ts';

/** Asks the controller to clean up after closed pull requests and deleted branches. This function has no GitHub access. */
export async function requestNightlyCleanup(ports: Pick<BasePorts, 'queues'>) {
  await ports.queues.control(controlHeader.cleanUp);
  return { asked: 'clean-up' };
}
