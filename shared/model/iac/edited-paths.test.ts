import { expect, it } from 'vitest';
import { writtenPaths } from './edited-paths.ts';

it.each([
  ['tags["x"]', ['update'], ['tags.x'], true],
  ['tags.x', ['update'], ['tags'], true],
  ['tags', ['update'], ['tags.x'], true],
  ['tags.x', ['update'], ['tags.xy', 'tags_all.x'], false],
  ['scaling[0].desired', ['update'], ['scaling[0].max'], false],
  ['rule[0].port', ['update'], ['rule[1].port'], false],
  ['inline_policy["#5d0c7e1b92af"]', ['update'], ['inline_policy[0].name'], true],
  ['size', ['delete', 'create'], ['name'], true],
  ['size', ['delete'], [], true],
  ['size', ['forget'], ['size'], false],
])('an edit of %s is written by %j of %j: %s', (path, actions, paths, isWritten) => {
  expect(writtenPaths([{ path }], { actions, paths })).toEqual(isWritten ? [{ path }] : []);
});
