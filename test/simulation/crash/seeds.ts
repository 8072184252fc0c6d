/** Runs concurrent functions under a seeded scheduler that picks the next call and its fault. Each seed is deterministic. */
import { randomOf } from '../interleaving/random.ts';
import { approvalActions, finishApprovalSeed, push } from './approval-seeds.ts';
import { type Fault, isWriteToProvider, type Stall } from './gate.ts';
import { pullHook } from './hooks.ts';
import { collectResult, type SimulationResult } from './result.ts';
import { close, release, runFinalChecks } from './scenario.ts';
import type { SeedState } from './seed-state.ts';
import { openSimulator } from './simulator.ts';

export interface Seeded extends SimulationResult {
  readonly seed: number;
  /** A readable log of actions and faults. */
  readonly moves: readonly string[];
}

export const seedId = (seed: number): string => `seed/${seed}`;
export const seedOf = (id: string): number | undefined =>
  /^seed\/\d+$/.test(id) ? Number(id.slice('seed/'.length)) : undefined;

const maxSkewMs = 30_000;
const mostWorkers = 4;
const deadly: readonly Exclude<Fault, Stall>[] = ['before', 'after', 'lost', 'unsent', 'twice'];

/** Two to five lines, some using earlier outputs. Pull requests 7 and 8 may compete for a resource. */
function planOf({ random, commits }: SeedState, pull: number): object[] {
  const count = 2 + random.below(4);
  return Array.from({ length: count }, (_, at) => {
    const id = `l${at}`;
    const name = at === 0 && random.chance(0.3) ? 'shared' : `n${pull}-${at}`;
    const value = at > 0 && random.chance(0.4) ? { from: `l${random.below(at)}.value` } : `v${commits % 3}`;
    const more = random.chance(0.2) ? { [`m${pull}-${at}`]: 'more' } : {};
    return {
      id,
      things: { [name]: value, ...more },
      ...(at > 0 && random.chance(0.3) ? { depends_on: [`l${at - 1}`] } : {}),
    };
  });
}

async function commit(scene: SeedState, pull: number): Promise<void> {
  const { simulator, heads } = scene;
  const known = heads.get(pull);
  const name = `c${++scene.commits}`;
  simulator.harness.pull(pull, name, planOf(scene, pull));
  heads.set(pull, name);
  scene.workers.push(await simulator.send(pullHook(known === undefined ? 'opened' : 'synchronize', pull, name)));
}

const isOpen = ({ simulator }: SeedState, pull: number): boolean =>
  simulator.harness.code.pulls.get(pull)?.open === true;

type People = readonly ((scene: SeedState) => Promise<string>)[];

/** User actions on pull requests. */
const ofPulls: People = [
  async (scene) => {
    await commit(scene, 7);
    return 'a commit on 7';
  },
  async (scene) => {
    await commit(scene, scene.random.chance(0.4) ? 8 : 7);
    return 'a commit';
  },
  async (scene) => {
    const pull = scene.random.chance(0.5) ? 7 : 8;
    const head = scene.heads.get(pull);
    if (head === undefined) return 'nothing';
    const { pulls } = scene.simulator.harness.code;
    const found = pulls.get(pull);
    if (!found) return 'nothing';
    pulls.set(pull, { ...found, open: !found.open });
    scene.workers.push(await scene.simulator.send(pullHook(found.open ? 'closed' : 'reopened', pull, head)));
    return `${pull} ${found.open ? 'closed' : 'reopened'}`;
  },
];

/** Events common to all environments. */
const anywhere: People = [
  async ({ simulator, random }) => {
    const things = simulator.harness.provider.things();
    const thing = things.length === 0 ? undefined : random.one(things);
    if (!thing) return 'nothing is there to be removed';
    simulator.harness.provider.remove(thing.name, thing.place);
    simulator.removed.add(thing.place === 'here' ? thing.name : `${thing.place}/${thing.name}`);
    return `${thing.name} is removed at the console`;
  },
  async ({ simulator, random }) => {
    const mail = simulator.delivered.length === 0 ? undefined : random.one(simulator.delivered);
    if (mail) {
      const { dead: _dead, received: _received, ...copy } = mail;
      simulator.redeliver(copy, random.below(3) * 40);
    }
    return 'a message comes again';
  },
  async (scene) => {
    const which = scene.random.chance(0.2) ? 'night' : 'tick';
    scene.workers.push(await scene.simulator.schedule(which));
    return `the schedule, its ${which}`;
  },
];

