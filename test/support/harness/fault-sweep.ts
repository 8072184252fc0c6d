/** Repeats a scenario, and each time makes one call to a store or service fail. */
import { describe, expect, test } from 'vitest';
import { canonical } from '../../simulation/model/canonical.ts';
import type { FaultInjector, PortFault } from '../faults/injector.ts';
import { consistencyViolations } from '../invariants/consistency.ts';
import { isDrawn } from '../search-size.ts';
import { createHarness, type Harness, type HarnessOptions } from './harness.ts';

/** Only a lost provider request or response may fail a run. Other faults must only cost time. */
export const mayFail = (harness: Harness): boolean => /^(lost|unsent) provider/.test(harness.fates.met() ?? '');

/** Drains the queues and sweeps as needed, as an installation would within an hour. */
export async function runUntilIdle(harness: Harness): Promise<void> {
  await harness.quiet();
  for (let times = 0; times < 4 && consistencyViolations(harness).length > 0; times += 1) await harness.sweep();
  // A delete with a lost response stays in the ledger until the next run.
  expect(
    consistencyViolations(harness).filter(
      (one) => !(mayFail(harness) && one.endsWith('in the ledger and not at the provider')),
    ),
  ).toEqual([]);
}

/** `SWEEP_ONLY=<fault>:<call>:<part of a scenario name>` runs one fault and prints its trace. */
const only = process.env['SWEEP_ONLY']?.split(':');

const changes = (name: string): boolean => /write|put|control|lines|send|start|succeed/.test(name);

const faults = ['before', 'after', 'lost', 'unsent'] as const;

/** Calls to the table, bucket and queues. Most calls are of this kind, so only a sample of them fails before a merge. */
const isFrequent = (name: string): boolean => /^(table|objects|queues)\./.test(name);

/** Each frequent call gets one of these before a merge, in turn. */
const inTurn: readonly PortFault[] = ['lost', 'before', 'unsent'];

/** Allows for hundreds of repetitions on a busy machine. */
const slowest = 600_000;

/** One step of a scenario, from idle to idle. It receives the previous step's result, usually a run id. Returning a non-string ends the scenario. */
export type Part = (harness: Harness, run: string) => Promise<unknown>;

/** Harness options and fault-free setup. */
export interface SweepOptions extends HarnessOptions {
  /** `deployed` by default. */
  readonly mode?: 'local' | 'installation';
  readonly first?: (harness: Harness) => Promise<void>;
  readonly extra?: ExtraState;
}

/** What a list of steps changes or asserts, beyond the stores, Slack and the example provider. */
export interface ExtraState {
  /** Returns this state as JSON data. Two runs with equal data count as the same, and only the first goes on to the next step. */
  describe(harness: Harness): unknown;
  /** Takes a snapshot of what `Harness.keep` leaves out, and returns a reusable restore function. */
  keep?(harness: Harness): () => void;
}

/** The snapshot, call count and input at the start of a step. */
interface Checkpoint {
  readonly back: () => void;
  readonly calls: number;
  readonly run: string;
}

/** How a step ended. */
interface End {
  readonly state: string;
  /** See {@link mayFail}. */
  readonly lenient: boolean;
}

/** A step after certain earlier ones. Scenarios that begin with the same functions share these, so a fault there is injected once. */
interface SharedStep {
  /** By fault and call. */
  readonly ends: Map<string, End>;
  readonly next: Map<Part, SharedStep>;
}

function sharedSteps(first: SharedStep['next'], scenario: readonly Part[]): SharedStep[] {
  let next = first;
  return scenario.map((part) => {
    const step = next.get(part) ?? { ends: new Map(), next: new Map() };
    next.set(part, step);
    ({ next } = step);
    return step;
  });
}

/**
 * Runs each scenario without faults, then with each fault that `isInjected` selects. A list of steps resumes from a snapshot before the
 * affected step, and stops early when it reaches a state that was already checked. A function gets a new harness for each fault, so it may
 * change what `Harness.keep` does not cover.
 */
export function sweepFaults(
  what: string,
  scenarios: Readonly<Record<string, Part | readonly Part[]>>,
  parts: SweepOptions = {},
): void {
  const beginnings: SharedStep['next'] = new Map();
  describe.each(Object.entries(scenarios))(`%s, ${what}`, async (name, scenario) => {
    const baseline = await runOnce(scenario, sharedSteps(beginnings, [scenario].flat()), parts);

    test.each(faults)('%s', { timeout: slowest }, async (fate: PortFault) => {
      const broken: string[] = [];
      for (const at of baseline.calls.keys()) {
        const isWanted = only
          ? name.includes(only[2] ?? '') && only[0] === fate && Number(only[1]) === at
          : isInjected(baseline.calls, at, fate);
        if (isWanted) await baseline.tell(at, fate).catch((error: Error) => broken.push(`${at} ${error.message}`));
      }
      expect(broken).toEqual([]);
    });
  });
}

