import type { Unkept } from './guarantees.ts';
import type { QueuePromise } from './queues-contract.ts';
import type { MachinePromise } from './state-machine-contract.ts';

export const emulatedMachineUnkept: Unkept<MachinePromise> = {
  'task messages are grouped by repository': 'sends no group',
};

const miniStackMachine: Unkept<MachinePromise> = {
  'only an undecided approval request times out, which notifies the controller and invalidates its token':
    'ignores TimeoutSecondsPath and waits forever',
  'an approval request without a timeout ends the execution': 'sends the request',
  'only one of two concurrent token completions succeeds': 'both may succeed; the state advances once',
};

/** Known Step Functions differences, by emulator name. */
export const machineUnkeptBy = (endpoint: string): Unkept<MachinePromise> =>
  endpoint.startsWith('MiniStack') ? miniStackMachine : {};

export const memoryQueuesUnkept: Unkept<QueuePromise> = {
  'invalid batch entries are rejected and the rest queued': 'accepts every entry',
};

export const fauxqsUnkept: Unkept<QueuePromise> = {
  'messages are grouped by repository': 'discards the group',
};
