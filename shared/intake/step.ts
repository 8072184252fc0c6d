import { type Intake, intake as intakeSchema } from '../../events/intake.ts';
import type { Repository } from '../ports/code-host.ts';
import type { Item } from '../ports/table.ts';
import { noteRepository } from '../run/known-repository.ts';
import type { ControlWorld } from '../run/world.ts';
import { any, equal } from '../table/condition.ts';
import { runKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { answerComment } from './answer-comment.ts';
import { causeOf } from './cause.ts';
import { commentAboutLine } from './comment-about-line.ts';
import { commentWish } from './comment-wish.ts';
import { dashboardIssue } from './dashboard-issue.ts';
import { deploymentHappened } from './deployment.ts';
import { checkMergeGroup } from './merge-group.ts';
import { type PressedIntake, pressedButton } from './pressed-button.ts';
import { pruneComment } from './prune-comment.ts';
import { pullRequestHappened } from './pull-request.ts';
import { pushHappened } from './push.ts';
import { rerequestedCheck, rerequestedSuite, retryComment } from './rerun.ts';

/** Processes a stored webhook event and marks it done (P6). Safe to repeat, because run ids are derived from the event id. */
export async function intakeStep(world: ControlWorld, item: Item): Promise<void> {
  const { pk: _pk, sk: _sk, ...attributes } = item;
  const recorded = intakeSchema.parse(attributes);
  if (recorded.status === 'done') return;
  const repository = await repositoryOf(world, recorded);
  if (repository) {
    await noteRepository(world, repository);
    const { tracked, woken } = noted(world);
    await happened(tracked, recorded, repository);
    const { id, event } = recorded;
    world.log.info(woken.length > 0 ? 'event processed' : 'event processed: nothing was started', { intake: id, event, woken });
  } else {
    world.log.warn('repository not found on GitHub, or its id does not match the event', { intake: recorded.id, repository: recorded.repository.id });
  }
  const open = any(equal('status', 'recorded'), equal('status', 'died'));
  await write(world, runKey(recorded.id), { set: { status: 'done' }, remove: ['since'] }, open);
}

/** Wraps the control queue to collect what the event queued, for the log. */
function noted(world: ControlWorld): { readonly tracked: ControlWorld; readonly woken: readonly string[] } {
  const woken: string[] = [];
  const queues: ControlWorld['queues'] = {
    lines: (messages, seconds) => world.queues.lines(messages, seconds),
    control(message, seconds) {
      woken.push('run' in message ? message.run : message.look);
      return world.queues.control(message, seconds);
    },
  };
  return { tracked: { ...world, queues }, woken };
}

/**
 * Reads the repository from GitHub. The default branch selects the policy and the id selects the scopes, so neither is trusted from a payload
 * that anyone with the webhook secret could forge.
 */
async function repositoryOf(world: ControlWorld, { repository }: Intake): Promise<Repository | undefined> {
  const found = await world.codeHost.repository(repository);
  return found?.id === repository.id ? found : undefined;
}

function happened(world: ControlWorld, intake: Intake, repository: Repository): Promise<void> {
  switch (intake.event) {
    case 'pull_request':
      return pullRequestHappened(world, intake, repository);
    case 'push':
      return pushHappened(world, intake, repository);
    case 'deployment_status':
      return deploymentHappened(world, intake, repository);
    case 'check_run':
      return intake.check.pressed ? pressedButton(world, intake as PressedIntake, repository) : rerequestedCheck(world, intake, repository);
    case 'check_suite':
      return rerequestedSuite(world, intake, repository);
    case 'merge_group':
      return checkMergeGroup(world, causeOf(intake), repository, intake.mergeGroup);
    case 'issues':
      return dashboardIssue(world, intake, repository);
    case 'issue_comment':
      if (intake.comment.answered) return answerComment(world, intake, intake.comment.answered, repository);
      if (intake.comment.wished) return commentWish(world, intake, intake.comment.wished, repository);
      if (intake.comment.prune) return pruneComment(world, intake, repository);
      return intake.comment.said ? commentAboutLine(world, intake, intake.comment.said, repository) : retryComment(world, intake, repository);
  }
}
