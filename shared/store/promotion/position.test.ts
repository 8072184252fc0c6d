import { expect, test } from 'vitest';
import { type Link, positionOf } from './position.ts';

const ended = (id: string, outcome: string, code: string) => ({
  ...{ id, outcome, commit: 'one', phase: 'done' },
  ...{ progress: { problem: { code } }, approval: {} },
});

test.each([
  ['superseded', 'SUPERSEDED', 'ready'],
  ['stale', 'STALE', 'ended'],
])('a commit that was held back and then %s (%s) is %s', (outcome, code, is) => {
  const runs = [ended('first', 'skipped', 'PROMOTION_PENDING'), ended('second', outcome, code)];
  const link = { environment: 'production', stage: { soaked: [] }, runs, holds: [], isPushed: false, now: 0 };
  expect(positionOf(link as unknown as Link, 'one').is).toBe(is);
});