/**
 * Leaves out equivalent faults: a crash after a call equals one before the next, reads change nothing, and an unsent read equals a lost one.
 * Before a merge it also leaves out two in three faults at frequent calls.
 */
export function isInjected(calls: readonly Call[], at: number, fate: PortFault): boolean {
  const [last, call, next] = [calls[at - 1], calls[at] as Call, calls[at + 1]];
  if (fate === 'after') return next?.life !== call.life;
  if (fate === 'unsent' && !changes(call.name)) return false;
  const follows = fate === 'before' && last?.life === call.life;
  if (follows && !changes(last.name)) return false;
  // A crash before a call tests the write that precedes it.
  const tested = follows ? at - 1 : at;
  return !isFrequent((calls[tested] as Call).name) || isDrawn(tested + inTurn.indexOf(fate), inTurn.length);
}

type Call = FaultInjector['calls'][number];

interface PlayedScenario {
  readonly calls: readonly Call[];
  /** Reruns with one fault. @throws Error naming the call if the scenario fails. */
  tell(at: number, fate: PortFault): Promise<void>;
}

async function runOnce(
  given: Part | readonly Part[],
  steps: readonly SharedStep[],
  { first, extra, mode = 'installation', ...parts }: SweepOptions,
): Promise<PlayedScenario> {
  const scenario = [given].flat();
  const begun = async (): Promise<Harness> => {
    const harness = createHarness(mode, parts);
    await first?.(harness);
    return harness;
  };
  let harness = await begun();
  const skipped = harness.fates.calls.length;
  const places: Checkpoint[] = [{ back: keep(harness, extra), calls: 0, run: '' }];
  /** The end states already explored, per step. */
  const seen = scenario.map(() => new Map<string, End>());
  for (const [number, part] of scenario.entries()) {
    const run = await part(harness, places[number]?.run ?? '');
    if (number === scenario.length - 1) break;
    if (typeof run !== 'string') throw new Error(`part ${number + 1} of a story ends it, undisturbed`);
    const end = endOf(harness, extra);
    seen[number]?.set(end.state, end);
    places.push({ back: keep(harness, extra), calls: harness.fates.calls.length - skipped, run });
  }
  const calls = harness.fates.calls.slice(skipped);
  if (typeof given !== 'function') await expectRepeatable(harness, scenario, places[0] as Checkpoint);

  /** Whether this state was already checked at least as strictly. */
  function isSeen(number: number, { state, lenient }: End): boolean {
    const known = seen[number]?.get(state);
    return known !== undefined && (lenient || !known.lenient);
  }

  return {
    calls,
    async tell(at, fate) {
      const from = places.findLastIndex((place) => place.calls <= at);
      const place = places[from] as Checkpoint;
      const { ends } = steps[from] as SharedStep;
      const known = ends.get(`${fate} ${at}`);
      if (known && isSeen(from, known)) return;
      if (typeof given === 'function') harness = await begun();
      else place.back();
      harness.fates.plan(at - place.calls, fate);
      try {
        let run: unknown = place.run;
        for (let number = from; number < scenario.length && typeof run === 'string'; number += 1) {
          run = await (scenario[number] as Part)(harness, run);
          if (number === scenario.length - 1) break;
          const end = endOf(harness, extra);
          if (number === from) ends.set(`${fate} ${at}`, end);
          if (isSeen(number, end)) break;
          seen[number]?.set(end.state, end);
        }
      } catch (error) {
        if (only) console.log(harness.logged, error, harness.memory.items());
        throw new Error(`${harness.fates.met()}: ${error instanceof Error ? error.message : error}`);
      }
    },
  };
}

/** Expects the same calls after restoring the snapshot. If they differ, the snapshot misses some state, and faults would hit the wrong calls. */
async function expectRepeatable(harness: Harness, scenario: readonly Part[], start: Checkpoint): Promise<void> {
  const names = (): string[] => harness.fates.calls.map(({ name }) => name);
  const first = names();
  start.back();
  let run = start.run;
  for (const part of scenario) run = String(await part(harness, run));
  expect(names(), 'the calls after a return to the snapshot').toEqual(first);
}

function keep(harness: Harness, extra: ExtraState | undefined): () => void {
  const [own, more] = [harness.keep(), extra?.keep?.(harness)];
  return () => {
    own();
    more?.();
  };
}

/** Identifies a step's end by its state, provider writes, Slack messages and failed functions. */
function endOf(harness: Harness, extra: ExtraState | undefined): End {
  const died = harness.logged.filter(({ message }) => / died$/.test(message)).length;
  const sent = harness.provider.writes.map(({ method, name }) => `${method} ${name}`);
  const posted = harness.slack.state.channels.flatMap(({ messages }) =>
    messages.map(({ text, edits }) => [text, edits]),
  );
  const more = JSON.stringify([posted, extra?.describe(harness)]);
  return { state: `${canonical(harness)} ${sent.join()} ${died} ${more}`, lenient: mayFail(harness) };
}