/** Releases one call of a running worker, possibly with a fault. */
async function step({ random, workers, ...scene }: SeedState & { faults: number }): Promise<number> {
  const worker = random.one(workers);
  const fault = scene.faults > 0 && random.chance(0.02) ? random.one(deadly) : undefined;
  await worker.step(fault);
  if (fault) scene.moves.push(`${fault} at a call of ${worker.what.slice(0, 40)}`);
  return fault ? 1 : 0;
}

/** Advances the clock by seconds or past any lease. Writes that passed their deadline check are completed first. */
async function wait(scene: SeedState): Promise<void> {
  const { simulator, random, workers } = scene;
  const long = random.chance(0.15);
  if (long) for (const worker of workers) while (worker.at && isWriteToProvider(worker.at)) await worker.step();
  const ms = long ? random.one([200_000, 700_000, 1_100_000]) : random.below(5_000);
  simulator.harness.clock.advance(ms);
  if (long) scene.moves.push(`${ms / 1000} s pass, with ${workers.filter(({ at }) => at).length} at work`);
}

async function interleave(scene: SeedState, people: People, most: number): Promise<void> {
  const { simulator, random, workers } = scene;
  const { queues, clock } = simulator.harness;
  let left = 3 + random.below(most);
  for (let turns = 0; turns < 1_500; turns += 1) {
    workers.splice(0, workers.length, ...workers.filter(({ at }) => at !== undefined));
    const due = queues.waiting().some(({ at }) => at <= clock.now());
    if (left > 0 && (random.chance(0.02) || (workers.length === 0 && !due))) {
      left -= 1;
      scene.moves.push(await random.one(people)(scene));
    } else if (due && workers.length < mostWorkers && random.chance(0.3))
      workers.push(await simulator.takeAny(random.below));
    else if (workers.length > 0)
      scene.faults -= random.chance(0.01) ? await wait(scene).then(() => 0) : await step(scene);
    else if (queues.nextAt() !== undefined) clock.set(Math.max(clock.now(), queues.nextAt() as number));
    else if (left === 0) break;
  }
  // No more faults from here on.
  for (const worker of workers) await worker.run();
}

/** Runs a seed and the final checks. Every third seed uses a protected environment. */
export async function playSeed(seed: number): Promise<Seeded> {
  const random = randomOf(seed);
  const simulator = openSimulator();
  const scene: SeedState = {
    simulator,
    random,
    moves: [],
    workers: [],
    faults: 1 + random.below(3),
    commits: 0,
    heads: new Map(),
  };
  if (seed % 2 === 1) simulator.skew = () => random.below(2 * maxSkewMs) - maxSkewMs;
  const asked = seed % 3 === 2;
  const result = await collectResult(simulator, async () => {
    await (asked ? push(scene) : commit(scene, 7));
    await interleave(scene, [...(asked ? approvalActions : ofPulls), ...anywhere], asked ? 24 : 5);
    simulator.skew = () => 0;
    await simulator.runUntilIdle();
    return asked ? finishApprovalSeed(scene) : endPulls(scene);
  });
  return { ...result, seed, moves: scene.moves };
}

/** Closes pull request 8, releases 7 and runs the final checks. */
async function endPulls(scene: SeedState): Promise<readonly string[]> {
  const { simulator } = scene;
  if (isOpen(scene, 8)) {
    await close(simulator, { pull: 8, commit: scene.heads.get(8) as string });
    await simulator.runUntilIdle();
  }
  if (!isOpen(scene, 7)) {
    const pull = simulator.harness.code.pulls.get(7);
    if (pull) simulator.harness.code.pulls.set(7, { ...pull, open: true });
    await simulator.hook(pullHook('reopened', 7, scene.heads.get(7) as string));
    await simulator.runUntilIdle();
  }
  const where = { pull: 7, commit: scene.heads.get(7) as string };
  // Resources may have been deleted by hand after the last run.
  await release(simulator, where);
  const broken = simulator.violations();
  return broken.length > 0 ? broken : runFinalChecks(simulator, where);
}
