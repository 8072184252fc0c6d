import type { ControlMessage } from '../../../../../events/control/control-message.ts';
import { approvalStates } from '../../../../../infra/constructs/approval-states.ts';
import type { LocalLog } from '../../../../../infra/local/process/log.ts';
import type { Definition } from '../../../../../infra/local/states/definition.ts';
import { createMachines } from '../../../../../infra/local/states/machines.ts';
import type { Queues } from '../../../../../shared/ports/queue.ts';
import type { StateMachine } from '../../../../../shared/ports/state-machine.ts';

export interface LocalStateMachine extends StateMachine {
  isRunning(name: string): boolean;
  close(): Promise<void>;
}

const id = 'approvals';

/** Interprets the deployed approval flow in this process. Executions are not stored: the next step of an awaiting run starts a new one. */
export function localStateMachine(
  queues: Pick<Queues, 'control'>,
  log: LocalLog,
  now: () => number = Date.now,
): LocalStateMachine {
  let time = 0;
  // Task tokens are ordered by the time their state was entered, so two states must never share a millisecond.
  const machines = createMachines(log, () => {
    time = Math.max(time + 1, now());
    return time;
  });
  const definition = approvalStates({ controlQueueUrl: 'control', partition: 'aws' }) as Definition;
  machines.add(id, {
    id,
    name: id,
    definition,
    send: ({ body }) => queues.control(JSON.parse(body) as ControlMessage),
  });
  return {
    start: async (name, input) => (machines.start(id, name, input) === 'exists' ? 'exists' : 'started'),
    succeed: async (token, output) => (machines.tokens.complete(token, { output }) ? 'done' : 'gone'),
    isRunning: (name) => machines.describe(`${id}:${name}`)?.status === 'RUNNING',
    close: machines.stop,
  };
}
