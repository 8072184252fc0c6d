import { kindOf } from '../../../events/control/control-codec.ts';
import { type InboundEvent, type InboundEventOf, inboundEvent } from '../../../events/inbound-event.ts';
import { together } from '../../async/together.ts';
import { inboundEventCodec } from '../../model/event/codec.ts';
import type { Repository } from '../../ports/code-host.ts';
import { any, equal, type Item } from '../../ports/table.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { issueItemOf, markDashboardDirty } from '../../store/dashboard/issue-item.ts';
import { recordRepository } from '../../store/repositories/known-repository.ts';
import { prefetchForStep, type StepReads } from '../../store/repositories/prefetch.ts';
import { issueKey, runKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { isServed } from '../requests/is-served.ts';
import { triggerOf } from '../requests/trigger.ts';
import { type CheckButtonEvent, handleCheckButton } from './check-button.ts';
import { handleComment } from './comments/comment.ts';
import { handleDeployment } from './triggers/deployment.ts';
import { checkMergeGroup } from './triggers/merge-group.ts';
import { changesEligibility } from './triggers/preview-events.ts';
import { handlePullRequest } from './triggers/pull-request.ts';
import { handlePush } from './triggers/push.ts';
import { handleCheckRerun, handleSuiteRerun } from './triggers/rerun.ts';

/** Processes a stored webhook event and marks it done (P6). Safe to repeat, because run ids are derived from the event id. */
export async function processInboundEvent(base: Ports, item: Item): Promise<void> {
  const { pk: _pk, sk: _sk, ...attributes } = item;
  const recorded = inboundEventCodec.decode(inboundEvent.parse(attributes));
  if (recorded.status === 'done') return;
  const ports = await portsForEvent(base, recorded);
  const repository = await resolveRepository(ports, recorded);
  if (repository && !(await isServed(ports, repository))) {
    const next = `To allow it, add its id ${repository.id} to the Repositories parameter.`;
    ports.log.warn(
      'ignored an event: the allow-list does not have the repository, or its name belongs to a renamed one',
      { intake: recorded.id, next },
    );
  } else if (repository) {
    const { tracked, woken } = trackQueued(ports);
    // Runs carry their repository and do not read this record. The event stays open until both are done.
    await together([recordRepository(ports, repository), dispatch(tracked, recorded, repository)]);
    const { id, event } = recorded;
    ports.log.info(woken.length > 0 ? 'event processed' : 'event processed: nothing was started', {
      intake: id,
      event,
      woken,
    });
  } else {
    ports.log.warn('repository not found on GitHub, or its id does not match the event', {
      intake: recorded.id,
      repository: recorded.repository.id,
    });
  }
  const open = any(equal('status', 'recorded'), equal('status', 'died'));
  await write(ports, runKey(recorded.id), { set: { status: 'done' }, remove: ['since'] }, open);
}

/** Wraps the control queue to collect what the event queued, for the log. */
function trackQueued(ports: Ports): { readonly tracked: Ports; readonly woken: readonly string[] } {
  const woken: string[] = [];
  const queues: Ports['queues'] = {
    lines: (messages, seconds) => ports.queues.lines(messages, seconds),
    control(message, seconds) {
      woken.push('run' in message ? message.run : kindOf(message));
      return ports.queues.control(message, seconds);
    },
  };
  return { tracked: { ...ports, queues }, woken };
}

/**
 * Reads the repository from GitHub. The default branch selects the policy and the id selects the scopes, so neither is trusted from a payload
 * that anyone with the webhook secret could forge.
 */
async function resolveRepository(
  ports: Pick<Ports, 'codeHost'>,
  { repository }: InboundEvent,
): Promise<Repository | undefined> {
  const found = await ports.codeHost.repository(repository);
  return found?.id === repository.id ? found : undefined;
}

function dispatch(ports: Ports, event: InboundEvent, repository: Repository): Promise<void> {
  switch (event.event) {
    case 'pull_request':
      return handlePullRequest(ports, event, repository);
    case 'push':
      return handlePush(ports, event, repository);
    case 'deployment_status':
      return handleDeployment(ports, event, repository);
    case 'check_run':
      return event.check.pressed
        ? handleCheckButton(ports, event as CheckButtonEvent, repository)
        : handleCheckRerun(ports, event, repository);
    case 'check_suite':
      return handleSuiteRerun(ports, event, repository);
    case 'merge_group':
      return checkMergeGroup(ports, triggerOf(event), repository, event.mergeGroup);
    case 'issues':
      return handleDashboardEvent(ports, event, repository);
    case 'issue_comment':
      return handleComment(ports, event, repository);
  }
}

/** Queues a dashboard refresh after the issue was edited, closed or removed. Only the stored issue number identifies the dashboard. */
async function handleDashboardEvent(
  ports: BasePorts,
  event: InboundEventOf<'issues'>,
  repository: Repository,
): Promise<void> {
  const item = issueItemOf(await ports.table.get(issueKey(repository.id)));
  if (item?.number !== event.issue.number)
    return ports.log.info('ignored an issue that is not the dashboard', { intake: event.id });
  await markDashboardDirty(ports, repository);
}

/** The ports for processing an event. The frequent events read everything at their start, in one request. */
async function portsForEvent(ports: Ports, event: InboundEvent): Promise<Ports> {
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
