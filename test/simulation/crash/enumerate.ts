/** Enumerates and runs every combination of scenario, port call and fault. */
import { deployedTiming } from '../../support/harness/cloud-harness.ts';
import type { Fault } from './gate.ts';
import { nameOf } from './gate.ts';
import { collectResult, type SimulationResult } from './result.ts';
import { type CrashScenario, finishScenario, type ReleaseTarget } from './scenario.ts';
import { scenarios } from './scenarios/all.ts';
import { openSimulator } from './simulator.ts';

export const faults: readonly Fault[] = ['before', 'after', 'lost', 'unsent', 'twice', 'paused', 'overtaken'];

/** For these faults, clocks are as slow as allowed before the fault and as fast as allowed after it. */
const clocksApart: readonly Fault[] = ['before', 'after', 'paused', 'overtaken'];

const maxSkewMs = deployedTiming.skew;

/** An unavailable provider or secret store may legitimately fail a run. */
const mayFail = (fault: Fault | undefined, call: string | undefined): boolean =>
  (fault === 'lost' || fault === 'unsent') && /^(provider|secrets)\./.test(call ?? '');

export interface FaultInjection {
  /** Zero-based index of the call. */
  readonly at: number;
  readonly fault: Fault;
  /** The expected `port.method` at that index. */
  readonly call?: string;
}

/** Runs a scenario with at most one fault. @throws Error if the scenario never makes that call. */
export async function runScenario(story: CrashScenario, one?: FaultInjection): Promise<SimulationResult> {
  const simulator = openSimulator(story.world?.());
  let before = 0;
  let after: number | undefined;
  let call: string | undefined;
  const result = await collectResult(
    simulator,
    async () => {
      simulator.guardedByTime = story.guardedByTime ?? (() => false);
      if (one && clocksApart.includes(one.fault)) simulator.skew = () => (call === undefined ? -maxSkewMs : maxSkewMs);
      await story.before?.(simulator);
      before = simulator.trace.length;
      simulator.fate = (next, number) => {
        if (number - before !== one?.at) return undefined;
        call = nameOf(next);
        return one.call === undefined || one.call === call ? one.fault : undefined;
      };
      let by: ReleaseTarget | undefined;
      simulator.meanwhile = async () => {
        by = await story.overtake(simulator);
      };
      await story.play(simulator);
      after = simulator.trace.length;
      simulator.skew = () => 0;
      // There is no such call.
      if (one && (call === undefined || (one.call ?? call) !== call)) return [];
      return finishScenario(simulator, story, {
        fault: one?.fault,
        call,
        mayFail: mayFail(one?.fault, call),
        overtaken: one?.fault === 'overtaken',
        by,
      });
    },
    () => one === undefined || simulator.trace.some(({ fault }) => fault !== undefined),
  );
  const trace = result.trace.slice(before, after);
  if (one && call === undefined)
    throw new Error(`${story.name} has no call ${one.at}: its last one is ${trace.length - 1}`);
  if (one?.call !== undefined && one.call !== call)
    throw new Error(
      `call ${one.at} of ${story.name} is ${call} by now, and not ${one.call}: --list prints all of them`,
    );
  return { ...result, trace };
}

const idOf = (story: CrashScenario, at: number, call: string, fault: Fault): string =>
  `${story.name}/${String(at).padStart(3, '0')}-${call}/${fault}`;

/** One id per call and fault, in order. Takes the result of running the scenario without faults. */
export function idsOf(story: CrashScenario, { trace, broken }: SimulationResult): string[] {
  if (broken.length > 0) throw new Error(`${story.name} fails without any fault: ${broken.join('; ')}`);
  return trace.flatMap(({ call }, at) => faults.map((fault) => idOf(story, at, nameOf(call), fault)));
}

function findScenario(name: string | undefined): CrashScenario {
  const story = scenarios.find((one) => one.name === name);
  if (!story) throw new Error(`there is no scenario ${name}: there are ${scenarios.map((one) => one.name).join(', ')}`);
  return story;
}

/** @throws Error if the id is malformed or no longer matches the scenario's calls. */
export async function runById(id: string): Promise<SimulationResult> {
  const [, name, number, call, said] = /^([^/]+)\/(\d+)-([^/]+)\/(\w+)$/.exec(id) ?? [];
  const story = findScenario(name ?? id.split('/')[0]);
  const fault = faults.find((one) => one === said);
  if (!fault || call === undefined || id !== idOf(story, Number(number), call, fault))
    throw new Error(
      `${id} is no id: one is ${story.name}/017-table.write/lost, of ${faults.join(', ')}, and --list prints all of them`,
    );
  return runScenario(story, { at: Number(number), call, fault });
}

/** Injects a fault at the nth (zero-based) call matching `port.method` and optional argument text. */
export async function runWithFaultAt(name: string, at?: string, fault?: Fault, nth = 0): Promise<SimulationResult> {
  const story = findScenario(name);
  if (at === undefined || fault === undefined) return runScenario(story);
  const [called, ...texts] = at.split(' ');
  const { trace } = await runScenario(story);
  const places = trace.flatMap(({ call }, number) =>
    nameOf(call) === called && call.about.includes(texts.join(' ')) ? [number] : [],
  );
  const place = places[nth];
  if (place === undefined) throw new Error(`${name} has no call ${at}`);
  return runScenario(story, { at: place, fault });
}
