/** Plays `installation-stories.ts`, and records its named moments and the fewest others that hold every kind. */
import { writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { brotliCompressSync, constants } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import type { ScenarioFixture } from '../../scenarios/fixture.ts';
import type { Step } from '../../scenarios/options.ts';
import { playStep } from '../../scenarios/play.ts';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { withoutSets } from '../fixture.ts';
import { type Story, stories } from './installation-stories.ts';
import { type Moment, moment, openScenario, playRest, resultOf, resume } from './moment.ts';
import { newFixturePath } from './release-folder.ts';
import { releaseKinds } from './release-kinds.ts';
import { kindsIn, type StoreContents } from './stored-kinds.ts';

interface Candidate {
  readonly moment: Moment;
  readonly kinds: readonly string[];
  readonly isNamed: boolean;
  /** How many writes and commands came before it. */
  readonly before: { readonly writes: number; readonly commands: number };
  stepsLeft: number;
}

interface Watched {
  contents(): StoreContents;
  present(title: string): Moment;
}

const wanted = releaseKinds();

/** Logs what the ports cannot list afterwards. */
function watch(fixture: ScenarioFixture, seed: object, usual: ReadonlyMap<string, string>): Watched {
  const { house } = fixture;
  const [objects, machine]: [Moment['objects'], Moment['machine']] = [[], []];
  const { put } = house.bucket.objects;
  house.bucket.objects.put = async (key, body, when) => {
    const answer = await put(key, body, when);
    if (answer.stored) objects.push({ key, body, at: house.clock.now() });
    return answer;
  };
  for (const call of ['start', 'succeed'] as const) {
    const original = house.states.machine[call];
    house.states.machine[call] = (name: string, data: Record<string, unknown>) => {
      machine.push({ call, name, data, at: house.clock.now() });
      return original(name, data) as never;
    };
  }
  const { ids } = house.world();
  const { fresh } = ids;
  let taken = 0;
  ids.fresh = () => {
    taken += 1;
    return fresh();
  };

  const messages = (): Moment['messages'] =>
    house.queues.waiting().map(({ queue, message, at }) => ({ queue, body: JSON.stringify(message), at }));

  function present(title: string): Moment {
    const order = house.runs().map(({ id }) => `RUN#${id}`);
    const items = house.memory.items().toSorted((a, b) => order.indexOf(a.pk) - order.indexOf(b.pk));
    const isChanged = ([part, state]: [string, unknown]): boolean => !isDeepStrictEqual(state, Reflect.get(seed, part));
    const { on, plan, commits, pulls } = fixture;
    return moment.parse({
      title,
      now: house.clock.now(),
      items: items.map(withoutSets),
      objects,
      messages: messages(),
      machine,
      ids: taken,
      cloud: Object.fromEntries(Object.entries(house.sim.state()).filter(isChanged)),
      secrets: Object.fromEntries([...house.secrets].filter(([name, value]) => usual.get(name) !== value)),
      stacks: [...house.stacks.states].map(([key, state]) => [
        key,
        { ...state, recorded: [...state.recorded], live: [...state.live] },
      ]),
      clusters: [...house.clusters.all].map(([host, { releases }]) => [host, structuredClone([...releases])]),
      scenario: structuredClone({ on, plan, commits, pulls: [...pulls] }),
      next: [],
    });
  }
  return { present, contents: () => ({ items: house.memory.each(), objects, messages: messages() }) };
}

const isDisturbed = (step: Step): boolean => Boolean(step.chaos ?? step.fault ?? step.down ?? step.meanwhile);

/** A moment before each delivery at which the kinds have changed, and one after each step that has a name for it. */
async function candidatesOf(cloud: ClockedCloud, { scenario, source, named = {}, acts = {} }: Story) {
  cloud.sim.control.reset();
  const seed = cloud.sim.state();
  const usual = openScenario(cloud, { ...scenario, secrets: {} }).house.secrets;
  const fixture = openScenario(cloud, scenario);
  const { contents, present } = watch(fixture, seed, usual);
  const found: Candidate[] = [];
  let midStep: Candidate[] = [];

  function candidate(title: string, isNamed: boolean): Candidate {
    const [now, { writes, commands }] = [present(title), resultOf(fixture)];
    const before = { writes: writes.length, commands: commands.length };
    return { moment: now, kinds: kindsIn(now, wanted), isNamed, before, stepsLeft: isNamed ? Infinity : 3 };
  }
  function follow(ones: readonly Candidate[], step: object, result: ReturnType<typeof resultOf>): void {
    for (const { moment, before } of ones.filter((one) => one.stepsLeft-- > 0)) {
      const since = {
        writes: result.writes.slice(before.writes).sort(),
        commands: result.commands.slice(before.commands),
      };
      moment.next.push({ step: { ...step }, result: { ...result, ...since } });
    }
  }

  const { takeAt } = fixture.house.queues;
  fixture.house.queues.takeAt = (index) => {
    const kinds = kindsIn(contents(), wanted);
    if (!isDeepStrictEqual(kinds, midStep.at(-1)?.kinds)) midStep.push(candidate(source, false));
    return takeAt(index);
  };
  for (const [index, step] of scenario.steps.entries()) {
    if (acts[index] || isDisturbed(step)) for (const one of found) one.stepsLeft = 0;
    await acts[index]?.(fixture);
    const { seen, wrong } = await playStep(fixture, step);
    expect(wrong, `${source}, step ${index}: ${fixture.house.log.slice(-5)}`).toEqual([]);
    const { expect: _expect, except: _except, ...move } = step;
    follow(found, move, resultOf(fixture, seen.outcome));
    follow(midStep, { deliver: true }, resultOf(fixture));
    found.push(...midStep, candidate(named[index] ?? source, index in named));
    midStep = [];
  }
  return found.filter(({ moment }) => moment.next.length > 0);
}

/** False if something that the moment leaves out, such as a running tool, changes what follows. */
async function resumes(cloud: ClockedCloud, { moment: kept }: Candidate): Promise<boolean> {
  const results = await playRest(await resume(cloud, moment.parse(JSON.parse(JSON.stringify(kept))))).catch(() => []);
  return isDeepStrictEqual(
    results,
    kept.next.map(({ result }) => result),
  );
}

test('installation.json.br', async () => {
  const path = newFixturePath('installation.json.br');
  const cloud = await openCloud('direct');
  onTestFinished(cloud.stop);
  const candidates: Candidate[] = [];
  for (const story of stories) candidates.push(...(await candidatesOf(cloud, story)));

  const chosen = candidates.filter(({ isNamed }) => isNamed);
  for (const one of chosen) expect(await resumes(cloud, one), one.moment.title).toBe(true);
  const missing = new Set(wanted.filter((kind) => !chosen.some(({ kinds }) => kinds.includes(kind))));
  const gainOf = ({ kinds }: Candidate): string[] => kinds.filter((kind) => missing.has(kind));
  for (;;) {
    const best = candidates.sort((a, b) => gainOf(b).length - gainOf(a).length).shift();
    const gain = best ? gainOf(best) : [];
    if (!best || gain.length === 0) break;
    if (!(await resumes(cloud, best))) continue;
    best.moment.title = `with ${gain.slice(0, 3).join(', ')} (${best.moment.title})`;
    chosen.push(best);
    for (const kind of gain) missing.delete(kind);
  }
  console.info(`Left to the other recorders: ${[...missing].join(', ')}`);
  const params = { [constants.BROTLI_PARAM_LGWIN]: 24 };
  writeFileSync(path, brotliCompressSync(JSON.stringify(chosen.map(({ moment }) => moment)), { params }));
});
