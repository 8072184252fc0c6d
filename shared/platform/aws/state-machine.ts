import { SendTaskSuccessCommand, type SFNClient, StartExecutionCommand } from '@aws-sdk/client-sfn';
import type { StateMachine } from '../../ports/state-machine.ts';
import { awsRequestError, exceptionName } from './aws-errors.ts';

/** Errors that mean the task is no longer waiting. Which one occurs depends on the task's state and the endpoint. */
const goneTokens = new Set(['InvalidToken', 'TaskTimedOut', 'TaskDoesNotExist']);

/** Implements StateMachine on Step Functions. The SDK retries after a lost response, so `exists` or `gone` may result from this call's own first attempt. */
export function stepFunctions(client: SFNClient, stateMachineArn: string): StateMachine {
  return {
    async start(name, input) {
      try {
        await client.send(new StartExecutionCommand({ stateMachineArn, name, input: JSON.stringify(input) }));
        return 'started';
      } catch (error) {
        if (exceptionName(error) === 'ExecutionAlreadyExists') return 'exists';
        throw awsRequestError(`starting the execution ${name}`, error);
      }
    },
    async succeed(taskToken, output) {
      try {
        await client.send(new SendTaskSuccessCommand({ taskToken, output: JSON.stringify(output) }));
        return 'done';
      } catch (error) {
        if (goneTokens.has(exceptionName(error))) return 'gone';
        throw awsRequestError('completing a task token', error);
      }
    },
  };
}
