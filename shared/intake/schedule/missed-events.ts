import { problemOf } from '../../errors/error.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { redeliverFailedWebhooks } from './failed-deliveries.ts';
import { recordMissedPullRequests } from './missed-pull-requests.ts';

/**
 * Polls GitHub for missed events, since GitHub does not retry webhooks: failed deliveries, and open pull requests whose head has no run.
 * Errors are only logged, because the next scheduled poll tries again.
 */
export async function recoverMissedEvents(ports: BasePorts & Pick<Ports, 'codeHost' | 'serves'>): Promise<void> {
  const deadline = ports.clock.now() + ports.timing.functionTimeout / 2;
  const failed = await tryPoll(ports, 'failed deliveries', () => redeliverFailedWebhooks(ports, deadline));
  const untold = await tryPoll(ports, 'open pull requests', () => recordMissedPullRequests(ports, deadline));
  ports.log.info('checked for missed events', { redelivered: failed, untold });
}

async function tryPoll(ports: Pick<Ports, 'log'>, what: string, poll: () => Promise<number>): Promise<number> {
  try {
    return await poll();
  } catch (error) {
    ports.log.warn(`could not check ${what}`, { code: problemOf(error).code });
    return 0;
  }
}
