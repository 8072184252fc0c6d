import type { StackEvent } from '@aws-sdk/client-cloudformation';
import type { CfnStack } from '../../backends/remote/outputs.ts';
import { type SetupSession, waitFor } from '../session/session.ts';
import type { Account } from './account.ts';

const MAX_OPERATION_SECONDS = 3_600;

/**
 * Follows any running operation, including one that an interrupted setup started. Undefined if there is no
 * CloudFormation stack.
 */
export async function waitUntilStable(session: SetupSession, account: Account): Promise<CfnStack | undefined> {
  const { cfnStack } = await waitFor(session, 'CloudFormation', MAX_OPERATION_SECONDS, async () => {
    const cfnStack = await account.probes.cfnStack(session.installation);
    // REVIEW_IN_PROGRESS lasts until someone executes a change set.
    if (!cfnStack?.status.endsWith('_IN_PROGRESS') || cfnStack.status === 'REVIEW_IN_PROGRESS') return { cfnStack };
    // The events are only for display, and a deleted CloudFormation stack has none.
    const done = (await account.events(session.installation).catch(() => [])).filter((event) =>
      event.ResourceStatus?.endsWith('_COMPLETE'),
    );
    session.reporter.progress.show(`${session.installation} is ${cfnStack.status}`, `${done.length} resources done`);
    return undefined;
  });
  session.reporter.progress.clear();
  return cfnStack?.status === 'DELETE_COMPLETE' ? undefined : cfnStack;
}

/** The first resource that failed in an operation, and why. */
export function failureReason(events: readonly StackEvent[]): string {
  const cause = events.find(
    (event) => event.ResourceStatus?.endsWith('_FAILED') && !/cancell?ed/.test(event.ResourceStatusReason ?? ''),
  );
  return cause
    ? `${cause.LogicalResourceId}: ${cause.ResourceStatusReason}`
    : 'See its events in the CloudFormation console.';
}
