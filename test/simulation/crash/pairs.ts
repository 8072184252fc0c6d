/**
 * Races two workers on one job (P1). The first stalls at a call, the message is redelivered to a second, and the first resumes when the second
 * reaches a given call.
 */
import { close, deliverDue, pastClaim, pastLease } from './cases/deliveries.ts';
import { type Call, isWriteToProvider } from './gate.ts';
import { type Job, jobs } from './jobs.ts';
import { collectResult, type SimulationResult } from './result.ts';
import { thingsAt } from './scenario.ts';
import { openSimulator, type Simulator } from './simulator.ts';

/** How long the first worker stalls. */
const pauses = { none: 0, claim: pastClaim, lease: pastLease } as const;
type Pause = keyof typeof pauses;

/** Samples every 13th call of the second worker, with a different offset for each call of the first. */
const stride = 13;

/** `pair/<job>/<first call>-<second call>/<pause>`. With `end`, the second worker and its follow-ups run to completion. */
const idOf = (job: Job, first: number, second: number | 'end', pause: Pause): string =>
  `pair/${job.name}/${first}-${second}/${pause}`;

export const isPair = (id: string): boolean => id.startsWith('pair/');

/** The calls that a job makes without faults. */
async function callsOf(job: Job): Promise<Call[]> {
  const worker = await job.begin(openSimulator());
  const calls: Call[] = [];
  for (let call = worker.at; call; call = worker.at) {
    calls.push(call);
    await worker.step();
  }
  return calls;
}

/** Provider writes count as already sent, so no long stall precedes them. While the claim is live, a second worker returns at once. */
export async function pairIds(job: Job): Promise<string[]> {
  const calls = await callsOf(job);
  return calls.flatMap((call, first) => [
    idOf(job, first, 'end', 'none'),
    ...(isWriteToProvider(call)
      ? []
      : (['claim', 'lease'] as const).flatMap((pause) =>
          secondsOf(calls, first).map((second) => idOf(job, first, second, pause)),
        )),
  ]);
}

const secondsOf = (calls: readonly Call[], first: number): (number | 'end')[] => [
  ...calls.flatMap((_call, second) => (second % stride === first % stride ? [second] : [])),
  'end',
];

export const everyPair = async (): Promise<string[]> => (await Promise.all(jobs.map(pairIds))).flat();

/** @throws Error listing the valid forms if the id is unknown. */
export async function playPair(id: string): Promise<SimulationResult> {
  const [, name, first, second, pause] = /^pair\/([\w-]+)\/(\d+)-(\d+|end)\/(none|claim|lease)$/.exec(id) ?? [];
  const job = jobs.find((one) => one.name === name);
  if (!job)
    throw new Error(
      `there is no ${id}: there are pair/<job>/<call>-<call>/claim, …/lease and pair/<job>/<call>-end/none, of ${jobs.map((one) => one.name).join(', ')}`,
    );
  const simulator = openSimulator();
  const met = { first: true, second: false };
  const result = await collectResult(
    simulator,
    async () => {
      Object.assign(
        met,
        await meet(simulator, job, {
          first: Number(first),
          second: second === 'end' ? undefined : Number(second),
          pause: pause as Pause,
        }),
      );
      return [...(met.first ? await end(simulator, job) : []), ...simulator.violations()];
    },
    () => met.second,
  );
  if (!met.first) throw new Error(`there is no ${id}: the worker of ${job.name} makes fewer calls than ${first}`);
  return result;
}

/** Whether each worker reached its pause point. */
interface Meeting {
  readonly first: boolean;
  readonly second: boolean;
}

async function meet(
  simulator: Simulator,
  job: Job,
  at: { readonly first: number; readonly second: number | undefined; readonly pause: Pause },
): Promise<Meeting> {
  const one = await job.begin(simulator);
  const mail = simulator.delivered.at(-1);
  for (let count = 0; count < at.first && one.at; count += 1) await one.step();
  const met = one.at !== undefined;
  simulator.harness.clock.advance(pauses[at.pause]);
  if (!mail) throw new Error(`nothing was delivered before ${job.name}`);
  simulator.redeliver(mail);
  const same = JSON.stringify(mail.message);
  const other = await simulator.take(({ message }) => JSON.stringify(message) === same);
  for (let count = 0; (at.second === undefined || count < at.second) && other.at; count += 1) await other.step();
  const both = at.second === undefined || other.at !== undefined;
  if (at.second === undefined) await deliverDue(simulator);
  // The second worker's request is already in flight, so complete it first.
  if (other.at && isWriteToProvider(other.at)) await other.step();
  await one.run();
  await deliverDue(simulator);
  await other.run();
  return { first: met, second: both };
}

/** Checks the final provider state, and that a destroy leaves nothing. */
async function end(simulator: Simulator, job: Job): Promise<string[]> {
  const { harness } = simulator;
  await simulator.runUntilIdle();
  await job.finish?.(simulator);
  await simulator.runUntilIdle();
  const there = thingsAt(harness).join();
  const broken = job.leaves.includes(there)
    ? []
    : [`I2: it leaves ${there || 'nothing'}, and not ${job.leaves.join(' or ') || 'nothing'}`];
  if (!harness.code.pulls.has(7)) return broken;
  await close(simulator);
  await simulator.runUntilIdle();
  simulator.ends.I8 += 1;
  return [
    ...broken,
    ...(thingsAt(harness).length === 0 ? [] : [`I8: after the destroy there is ${thingsAt(harness).join()}`]),
  ];
}
