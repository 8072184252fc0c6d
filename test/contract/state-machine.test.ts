import { describe, expect, test, vi } from 'vitest';
import type { ControlMessage } from '../../events/control/control-message.ts';
import { localStateMachine } from '../../functions/cli/backends/local/workers/state-machine.ts';
import { startEmulator } from '../../infra/local/emulator.ts';
import { createFaultInjector } from '../support/faults/injector.ts';
import { unanswered } from '../support/faults/store-faults.ts';
import { manualClock } from '../support/ports/manual-clock.ts';
import { memoryStateMachine, type SendState } from '../support/ports/memory-state-machine.ts';
import { emulatedMachineUnkept } from './known-differences.ts';
import { flows, machineBehind } from './machine-at.ts';
import { stateMachineContract } from './state-machine-contract.ts';

type Sent = Parameters<SendState>[0];

function inMemory() {
  const clock = manualClock();
  const sent: Sent[] = [];
  return { clock, sent, states: memoryStateMachine((message) => void sent.push(message), clock.now) };
}

stateMachineContract('memory', async () => {
  const { clock, sent, states } = inMemory();
  const fate = createFaultInjector();
  let group: string | undefined;
  const machine = fate.life().wrap('machine', states.machine, unanswered);
  const asSent = (message: Sent) => ({ format: 2, ...message });
  return {
    machine,
    impatient: machine,
    workSeconds: 86_400,
    async sent() {
      const [message] = sent.splice(0, 1);
      if (!message) throw new Error('no state has sent anything');
      group = message.group;
      return asSent(message);
    },
    group: () => group,
    left: async () => sent.splice(0).map(asSent),
    async ended(name) {
      if (states.open.has(name)) throw new Error(`${name} still waits in ${states.open.get(name)}`);
    },
    loseNext: (method) => fate.plan(0, 'lost', (call) => call === `machine.${method}`),
    pass(seconds) {
      clock.advance(seconds * 1000);
      states.expire();
    },
    stop: async () => {},
  };
});

stateMachineContract(
  'the local emulator',
  async () => {
    const machine = (definition: string) => {
      const parts = definition
        .split('CONTROL')
        .flatMap((part, index) => (index === 0 ? [part] : [{ Ref: 'Control' }, part]));
      return {
        Type: 'AWS::StepFunctions::StateMachine',
        Properties: { DefinitionString: { 'Fn::Join': ['', parts] } },
      };
    };
    const { patient, impatient } = flows('CONTROL');
    const Resources = {
      Control: { Type: 'AWS::SQS::Queue' },
      Approvals: machine(patient),
      Impatient: machine(impatient),
    };
    const emulator = await startEmulator({ template: { Resources }, handlers: {} });
    const place = {
      queueUrl: emulator.physical('Control'),
      patient: emulator.physical('Approvals'),
      impatient: emulator.physical('Impatient'),
    };
    const behind = await machineBehind(emulator.environment, place);
    return { ...behind, stop: () => behind.stop().then(emulator.stop) };
  },
  emulatedMachineUnkept,
);

stateMachineContract('the CLI', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const sent: ControlMessage[] = [];
  const machine = localStateMachine({ control: async (message) => void sent.push(message) }, vi.fn());
  const until = (condition: () => boolean) => vi.waitUntil(condition, { interval: 1, timeout: 30_000 });
  let last: ControlMessage | undefined;
  return {
    machine,
    impatient: machine,
    workSeconds: 86_400,
    async sent() {
      await until(() => sent.length > 0);
      last = sent.shift();
      return last;
    },
    group: () => last?.group,
    left: async () => sent.splice(0),
    ended: async (name) => void (await until(() => !machine.isRunning(name))),
    // A call within one process cannot lose its response, so these tests only check the repeat.
    loseNext: () => undefined,
    pass: (seconds) => void vi.advanceTimersByTime(seconds * 1000),
    stop: () => machine.close().finally(vi.useRealTimers),
  };
});

describe('the state machine in memory', () => {
  const input = { enter: 'ask', run: 'run-1', group: '4711', expiresSeconds: 60 };

  test('reports an expired approval request and invalidates its token', async () => {
    const { clock, sent, states } = inMemory();
    await states.machine.start('run-1-1', input);
    clock.advance(59_999);
    states.expire();
    expect(states.open.get('run-1-1')).toBe('ask');
    clock.advance(1);
    expect(await states.machine.succeed(sent[0]?.token ?? '', { next: 'guard' })).toBe('gone');
    states.expire();
    expect(sent.map(({ step }) => step)).toEqual(['ask', 'expired']);
    expect(states.open.size).toBe(0);
  });

  test('forgets tokens and names on restart', async () => {
    const { sent, states } = inMemory();
    await states.machine.start('run-1-1', input);
    states.restart();
    expect(await states.machine.succeed(sent[0]?.token ?? '', { next: 'guard' })).toBe('gone');
    expect(await states.machine.start('run-1-1', input)).toBe('started');
  });
});
