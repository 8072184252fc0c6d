import { expect, test } from 'vitest';
import { reservedBranchHint } from './password.ts';
import type { BranchRecord } from './responses.ts';

test.each([
  [{ parent_id: 'br-main' }, true],
  [{ parent_id: 'br-main', default: true }, false],
  [{}, false],
])('only a branch that may be a preview’s is to be unprotected: %j', (more, isSuggested) => {
  const hint = reservedBranchHint({ name: 'shop', protected: true, ...more } as BranchRecord);
  expect(hint.includes('remove its protection')).toBe(isSuggested);
});
