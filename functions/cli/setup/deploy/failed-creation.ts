/** Removes what a rolled-back first deployment left, so that the next can take its names. */
import type { StackEvent } from '@aws-sdk/client-cloudformation';
import { exceptionName } from '../../../../shared/platform/aws/aws-errors.ts';
import type { Account } from '../account/account.ts';
import { waitUntilStable } from '../account/cloudformation-operation.ts';
import { type SetupSession, stopIfInterrupted, waitFor } from '../session/session.ts';
import { refusedMemory } from './memory-cap.ts';
import { type RenderedTemplate, secretNamesOf } from './package.ts';

const MAX_SECRET_SECONDS = 300;

/** @param events those of the failed creation. */
export async function removeFailedCreation(
  session: SetupSession,
  account: Account,
  events: readonly StackEvent[],
  template: RenderedTemplate,
): Promise<void> {
  // First, because only the CloudFormation stack's events name the table.
  if (refusedMemory(events) !== undefined) await deleteUnusedTable(session, account, events);
  session.reporter.note('Deleting the empty CloudFormation stack of the failed deployment.');
  await account.deleteStack(session.installation);
  await waitUntilStable(session, account);
  // Secrets Manager frees a name some time after the deletion.
  for (const name of secretNamesOf(template))
    await waitFor(session, `the deletion of secret ${name}`, MAX_SECRET_SECONDS, async () =>
      (await account.secretExists(name)) ? undefined : true,
    );
}

/** A rollback keeps the table. If Lambda refused the functions' memory, the controller never existed, so the table holds no state. */
async function deleteUnusedTable(
  session: SetupSession,
  account: Account,
  events: readonly StackEvent[],
): Promise<void> {
  const id = events.find(
    ({ ResourceType, ResourceStatus }) =>
      ResourceType === 'AWS::DynamoDB::Table' && ResourceStatus === 'DELETE_SKIPPED',
  )?.PhysicalResourceId;
  if (!id) return;
  await account.data.delete({ kind: 'table', id }).catch((error: unknown) => {
    stopIfInterrupted(session);
    session.reporter.note(
      `The failed deployment left the empty table ${id}, which setup could not delete (${exceptionName(error)}). Nothing uses it.`,
    );
  });
}
