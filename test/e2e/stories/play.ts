import { it } from 'vitest';
import { openProject } from './project.ts';
import { partOf, type Row, type StoryName } from './row.ts';
import { rows } from './rows.ts';
import { playStory, stories } from './stories.ts';

/** Declares the tests of every row with these needs. Each story gets its own repository. */
export function playStories(needs: Row['needs']): void {
  for (const row of rows.filter((each) => each.needs === needs))
    for (const name of (Object.keys(stories) as StoryName[]).filter((story) => partOf(row, story)))
      it.concurrent(`${row.name}: ${name}`, async (context) => playStory(await openProject(row, context), name));
}
