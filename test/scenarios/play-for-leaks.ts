/** Plays a scenario to search for leaks. A failed expectation does not end the search; a step that throws does. */
import type { Tally } from '../support/canaries/search.ts';
import type { ClockedCloud } from '../support/harness/cloud.ts';
import { createFixture, type ScenarioFixture } from './fixture.ts';
import { leakScan } from './leaks.ts';
import type { Scenario, Step } from './options.ts';
import { checkedSteps, playStep } from './play.ts';
import type { CanaryScenario } from './with-canaries.ts';

export interface LeakPlay {
  readonly leaks: string[];
  readonly fixture: ScenarioFixture;
}

/** Ignores expectations and the other invariants. */
export async function playForLeaks(cloud: ClockedCloud, scenario: Scenario, tally: Tally): Promise<LeakPlay> {
  const fixture = createFixture(cloud, scenario);
  const leaks = await searchSteps(fixture, scenario.steps, tally, (step) => playStep(fixture, step));
  return { leaks, fixture };
}

/** Also makes the checks of an ordinary play, until one fails. `holds` says whether all passed. */
export async function playForLeaksAndExpectations(
  cloud: ClockedCloud,
  { scenario, after }: CanaryScenario,
  tally: Tally,
): Promise<LeakPlay & { readonly holds: boolean }> {
  const fixture = createFixture(cloud, scenario);
  const checked = checkedSteps(fixture);
  const { length } = scenario.steps;
  let passed = 0;
  const leaks = await searchSteps(fixture, [...scenario.steps, ...after], tally, async (step, index) => {
    if (passed < index || index >= length) return playStep(fixture, step);
    const { wrong } = await checked.play(step);
    if (wrong.length === 0 && (index < length - 1 || (await checked.finish()).length === 0)) passed += 1;
    return undefined;
  });
  return { leaks, fixture, holds: passed === length };
}

async function searchSteps(
  fixture: ScenarioFixture,
  steps: readonly Step[],
  tally: Tally,
  play: (step: Step, index: number) => Promise<unknown>,
): Promise<string[]> {
  const scan = leakScan(fixture, tally);
  const leaks: string[] = [];
  for (const [index, step] of steps.entries()) {
    const threw = await play(step, index).then(
      () => false,
      () => true,
    );
    leaks.push(...scan(step).map((leak) => `step ${index + 1}: ${leak}`));
    if (threw) break;
  }
  return leaks;
}
