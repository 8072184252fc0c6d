import { it } from 'vitest';
import { searchSize } from '../../support/search-size.ts';
import { openProject } from './project.ts';
import { partOf, type Row, type StoryName } from './row.ts';
import { rows } from './rows.ts';
import { playInOrder, stories } from './stories.ts';

/** Before a merge only the tours are played, which saves almost half of the runs. At night each story has its own repository. */
const areSeparate = searchSize({ short: 0, long: 1 }) === 1;

/** Declares the tests of every row with these needs. */
export function playStories(needs: Row['needs']): void {
  for (const row of rows.filter((each) => each.needs === needs)) {
    const played = (Object.keys(stories) as StoryName[]).filter(
      (name) => partOf(row, name) && (areSeparate || stories[name].tour !== 'none'),
    );
    for (const names of Map.groupBy(played, (name) => (areSeparate ? name : stories[name].tour)).values())
      it.concurrent(`${row.name}: ${names.join(', ')}`, async (context) =>
        playInOrder(await openProject(row, context), names));
  }
}
