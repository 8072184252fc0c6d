/** Observes the approval flow on Step Functions or an emulator through its queue and executions. */
import {
  CreateStateMachineCommand,
  DeleteStateMachineCommand,
  DescribeExecutionCommand,
  ListExecutionsCommand,
  StopExecutionCommand,
} from '@aws-sdk/client-sfn';
import {
  CreateQueueCommand,
  DeleteMessageCommand,
  DeleteQueueCommand,
  ReceiveMessageCommand,
} from '@aws-sdk/client-sqs';
import { expect, vi } from 'vitest';
import { approvalStates } from '../../infra/constructs/approval-states.ts';
import { type Environment, sfn, sqs } from '../../shared/platform/aws/aws-clients.ts';
import { stepFunctions } from '../../shared/platform/aws/state-machine.ts';
import type { StateMachine } from '../../shared/ports/state-machine.ts';
import { type AwsTarget, endpointOf, patience, uniqueName } from './aws-target.ts';
import { losingProxy } from './losing-proxy.ts';
import type { StateMachineUnderTest } from './state-machine-contract.ts';
import { withCleanup } from './with-cleanup.ts';

/** Approval check and replan timeout in the short-timeout flow. */
const workSeconds = 1;

/** The approval flow and its short-timeout variant. */
export function flows(controlQueueUrl: string): { readonly patient: string; readonly impatient: string } {
  const patient = JSON.stringify(approvalStates({ controlQueueUrl, partition: 'aws' }));
  return { patient, impatient: patient.replaceAll('"TimeoutSeconds":86400', `"TimeoutSeconds":${workSeconds}`) };
}

const operations = { start: 'StartExecution', succeed: 'SendTaskSuccess' } as const;

export interface MachinePlace {
  readonly queueUrl: string;
  /** ARNs of the two flows. */
  readonly patient: string;
  readonly impatient: string;
}

/** Connects to existing state machines through a proxy that can drop responses. */
export async function machineBehind(
  environment: Environment,
  place: MachinePlace,
  pollSeconds = 0,
): Promise<StateMachineUnderTest> {
  const proxy = await losingProxy(endpointOf(environment, 'SFN'));
  const clients = {
    sfn: proxy.signed(sfn({ ...environment, AWS_ENDPOINT_URL_SFN: proxy.url })),
    sqs: sqs(environment),
  };
  const waiting: { readonly message: unknown; readonly group: string | undefined }[] = [];
  let group: string | undefined;
  const started = new Map<string, string>();

  async function receive(WaitTimeSeconds: number): Promise<void> {
    const request = {
      QueueUrl: place.queueUrl,
      MaxNumberOfMessages: 10,
      WaitTimeSeconds,
      MessageSystemAttributeNames: ['MessageGroupId' as const],
    };
    const { Messages = [] } = await clients.sqs.send(new ReceiveMessageCommand(request));
    for (const { Body = '', Attributes, ReceiptHandle } of Messages) {
      waiting.push({ message: JSON.parse(Body), group: Attributes?.MessageGroupId });
      await clients.sqs.send(new DeleteMessageCommand({ QueueUrl: place.queueUrl, ReceiptHandle }));
    }
  }

  function known(arn: string): StateMachine {
    const machine = stepFunctions(clients.sfn, arn);
    const start: StateMachine['start'] = (name, input) => {
      started.set(name, `${arn.replace(':stateMachine:', ':execution:')}:${name}`);
      return machine.start(name, input);
    };
    return { ...machine, start };
  }

  return {
    machine: known(place.patient),
    impatient: known(place.impatient),
    workSeconds,
    async sent() {
      await vi.waitFor(async () => {
        if (waiting.length === 0) await receive(1);
        expect(waiting).not.toEqual([]);
      }, patience);
      const taken = waiting.shift();
      group = taken?.group;
      return taken?.message;
    },
    group: () => group,
    async left() {
      await receive(pollSeconds);
      return waiting.splice(0).map(({ message }) => message);
    },
    async ended(name) {
      await vi.waitFor(async () => {
        const { status } = await clients.sfn.send(new DescribeExecutionCommand({ executionArn: started.get(name) }));
        expect(status).not.toBe('RUNNING');
      }, patience);
    },
    loseNext: (method) =>
      proxy.next('answer lost', ({ headers }) => headers['x-amz-target'] === `AWSStepFunctions.${operations[method]}`),
    pass: () => undefined,
    stop: proxy.stop,
  };
}

/** Creates a temporary queue and both state machines. */
export function machineAt({ environment, roleArn, pollSeconds }: AwsTarget): Promise<StateMachineUnderTest> {
  return withCleanup(async (defer) => {
    const stamp = uniqueName();
    const clients = { sfn: sfn(environment), sqs: sqs(environment) };
    const { QueueUrl = '' } = await clients.sqs.send(new CreateQueueCommand({ QueueName: stamp }));
    defer(() => clients.sqs.send(new DeleteQueueCommand({ QueueUrl })));
    const definitions = flows(QueueUrl);
    const create = async (name: string, definition: string) => {
      const { stateMachineArn = '' } = await clients.sfn.send(
        new CreateStateMachineCommand({ name, definition, roleArn }),
      );
      defer(() => clients.sfn.send(new DeleteStateMachineCommand({ stateMachineArn })));
      // AWS keeps a deleted state machine until its executions end, and a failed test can leave one waiting.
      defer(async () => {
        const { executions = [] } = await clients.sfn.send(
          new ListExecutionsCommand({ stateMachineArn, statusFilter: 'RUNNING' }),
        );
        for (const { executionArn } of executions) await clients.sfn.send(new StopExecutionCommand({ executionArn }));
      });
      return stateMachineArn;
    };
    const patient = await create(stamp, definitions.patient);
    const impatient = await create(`${stamp}-impatient`, definitions.impatient);
    const behind = await machineBehind(environment, { queueUrl: QueueUrl, patient, impatient }, pollSeconds);
    defer(behind.stop);
    return behind;
  });
}
