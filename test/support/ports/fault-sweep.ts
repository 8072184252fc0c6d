/** Injects one fault at a time at every port call of a scenario. */
import { describe, expect, test } from 'vitest';
import { canonical } from '../../simulation/model/canonical.ts';
import { disagreements } from './agreement.ts';
import type { Fate } from './mortal.ts';
import { openWorkbench, type Workbench, type WorkbenchParts } from './workbench.ts';

/** Only a lost provider request or response may fail a run. Other faults must only cost time. */
export const mayFail = (bench: Workbench): boolean => /^(lost|unsent) provider/.test(bench.fates.met() ?? '');

/** Drains the queues and sweeps as needed, as an installation would within an hour. */
export async function rest(bench: Workbench): Promise<void> {
  await bench.quiet();
  for (let times = 0; times < 4 && disagreements(bench).length > 0; times += 1) await bench.sweep();
  // A delete with a lost response stays in the ledger until the next run.
  expect(disagreements(bench).filter((one) => !(mayFail(bench) && one.endsWith('in the ledger and not at the provider')))).toEqual([]);
}

/** `SWEEP_ONLY=<fault>:<call>:<part of a scenario name>` runs one fault and prints its trace. */
const only = process.env['SWEEP_ONLY']?.split(':');

const changes = (name: string): boolean => /write|put|control|lines|send|start|succeed/.test(name);

/** Allows for hundreds of repetitions on a busy machine. */
const slowest = 600_000;

/** One step of a scenario, from idle to idle. It receives the previous step's result, usually a run id. Returning a non-string ends the scenario. */
export type Part = (bench: Workbench, run: string) => Promise<unknown>;

/** Harness options and fault-free setup. */
export interface SweepParts extends WorkbenchParts {
  /** `embedded` by default. */
  readonly stack?: 'embedded' | 'deployed';
  readonly first?: (bench: Workbench) => Promise<void>;
}

/** The snapshot, call count and input at the start of a step. */
interface Place {
  readonly back: () => void;
  readonly calls: number;
  readonly run: string;
}

/**
 * Runs each scenario without faults, then with each fault at each call. A multi-step scenario resumes from the affected step, and stops early
 * when it reaches a state that was already checked.
 */
export function sweepFaults(what: string, stories: Readonly<Record<string, Part | readonly Part[]>>, parts: SweepParts = {}): void {
  describe.each(Object.entries(stories))(`%s, ${what}`, async (name, story) => {
    const told = await tellOnce(Array.isArray(story) ? story : [story as Part], parts);

    test.each(['before', 'after', 'lost', 'unsent'] as const)('%s', { timeout: slowest }, async (fate: Fate) => {
      const broken: string[] = [];
      for (const [at, call] of told.calls.entries()) {
        // Skip equivalent faults: a crash after a call equals one before the next, reads change nothing, and an unsent read equals a lost one.
        const [last, next] = [told.calls[at - 1], told.calls[at + 1]];
        if (fate === 'after' && next?.life === call.life) continue;
        if (fate === 'before' && last?.life === call.life && !changes(last.name)) continue;
        if (fate === 'unsent' && !changes(call.name)) continue;
        if (only && (!name.includes(only[2] ?? '') || only[0] !== fate || Number(only[1]) !== at)) continue;
        await told.tell(at, fate).catch((error: Error) => broken.push(`${at} ${error.message}`));
      }
      expect(broken).toEqual([]);
    });
  });
}

interface ToldStory {
  readonly calls: readonly { readonly name: string; readonly life: number }[];
  /** Reruns with one fault. @throws Error naming the call if the scenario fails. */
  tell(at: number, fate: Fate): Promise<void>;
}

async function tellOnce(story: readonly Part[], { first, stack = 'embedded', ...parts }: SweepParts): Promise<ToldStory> {
  const begun = async (): Promise<Workbench> => {
    const bench = openWorkbench(stack, parts);
    await first?.(bench);
    return bench;
  };
  let bench = await begun();
  const skipped = bench.fates.calls.length;
  const places: Place[] = [{ back: bench.keep(), calls: 0, run: '' }];
  /** The end states already explored, per step. */
  const seen = story.map(() => new Set<string>());
  for (const [number, part] of story.entries()) {
    const run = await part(bench, places[number]?.run ?? '');
    if (number === story.length - 1) break;
    if (typeof run !== 'string') throw new Error(`part ${number + 1} of a story ends it, undisturbed`);
    seen[number]?.add(endOf(bench, false));
    places.push({ back: bench.keep(), calls: bench.fates.calls.length - skipped, run });
  }
  const calls = bench.fates.calls.slice(skipped);

  /** Whether this state was already checked at least as strictly. */
  function isSeen(number: number): boolean {
    const ends = seen[number] as Set<string>;
    if (ends.has(endOf(bench, false)) || ends.has(endOf(bench, mayFail(bench)))) return true;
    ends.add(endOf(bench, mayFail(bench)));
    return false;
  }

  return {
    calls,
    async tell(at, fate) {
      const from = places.findLastIndex((place) => place.calls <= at);
      const place = places[from] as Place;
      // A single-step scenario may change state that snapshots do not cover, so it gets a new harness.
      if (story.length === 1) bench = await begun();
      else place.back();
      bench.fates.plan(at - place.calls, fate);
      try {
        let run: unknown = place.run;
        for (let number = from; number < story.length && typeof run === 'string'; number += 1) {
          run = await (story[number] as Part)(bench, run);
          if (number < story.length - 1 && isSeen(number)) break;
        }
      } catch (error) {
        if (only) console.log(bench.logged, error, bench.memory.items());
        throw new Error(`${bench.fates.met()}: ${error instanceof Error ? error.message : error}`);
      }
    },
  };
}

/** Identifies a step's end by its state, provider writes and failed functions. Slack is not covered. */
function endOf(bench: Workbench, lenient: boolean): string {
  if (bench.slack.calls.length > 0) throw new Error('a story in parts posts no card');
  const died = bench.logged.filter(({ message }) => / died$/.test(message)).length;
  const sent = bench.provider.writes.map(({ method, name }) => `${method} ${name}`);
  return `${canonical(bench)} ${sent.join()} ${died} ${lenient}`;
}
