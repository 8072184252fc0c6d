import { end } from './ending.ts';
import { play } from './moves.ts';
import { release, type Stage, setStage } from './stage.ts';
import type { Story } from './story.ts';

/** Runs a scenario and its final checks. @throws PropertyViolation */
export async function tell(story: Story, stage: Stage = setStage(story)): Promise<Stage> {
  await release(stage);
  for (const move of story.moves) await play(stage, move);
  await end(stage);
  return stage;
}
