import { expect, test } from 'vitest';
import { redeliverySeconds } from '../../functions/runtime/redelivery.ts';
import { awsRequestError } from '../../shared/platform/aws/aws-errors.ts';
import type { Ports } from '../../shared/runtime/ports.ts';
import { type Jobs, recordOf } from '../support/house/mail.ts';
import type { Fate } from '../support/ports/mortal.ts';
import { openWorkbench, type Workbench } from '../support/ports/workbench.ts';
import { awsError, drain, jobsOf, timing } from './deployed-bench.ts';

const canary = 'canary-in-a-refusal-4711';
const denial = awsRequestError('calling AWS', awsError('AccessDeniedException', `the role is not authorized ${canary}`));
const reason = '(AccessDeniedException, HTTP 400): the role is not authorized [REDACTED]';
const deny = (): Promise<never> => Promise.reject(denial);

type Denied = (world: Ports) => Partial<Ports>;
const sendingLines: Denied = ({ queues }) => ({ queues: { ...queues, lines: deny } });
const ledgerWrites: Denied = ({ table }) => ({
  table: { ...table, write: (key, ...rest) => (key.pk.startsWith('RUN#') ? table.write(key, ...rest) : deny()) },
});

async function denying(job: keyof Jobs, denied: Denied, environment = 'preview'): Promise<{ bench: Workbench; id: string; jobs: Jobs }> {
  const bench = openWorkbench('deployed', { timing });
  bench.pull(7, 'one', [
    { id: 'a', things: { x: '1' } },
    { id: 'b', things: { y: { from: 'a.id' } } },
  ]);
  const id = await bench.command({ commit: 'one', environment });
  const jobs = jobsOf(bench, (of, world) => {
    world.redactor.register(canary);
    return of === job ? denied(world) : {};
  });
  return { bench, id, jobs };
}

test.each<[string, keyof Jobs, Denied, string?]>([
  ['the worker’s ledger writes', 'lines', ledgerWrites],
  ['the controller’s ledger writes', 'control', ledgerWrites],
  ['queueing lines', 'control', sendingLines],
  ['queueing control steps and lines', 'control', () => ({ queues: { control: deny, lines: deny } })],
  ['storing objects', 'control', ({ objects }) => ({ objects: { ...objects, put: deny } })],
  ['reading secrets', 'control', () => ({ secrets: { resolve: deny } })],
  ['the state machine', 'control', () => ({ machine: { start: deny, succeed: deny } }), 'production'],
])('AccessDenied on %s fails the run within seconds, with the reason from AWS', async (_what, job, denied, environment) => {
  const { bench, id, jobs } = await denying(job, denied, environment);
  expect(await drain(bench, jobs)).toBeLessThan(30);
  expect(await bench.run(id)).toMatchObject({ outcome: 'failed', problem: { code: 'STORE_UNREACHABLE', message: expect.stringContaining(reason) } });
  expect(bench.logged.find(({ message }) => message === 'run ended')?.fields).toMatchObject({ status: 'failed' });
  expect(JSON.stringify([bench.logged, bench.memory.items()])).not.toContain(canary);
});

test('a worker without any access to the table logs the reason, and the dead-letter function fails the run within seconds', async () => {
  const { bench, id, jobs } = await denying('lines', () => ({ table: { get: deny, query: deny, list: deny, write: deny } }));
  expect(await drain(bench, jobs)).toBeLessThan(30);
  expect(await bench.run(id)).toMatchObject({ outcome: 'failed' });
  expect(JSON.stringify(bench.logged)).toContain(reason);
});

test.each<Fate>(['after', 'lost'])('a refused run still ends after a crash or lost response at any write: %s', async (fate) => {
  let nth = 0;
  for (; ; nth += 1) {
    const { bench, id, jobs } = await denying('control', sendingLines);
    bench.fates.plan(nth, fate, (name) => name === 'table.write' || name === 'queues.control');
    await drain(bench, jobs);
    expect(await bench.run(id), bench.fates.met()).toMatchObject({ phase: 'done', outcome: 'failed' });
    if (bench.fates.met() === undefined) break;
  }
  expect(nth).toBeGreaterThan(20);
});

test('a dead letter that AWS keeps refusing backs off, with jitter', () => {
  const mail = { queue: 'control', message: { format: 1, run: 'r', group: '1' }, at: 0 } as const;
  const delays = ['a', 'b', 'c'].map((id) => redeliverySeconds(denial, recordOf(mail, 11, id), 600) ?? 0);
  expect(new Set(delays).size).toBe(3);
  expect(delays.filter((seconds) => seconds < 300 || seconds > 600)).toEqual([]);
});
