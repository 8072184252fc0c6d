import {
  type CloudFormationClient,
  CreateChangeSetCommand,
  DeleteChangeSetCommand,
  DescribeChangeSetCommand,
  ExecuteChangeSetCommand,
} from '@aws-sdk/client-cloudformation';
import type { Context } from '../../model/context.ts';
import { setupFailed, waitFor } from '../session/session.ts';

/** A drift-aware change set: it compares the template with the live resources, where an update compares it with the previous template. */
export interface DriftRepair {
  /** Such as `Add Every15Minutes`. */
  readonly changes: readonly string[];
  execute(): Promise<void>;
  discard(): Promise<void>;
}

const MAX_SECONDS = 900;

export async function planDriftRepair(
  client: CloudFormationClient,
  context: Pick<Context, 'signal'>,
  StackName: string,
  parameters: readonly string[],
): Promise<DriftRepair> {
  const name = { StackName, ChangeSetName: `revert-drift-${crypto.randomUUID()}` };
  const Parameters = parameters.map((ParameterKey) => ({ ParameterKey, UsePreviousValue: true }));
  const template = { UsePreviousTemplate: true, Parameters, Capabilities: ['CAPABILITY_IAM' as const] };
  const request = { ...name, ...template, DeploymentMode: 'REVERT_DRIFT', ClientToken: name.ChangeSetName } as const;
  await client.send(new CreateChangeSetCommand(request));
  let page = await waitFor(context, 'the change set', MAX_SECONDS, async () => {
    const found = await client.send(new DescribeChangeSetCommand(name));
    return /_(PENDING|IN_PROGRESS)$/.test(found.Status ?? '') ? undefined : found;
  });
  // A change set without changes is FAILED too.
  if (page.Status === 'FAILED' && !/didn't contain changes|No updates/.test(page.StatusReason ?? ''))
    throw setupFailed(
      `CloudFormation could not compare ${StackName} with its resources: ${page.StatusReason}`,
      'Fix the cause, then run the command again.',
    );
  const changes = [...(page.Changes ?? [])];
  while (page.NextToken) {
    page = await client.send(new DescribeChangeSetCommand({ ...name, NextToken: page.NextToken }));
    changes.push(...(page.Changes ?? []));
  }
  return {
    changes: changes.map(
      ({ ResourceChange: change }) =>
        `${change?.Replacement === 'True' ? 'Replace' : change?.Action} ${change?.LogicalResourceId}`,
    ),
    async execute() {
      await client.send(new ExecuteChangeSetCommand({ ...name, ClientRequestToken: name.ChangeSetName }));
      // The CloudFormation stack keeps its previous status until the execution starts.
      await waitFor(context, 'the change set', MAX_SECONDS, async () =>
        (await client.send(new DescribeChangeSetCommand(name))).ExecutionStatus === 'AVAILABLE' ? undefined : true,
      );
    },
    discard: async () => void (await client.send(new DeleteChangeSetCommand(name))),
  };
}
