import { controlMessage } from '../../../../events/control/control-message.ts';
import { approvalStates } from '../../../../infra/constructs/approval-states.ts';
import { readDefinition } from '../../../../infra/local/states/definition.ts';
import { createMachines } from '../../../../infra/local/states/machines.ts';
import type { StateMachine } from '../../../../shared/ports/state-machine.ts';
import type { SendState } from '../../../support/ports/memory-state-machine.ts';
import { atMost, type Row } from '../row.ts';
import { type DomainBench, linesOf, openDomain, type RunCounts } from './runs.ts';

const perQuestion = 10;
const arn = 'arn:aws:states:us-east-1:000000000000:stateMachine:Approvals';

/** Counts transitions of the real state machine definition. */
export async function transitions(): Promise<Row[]> {
  return [await ungated(), await asked(3), await asked(100), await measureTwoApprovals(100)];
}

async function ungated(): Promise<Row> {
  const { bench, entered } = openApprovalBench();
  const { run } = await bench.run(linesOf('u', 3), { intent: 'apply', name: 'u' });
  return atMost('transitions: run without approval', 0, { value: entered().length, sound: run.outcome === 'complete' });
}

async function asked(lines: number): Promise<Row> {
  const { bench, entered } = openApprovalBench();
  const run = await parked(bench, lines, 'once');
  const done = await bench.approve(run.run);
  return atMost(`transitions per approval request: ${lines} lines`, perQuestion, {
    value: entered().length,
    sound: done.run.outcome === 'complete',
    details: [entered().join(' → ')],
  });
}

/** Makes the plan stale after approval, so one execution handles two approval requests. */
async function measureTwoApprovals(lines: number): Promise<Row> {
  const { bench, entered } = openApprovalBench();
  await bench.approve((await parked(bench, lines, 'twice')).run);
  const before = entered().length;
  const second = await parked(bench, lines, 'twice', '2');
  const { table } = bench.workbench.memory;
  const line = bench.workbench.memory
    .items()
    .find((item) => item.sk === 'LEDGER#l0' && item['lastRun'] !== second.run.id);
  if (line)
    await table.write(
      { pk: line.pk, sk: line.sk },
      { set: { version: 'moved', lastRun: 'another' } },
      { is: 'always' },
    );
  const again = await bench.approve(second.run);
  const done = await bench.approve(again.run);
  return atMost(`transitions per approval request: ${lines} lines, replanned once`, perQuestion, {
    value: (entered().length - before) / 2,
    digits: 1,
    sound: line !== undefined && again.run.phase === 'awaiting' && done.run.outcome === 'complete',
    details: [entered().slice(before).join(' → ')],
  });
}

const parked = (bench: DomainBench, lines: number, name: string, text = '1'): Promise<RunCounts> =>
  bench.run(linesOf(name, lines, { text }), { intent: 'apply', name, environment: 'production' });

/** A harness that requests approval as an installation does. */
export interface ApprovalBench {
  readonly bench: DomainBench;
  /** Names of the states that all executions have entered. */
  readonly entered: () => string[];
}

/** Runs the application with the emulator's state machine. */
export function openApprovalBench(): ApprovalBench {
  const machines = createMachines(() => undefined);
  const started: string[] = [];
  const port = (send: SendState): StateMachine => {
    const definition = readDefinition(
      'Approvals',
      JSON.stringify(approvalStates({ controlQueueUrl: 'control', partition: 'aws' })),
    );
    machines.add(arn, {
      id: 'Approvals',
      name: 'approvals',
      definition,
      send: async ({ body }) => send(messageOf(body)),
    });
    return {
      async start(name, input) {
        const answer = machines.start(arn, name, input);
        if (typeof answer === 'object') started.push(answer.arn);
        return answer === 'exists' ? 'exists' : 'started';
      },
      succeed: async (token, output) => (machines.tokens.complete(token, { output }) ? 'done' : 'gone'),
    };
  };
  const entered = () => started.flatMap((execution) => machines.describe(execution)?.entered ?? []);
  return { bench: openDomain({ machine: { port, moves: () => machines.active() > 0 } }), entered };
}

const messageOf = (body: string): Parameters<SendState>[0] => {
  const message = controlMessage.parse(JSON.parse(body));
  if (message.format !== 2) throw new Error(`the machine sent ${body}`);
  return message as Parameters<SendState>[0];
};
