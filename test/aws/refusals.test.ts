import { expect, test } from 'vitest';
import { redeliverySeconds } from '../../functions/runtime/queue-job.ts';
import { awsRequestError } from '../../shared/platform/aws/aws-errors.ts';
import type { Ports } from '../../shared/runtime/ports.ts';
import type { PortFault } from '../support/faults/injector.ts';
import { createHarness, type Harness } from '../support/harness/harness.ts';
import { type Jobs, recordOf } from '../support/harness/poller.ts';
import { awsError, drain, jobsOf, timing } from './deployed-harness.ts';

const canary = 'canary-in-a-refusal-4711';
const denial = awsRequestError(
  'calling AWS',
  awsError('AccessDeniedException', `the role is not authorized ${canary}`),
);
const reason = '(AccessDeniedException, HTTP 400): the role is not authorized [REDACTED]';
const deny = (): Promise<never> => Promise.reject(denial);

type Denied = (world: Ports) => Partial<Ports>;
const sendingLines: Denied = ({ queues }) => ({ queues: { ...queues, lines: deny } });
const ledgerWrites: Denied = ({ table }) => ({
  table: { ...table, write: (key, ...rest) => (key.pk.startsWith('RUN#') ? table.write(key, ...rest) : deny()) },
});

async function denying(
  job: keyof Jobs,
  denied: Denied,
  environment = 'preview',
): Promise<{ harness: Harness; id: string; jobs: Jobs }> {
  const harness = createHarness('installation', { timing });
  harness.pull(7, 'one', [
    { id: 'a', things: { x: '1' } },
    { id: 'b', things: { y: { from: 'a.id' } } },
  ]);
  const id = await harness.command({ commit: 'one', environment });
  const jobs = jobsOf(harness, (of, world) => {
    world.redactor.register(canary);
    return of === job ? denied(world) : {};
  });
  return { harness, id, jobs };
}

test.each<[string, keyof Jobs, Denied, string?]>([
  ['the worker’s ledger writes', 'lines', ledgerWrites],
  ['the controller’s ledger writes', 'control', ledgerWrites],
  ['queueing lines', 'control', sendingLines],
  ['queueing control steps and lines', 'control', () => ({ queues: { control: deny, lines: deny } })],
  ['storing objects', 'control', ({ objects }) => ({ objects: { ...objects, put: deny } })],
  ['reading secrets', 'control', () => ({ secrets: { resolve: deny } })],
  ['the state machine', 'control', () => ({ machine: { start: deny, succeed: deny } }), 'production'],
])(
  'AccessDenied on %s fails the run within seconds, with the reason from AWS',
  async (_what, job, denied, environment) => {
    const { harness, id, jobs } = await denying(job, denied, environment);
    expect(await drain(harness, jobs)).toBeLessThan(30);
    expect(await harness.run(id)).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'STORE_UNREACHABLE', message: expect.stringContaining(reason) } },
    });
    expect(harness.logged.find(({ message }) => message === 'run ended')?.fields).toMatchObject({ status: 'failed' });
    expect(JSON.stringify([harness.logged, harness.memory.items()])).not.toContain(canary);
  },
);

test('a worker without any access to the table logs the reason, and the dead-letter function fails the run within seconds', async () => {
  const { harness, id, jobs } = await denying('lines', () => ({
    table: { get: deny, query: deny, list: deny, write: deny },
  }));
  expect(await drain(harness, jobs)).toBeLessThan(30);
  expect(await harness.run(id)).toMatchObject({ outcome: 'failed' });
  expect(JSON.stringify(harness.logged)).toContain(reason);
});

test.each<PortFault>(['after', 'lost'])(
  'a refused run still ends after a crash or lost response at any write: %s',
  async (fate) => {
    let nth = 0;
    for (; ; nth += 1) {
      const { harness, id, jobs } = await denying('control', sendingLines);
      harness.fates.plan(nth, fate, (name) => name === 'table.write' || name === 'queues.control');
      await drain(harness, jobs);
      expect(await harness.run(id), harness.fates.met()).toMatchObject({ phase: 'done', outcome: 'failed' });
      if (harness.fates.met() === undefined) break;
    }
    expect(nth).toBeGreaterThan(20);
  },
);

test('a dead letter that AWS keeps refusing backs off, with jitter', () => {
  const mail = { queue: 'control', message: { format: 1, run: 'r', group: '1' }, at: 0 } as const;
  const delays = ['a', 'b', 'c'].map((id) => redeliverySeconds(denial, recordOf(mail, 11, id), 600) ?? 0);
  expect(new Set(delays).size).toBe(3);
  expect(delays.filter((seconds) => seconds < 300 || seconds > 600)).toEqual([]);
});
