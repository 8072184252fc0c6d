import type { InboundEvent } from '../../../events/inbound-event.ts';
import type { Ports } from '../../runtime/ports.ts';
import { prefetchForStep, type StepReads } from '../../store/repositories/prefetch.ts';
import { changesEligibility } from './triggers/preview-events.ts';

/** The ports for processing an event. The frequent events read everything at their start, in one request. */
export async function portsForEvent(ports: Ports, event: InboundEvent): Promise<Ports> {
  const reads = readsOf(event);
  return reads ? (await prefetchForStep(ports, { repository: event.repository, ...reads })).state : ports;
}

function readsOf(event: InboundEvent): Omit<StepReads, 'repository'> | undefined {
  if (event.event === 'push') return { commit: event.push.sha };
  if (event.event === 'deployment_status') return {};
  if (event.event !== 'pull_request') return undefined;
  const { number, headSha, fork } = event.pullRequest;
  const needsPlans = event.action !== 'closed' && !changesEligibility(event);
  return fork ? {} : { pullRequest: number, commit: needsPlans ? headSha : undefined };
}
