import * as fc from 'fast-check';
import { searchSize } from '../../support/search-size.ts';
import { saveCounterexample } from './found.ts';
import { playScenario } from './play.ts';
import type { PropertyScenario } from './scenario.ts';
import { createPropertyState } from './state.ts';
import { type Tally, tally } from './tally.ts';

/** Total for preview and protected scenarios. */
const runs = Number(process.env['LOCKKEEPER_PROPERTY_RUNS'] ?? searchSize({ short: 1000, long: 4000 }));
/** Fixed by default, so that failures come from code changes. Accepts a number or `random`. */
const given = process.env['LOCKKEEPER_PROPERTY_SEED'] ?? '5';

export interface PropertyRunResult {
  readonly tally: Tally;
  readonly stories: number;
}

/** Runs a share of the total, not counting scenarios without writes. Shrinks and saves any counterexample. @throws Error with the seed, file and violations. */
export async function runScenarios(stories: fc.Arbitrary<PropertyScenario>, share: number): Promise<PropertyRunResult> {
  const totals = tally();
  const numRuns = Math.ceil(runs * share);
  const seed = given === 'random' ? undefined : Number(given);
  const property = fc.property(stories, async (story) => {
    const stage = await playScenario(story, createPropertyState(story));
    fc.pre(stage.sent.length > 0);
    totals.add(stage);
  });
  await fc.assert(property, {
    numRuns,
    ...(seed === undefined ? {} : { seed }),
    plugins: [() => ({ onAllRunsComplete: (result) => report(result, totals) })],
  });
  return { tally: totals, stories: numRuns };
}

/** Its error replaces the library's own. */
function report(result: fc.RunDetails<[PropertyScenario]>, totals: Tally): void {
  console.log(`seed ${result.seed}: ${totals.toString()}`);
  if (!result.failed) return;
  const [counterexample] = result.counterexample ?? [];
  const why = result.errorInstance instanceof Error ? result.errorInstance.message : String(result.errorInstance);
  const file = counterexample && saveCounterexample(counterexample, why.split('\n')[0] as string);
  throw new Error(`seed ${result.seed}, path ${result.counterexamplePath}, kept as ${file}:\n${why}`, {
    cause: result.errorInstance,
  });
}
