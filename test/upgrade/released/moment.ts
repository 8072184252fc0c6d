/** An installation at one moment of a scenario, with everything around it, and what the release did from there on. */
import { z } from 'zod';
import { createFixture, type Outcome, type ScenarioFixture } from '../../scenarios/fixture.ts';
import { isFollowUpScan } from '../../scenarios/observed.ts';
import { playStep } from '../../scenarios/play.ts';
import { scenarioSchema } from '../../scenarios/scenario.ts';
import type { ClockedCloud } from '../../support/harness/cloud.ts';
import { conftestOn } from '../../support/harness/conftest.ts';
import type { Harness } from '../../support/harness/harness.ts';
import type { Queued } from '../../support/ports/memory-queues.ts';
import { fixture as stores, withSets } from '../fixture.ts';

const open = z.looseObject({});
const pairs = <T extends z.ZodType>(value: T) => z.array(z.tuple([z.string(), value]));

/** No wording. `runs`, `writes` and `commands` describe the state after the step. */
const result = z.strictObject({
  exit: z.int().optional(),
  code: z.string().optional(),
  /** Environment, scope, status and the lines' statuses. */
  runs: z.array(z.string()),
  /** Requests that changed a provider, and commands that ran, since the moment. */
  writes: z.array(z.string()),
  commands: z.array(z.string()),
  /** What the providers, stacks and releases have. */
  live: z.array(z.string()),
});
export type StepResult = z.infer<typeof result>;

export const moment = z.strictObject({
  title: z.string(),
  /** Epoch ms. */
  now: z.int(),
  /** Runs are in the order of their creation. */
  items: stores.shape.items,
  /** Every version, in the order of writing. */
  objects: z.array(z.strictObject({ key: z.string(), body: z.string(), at: z.int() })),
  messages: stores.shape.messages,
  /** The calls that the state machine has had. */
  machine: z.array(z.strictObject({ call: z.enum(['start', 'succeed']), name: z.string(), data: open, at: z.int() })),
  /** How many ids were taken. */
  ids: z.int(),
  /** The parts of the simulator that differ from its seed. */
  cloud: open,
  /** Those that differ from the ones that every scenario has. */
  secrets: z.record(z.string(), z.string()),
  stacks: pairs(z.looseObject({ recorded: pairs(z.string()), live: pairs(z.string()) })),
  clusters: pairs(pairs(open)),
  /** What the scenario's steps remember. */
  scenario: z.looseObject({ pulls: pairs(open) }),
  next: z.array(z.strictObject({ step: open, result })),
});
export type Moment = z.infer<typeof moment>;

export function openScenario(cloud: ClockedCloud, scenario: ScenarioFixture['scenario']): ScenarioFixture {
  const fixture = createFixture(cloud, scenario);
  conftestOn({ ...fixture.house, runner: fixture.house.stacks.runner } as unknown as Harness);
  return fixture;
}

/** Loads the moment into today's code. */
export async function resume(cloud: ClockedCloud, from: Moment): Promise<ScenarioFixture> {
  const steps = from.next.map(({ step }) => step);
  const fixture = openScenario(cloud, scenarioSchema.parse({ name: from.title, secrets: from.secrets, steps }));
  const { house } = fixture;
  Object.assign(fixture, from.scenario, { pulls: new Map(from.scenario.pulls) });
  house.sim.control.reset({ ...house.sim.state(), ...from.cloud });
  for (const [key, { recorded, live, ...rest }] of from.stacks)
    Object.assign(house.stacks.state(key), rest, { recorded: new Map(recorded), live: new Map(live) });
  for (const [host, releases] of from.clusters) Object.assign(house.clusters.at(host), { releases: new Map(releases) });
  await loadStores(fixture, from);

  // New ids and webhook deliveries must not repeat the recorded ones.
  const { ids } = house.world();
  for (let count = 0; count < from.ids; count += 1) ids.fresh();
  const { webhook } = house;
  house.webhook = (hook, delivery = `later-${ids.fresh()}`) => webhook(hook, delivery);
  return fixture;
}

async function loadStores({ house }: ScenarioFixture, from: Moment): Promise<void> {
  for (const item of from.items) {
    const { pk, sk, ...put } = withSets(item) as typeof item;
    await house.memory.table.write({ pk, sk }, { put }, { is: 'always' });
  }
  // Version ids and task tokens are sequential, so the same order gives the same ones.
  for (const { key, body, at } of from.objects) {
    house.clock.set(at);
    house.bucket.plant(key, body);
  }
  for (const { call, name, data, at } of from.machine) {
    house.clock.set(at);
    await house.states.machine[call](name, data);
    house.queues.take('control');
  }
  house.clock.set(from.now);
  for (const { queue, body, at } of from.messages)
    house.queues.deliver({ queue, message: JSON.parse(body), at } as Queued, (at - from.now) / 1000);
}

/** Everything so far. `writes` and `commands` only grow. */
export function resultOf({ house }: ScenarioFixture, { exit, problem, answer }: Outcome = {}): StepResult {
  const code = (problem ?? answer?.problem)?.code;
  // The releases started no such scans, and a scan writes nothing.
  const released = house.runs().filter((run, _at, all) => !isFollowUpScan(run, all));
  const runs = released.map(({ id, environment, scope }) => {
    const { status = 'unreported', lines = [] } = house.report(id) ?? {};
    return [environment, scope, status, ...lines.map((line) => `${line.id}:${line.status}`)].join(' ');
  });
  const writes = house.sim
    .requests()
    .filter(({ provider }) => provider !== 'github' && provider !== 'slack')
    .filter(({ method, locked }) => method !== 'GET' && method !== 'HEAD' && !locked)
    .map(({ provider, method }) => `${provider} ${method}`);
  const branches = house.sim.stateOf('neon').projects.flatMap(({ branches }) => branches);
  const variables = house.sim.stateOf('vercel').projects.flatMap(({ variables }) => variables);
  const releases = [...house.clusters.all.values()].flatMap(({ releases }) => [...releases]);
  return {
    ...(exit !== undefined && { exit }),
    ...(code && { code }),
    runs,
    writes,
    commands: house.commands.works().map(({ command }) => [command.text].flat().join(' ')),
    live: [
      ...branches.map(({ name }) => `branch ${name}`),
      // Longer values have generated parts.
      ...variables.map(({ key, value }) => `variable ${key} ${/^\w{1,10}$/.exec(value) ?? ''}`),
      ...[...house.stacks.states].map(([key, { live }]) => `${key} ${[...live].slice(0, 5).join(' ')}`),
      ...releases.map(([key, { live }]) => `${key} ${JSON.stringify(live)}`),
    ],
  };
}

/** Plays the steps that followed the moment. */
export async function playRest(fixture: ScenarioFixture): Promise<StepResult[]> {
  const results: StepResult[] = [];
  for (const step of fixture.scenario.steps) {
    const result = resultOf(fixture, (await playStep(fixture, step)).seen.outcome);
    results.push({ ...result, writes: result.writes.sort() });
  }
  return results;
}
