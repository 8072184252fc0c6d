import { expect, it } from 'vitest';
import type { StackAction, StackPlan } from '../../../model/iac/tool-work.ts';
import { stackDrift } from './result.ts';
import { revertedDriftNotes } from './reverted-drift.ts';

const drift = [{ address: 'a.b', attributes: [{ path: 'state' }, { path: 'tags["x"]' }] }];

it.each<[string, StackAction[], string[], object]>([
  ['a.b', ['update'], ['state', 'tags.x'], { reconciled: 'a.b' }],
  ['a.b', ['delete', 'create'], ['name'], { reconciled: 'a.b' }],
  ['a.b', ['update'], ['tags'], { reconciled: 'a.b (only tags)' }],
  ['a.b', ['update'], ['name'], { 'not reverted': 'a.b' }],
  ['a.other', ['update'], ['state', 'tags'], { 'not reverted': 'a.b' }],
])('names only the edits that were reverted when %s gets %j of %j', (address, actions, paths, notes) => {
  expect(revertedDriftNotes(drift, [{ address, type: 'a', actions, paths }])).toEqual(notes);
});

it('says that an undeclared part stays', () => {
  const records = [{ path: 'route', part: 'id' }, { path: 'tags' }].map((attribute) => ({
    address: `a.${attribute.path}`,
    status: 'drifted',
    attributes: [attribute],
  })) as unknown as StackPlan['drift'];
  const items = stackDrift({ id: 'a', adapter: 'terraform', op: 'root' }, 'a', { drift: records, changes: [] });
  expect(items.map(({ message }) => message.includes('does not remove'))).toEqual([true, false]);
});
