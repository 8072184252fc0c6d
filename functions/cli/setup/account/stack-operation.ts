import type { StackDescription } from '../../backends/remote/outputs.ts';
import { type SetupSession, waitFor } from '../session/session.ts';
import type { Account } from './account.ts';

const MAX_OPERATION_SECONDS = 3_600;

/** Follows any running operation, including one that an interrupted setup started. Undefined if there is no stack. */
export async function waitUntilStable(session: SetupSession, account: Account): Promise<StackDescription | undefined> {
  const { stack } = await waitFor(session, 'CloudFormation', MAX_OPERATION_SECONDS, async () => {
    const stack = await account.probes.stack(session.stack);
    // REVIEW_IN_PROGRESS lasts until someone executes a change set.
    if (!stack?.status.endsWith('_IN_PROGRESS') || stack.status === 'REVIEW_IN_PROGRESS') return { stack };
    // The events are only for display, and a deleted stack has none.
    const done = (await account.events(session.stack).catch(() => [])).filter((event) =>
      event.ResourceStatus?.endsWith('_COMPLETE'),
    );
    session.reporter.progress.show(`${session.stack} is ${stack.status}`, `${done.length} resources done`);
    return undefined;
  });
  session.reporter.progress.clear();
  return stack?.status === 'DELETE_COMPLETE' ? undefined : stack;
}

/** The first resource that failed in the stack's latest operation, and why. */
export async function failureReason(
  account: Account,
  name: string,
  stack: StackDescription | undefined,
): Promise<string> {
  const events = stack ? await account.events(name) : [];
  const cause = events.find(
    (event) => event.ResourceStatus?.endsWith('_FAILED') && !/cancell?ed/.test(event.ResourceStatusReason ?? ''),
  );
  return cause
    ? `${cause.LogicalResourceId}: ${cause.ResourceStatusReason}`
    : 'See its events in the CloudFormation console.';
}
