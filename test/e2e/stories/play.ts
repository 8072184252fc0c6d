import { it } from 'vitest';
import { isDrawn, searchSize } from '../../support/search-size.ts';
import { openProject } from './project.ts';
import { partOf, type Row, type StoryName } from './row.ts';
import { command } from './rows/command.ts';
import { action } from './rows/http.ts';
import { rows } from './rows.ts';
import { playInOrder, stories } from './stories.ts';

/** Before a merge, each kind of line with a real tool runs either the production stories or the preview stories. At night it runs all, each in its own repository. */
const areSeparate = searchSize({ short: 0, long: 1 }) === 1;

const tours = ['production', 'preview'] as const;

/** These stories are slow, so before a merge each runs for one kind of line only. */
const onlyFor: Partial<Record<StoryName, Row>> = { rollback: action, checks: command };

function isDrawnFor(row: Row, name: StoryName): boolean {
  if (name in onlyFor) return onlyFor[name] === row;
  // The scenarios cover the other lines that need no tool.
  if (row.needs === 'nothing' && row !== command) return false;
  const drawn: readonly string[] = tours.filter((_, at) => isDrawn(rows.indexOf(row) + at, tours.length));
  return drawn.includes(stories[name].tour);
}

/** Declares the tests of every row with these needs. */
export function playStories(needs: Row['needs']): void {
  for (const row of rows.filter((each) => each.needs === needs)) {
    const played = (Object.keys(stories) as StoryName[]).filter(
      (name) => partOf(row, name) && (areSeparate || isDrawnFor(row, name)),
    );
    for (const names of Map.groupBy(played, (name) => (areSeparate ? name : stories[name].tour)).values())
      it.concurrent(`${row.name}: ${names.join(', ')}`, async (context) =>
        playInOrder(await openProject(row, context), names));
  }
}
