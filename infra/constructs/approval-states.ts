import { controlFormat } from '../../events/control/control-format.ts';

const HOUR_SECONDS = 3600;
/** Timeout for the approval check and for replanning. After it, the sweep starts a new execution. */
const WORK_SECONDS = 24 * HOUR_SECONDS;
const SEND_SECONDS = 300;

export interface ApprovalTarget {
  readonly controlQueueUrl: string;
  readonly partition: string;
}

/**
 * Defines the approval flow (P7) in Amazon States Language. Three states each send a control message with a task token and wait. The `next`
 * field of the task result selects the following state.
 * The input is `{ enter, run, group, expiresSeconds }`, where `enter` selects the first state. A task result replaces the state input, so a
 * result of `ask` must include `expiresSeconds`. `run` and `group` always come from the execution input.
 */
export function approvalStates(target: ApprovalTarget): object {
  const expiry = {
    TimeoutSecondsPath: '$.expiresSeconds',
    Catch: [{ ErrorEquals: ['States.Timeout'], Next: 'TellExpired' }],
  };
  return {
    Comment: 'Requests approval, checks it, and plans again if the plan is out of date',
    // mutation-point: state-machine.start
    StartAt: 'Enter',
    States: {
      Enter: choice('$.enter', { ask: 'RequestApproval', guard: 'Guard', replan: 'Replan' }),
      RequestApproval: callbackTask(target, 'ask', expiry),
      Guard: callbackTask(target, 'guard', { TimeoutSeconds: WORK_SECONDS }),
      Replan: callbackTask(target, 'replan', { TimeoutSeconds: WORK_SECONDS }),
      Route: choice('$.next', { ask: 'RequestApproval', guard: 'Guard', replan: 'Replan', done: 'Done' }),
      TellExpired: {
        ...sendMessageTask(target, '', { format: controlFormat.task, ...runFields, step: 'expired' }),
        TimeoutSeconds: SEND_SECONDS,
        Next: 'Done',
      },
      // mutation-point: state-machine.done
      Done: { Type: 'Succeed' },
      Unknown: {
        Type: 'Fail',
        Error: 'UnknownStep',
        Cause: 'The input or a task result names an unknown approval step',
      },
    },
  };
}

const runFields = { 'run.$': '$$.Execution.Input.run', 'group.$': '$$.Execution.Input.group' };

/** A state that waits for its task token. A retry issues a new token with the same entry time, so the retry count is needed to order tokens. */
const callbackTask = (target: ApprovalTarget, step: string, timing: object): object => ({
  ...sendMessageTask(target, '.waitForTaskToken', {
    format: controlFormat.task,
    ...runFields,
    step,
    'token.$': '$$.Task.Token',
    'entered.$': "States.Format('{}#{}', $$.State.EnteredTime, $$.State.RetryCount)",
    'execution.$': '$$.Execution.Name',
  }),
  ...timing,
  Next: 'Route',
});

const sendMessageTask = (
  { controlQueueUrl, partition }: ApprovalTarget,
  pattern: '' | '.waitForTaskToken',
  message: object,
): object => ({
  Type: 'Task',
  Resource: `arn:${partition}:states:::sqs:sendMessage${pattern}`,
  Parameters: { QueueUrl: controlQueueUrl, 'MessageGroupId.$': runFields['group.$'], MessageBody: message },
  // Retries SQS failures only.
  Retry: [
    {
      ErrorEquals: ['SQS.AmazonSQSException', 'SQS.SdkClientException'],
      IntervalSeconds: 2,
      MaxAttempts: 4,
      BackoffRate: 2,
    },
  ],
});

const choice = (variable: string, branches: Readonly<Record<string, string>>): object => ({
  Type: 'Choice',
  Choices: Object.entries(branches).map(([value, state]) => ({ Variable: variable, StringEquals: value, Next: state })),
  Default: 'Unknown',
});
