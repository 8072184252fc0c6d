import { end } from './final-checks.ts';
import { play } from './moves.ts';
import type { PropertyScenario } from './scenario.ts';
import { createPropertyState, type PropertyState, release } from './state.ts';

/** Runs a scenario and its final checks. @throws PropertyViolation */
export async function playScenario(
  story: PropertyScenario,
  stage: PropertyState = createPropertyState(story),
): Promise<PropertyState> {
  await release(stage);
  for (const move of story.moves) await play(stage, move);
  await end(stage);
  return stage;
}
