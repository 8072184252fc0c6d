import { expect, test } from 'vitest';
import { lossWarnings } from './body.ts';

const at = '2026-01-01';

test.each([
  [0, { state: 'closed', closed_at: at }, { state: 'open' }],
  [0, { archived: true, archivedAt: at }, { archived: false }],
  [1, { state: 'closed', closed_at: at }, { state: 'closed' }],
  [1, { state: 'closed', archived_at: at }, { state: 'open' }],
])('%i warnings if the line turns %j into %j', (count, before, after) => {
  expect(lossWarnings('milestone', Object.keys(after), before, after)).toHaveLength(count);
});
