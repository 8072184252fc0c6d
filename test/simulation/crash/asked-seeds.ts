/** Random user actions in a protected environment: push, decide, withdraw and cancel (P7). */

import { cancelRun } from '../../../shared/lifecycle/control/cancel.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { recordDecision, withdrawDecision } from '../../../shared/store/approvals/decision.ts';
import { houseTiming } from '../../support/house/house.ts';
import { runsOf } from '../property/stage.ts';
import { pushHook } from './hooks.ts';
import type { Scene } from './seeds.ts';
import { commitTo } from './stories/approval.ts';
import { approveAll, lastly, release } from './story.ts';

const approvers = ['robin', 'alex', 'kim'] as const;

/** Ports that bypass the gate, for writes made by the test itself. */
const outside = ({ simulator: { bench }, moves }: Scene) => {
  const quiet = (): undefined => undefined;
  const log = { info: quiet, warn: quiet, error: quiet };
  let count = 0;
  return {
    table: bench.memory.table,
    queues: bench.queues.queues,
    clock: bench.clock,
    timing: houseTiming,
    log,
    ids: { fresh: () => `by hand ${moves.length}-${++count}` },
  };
};

/** Two to four lines. Some use earlier outputs, and some do not change between commits. */
function planOf({ random, commits }: Scene): object[] {
  return Array.from({ length: 2 + random.below(3) }, (_, at) => {
    const value = at > 0 && random.chance(0.3) ? { from: `l${random.below(at)}.value` } : `v${random.chance(0.6) ? commits % 3 : 0}`;
    return { id: `l${at}`, things: { [`n${at}`]: value }, ...(at > 0 && random.chance(0.3) ? { depends_on: [`l${at - 1}`] } : {}) };
  });
}

const headOf = ({ commits }: Scene): string => `c${commits}`;

export async function push(scene: Scene): Promise<string> {
  scene.commits += 1;
  scene.simulator.bench.clock.advance(1);
  await commitTo(scene.simulator, headOf(scene), planOf(scene));
  scene.workers.push(await scene.simulator.send(pushHook(headOf(scene))));
  return `a push of ${headOf(scene)}`;
}

type Asking = Run & { readonly question: NonNullable<Run['question']> };

function oneAsking({ simulator, random }: Scene): Asking | undefined {
  const asking = runsOf(simulator.bench).filter((run): run is Asking => run.phase === 'awaiting' && run.question !== undefined);
  return asking.length === 0 ? undefined : random.one(asking);
}

async function answer(scene: Scene): Promise<string> {
  const { simulator, random } = scene;
  const run = oneAsking(scene);
  if (!run) return 'no approval is pending';
  const { q, digest } = run.question;
  const name = random.one(approvers);
  const verdict = random.chance(0.85) ? 'approve' : 'reject';
  const at = simulator.bench.clock.now();
  const made = { verdict, person: { name, through: 'github' }, at: new Date(at).toISOString() } as const;
  const stands = await recordDecision(outside(scene), { q, digest, run: run.id }, made);
  if (stands === made) simulator.answers.push({ run: run.id, q, digest, verdict, inTime: true, at, by: name });
  await simulator.bench.queues.queues.control({ format: 1, run: run.id, group: run.repository.id });
  return `${name} decides ${verdict} on request ${q} of run ${run.id.slice(0, 6)}`;
}

/** Withdraws approvals only, because the I7 check does not model withdrawn rejections. */
async function takeBack(scene: Scene): Promise<string> {
  const { simulator, random } = scene;
  const run = oneAsking(scene);
  const name = random.one(approvers);
  if (!run) return 'no approval is pending';
  const { q, digest } = run.question;
  const now = new Date(simulator.bench.clock.now()).toISOString();
  const given = { approve: '9999', reject: '0000' };
  const came = await withdrawDecision(outside(scene), { q, digest, run: run.id }, { name, through: 'github' }, now, given);
  const { answers } = simulator;
  // A withdrawn approval authorizes nothing.
  if (came === 'withdrawn')
    answers.splice(0, answers.length, ...answers.filter((one) => one.by !== name || one.q !== q || one.run !== run.id || one.verdict !== 'approve'));
  return `${name} withdraws the decision on request ${q} of run ${run.id.slice(0, 6)}: ${came}`;
}

async function cancel(scene: Scene): Promise<string> {
  const { simulator, random } = scene;
  const going = runsOf(simulator.bench).filter(({ phase }) => phase !== 'done');
  if (going.length === 0 || random.chance(0.7)) return 'nobody cancels';
  const run = random.one(going);
  await cancelRun(outside(scene), run, { name: 'olga' });
  return `run ${run.id.slice(0, 6)} is cancelled`;
}

/** Makes the pending plan stale. */
async function pullAway(scene: Scene): Promise<string> {
  const { provider } = scene.simulator.bench;
  const things = provider.things();
  if (!oneAsking(scene) || things.length === 0) return 'no approval is pending';
  const { name } = scene.random.one(things);
  provider.remove(name);
  scene.simulator.removed.add(name);
  return `${name} is deleted at the provider while approval is pending`;
}

export const askedPeople: readonly ((scene: Scene) => Promise<string>)[] = [push, answer, answer, answer, takeBack, cancel, pullAway, pullAway];

/** Approves pending requests, releases the newest commit and runs the final checks. */
export async function endAsked(scene: Scene): Promise<readonly string[]> {
  const { simulator } = scene;
  await approveAll(simulator);
  const where = { commit: headOf(scene) };
  await release(simulator, where);
  const broken = simulator.judge();
  return broken.length > 0 ? broken : lastly(simulator, where);
}
