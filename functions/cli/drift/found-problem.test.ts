import { expect, test } from 'vitest';
import { hintOf } from '../../../shared/advice/sentences.ts';
import type { ReadDocument } from '../../../shared/drift/format/read-document.ts';
import { driftFound } from './found-problem.ts';

test('a missing resource gets advice to recreate it, because absorb and accept refuse it', () => {
  const document = {
    counts: { drifted: 0, missing: 1, unclaimed: 0 },
    records: [{ engine: 'lockkeeper', status: 'missing' }],
  };
  expect(hintOf(driftFound(document as unknown as ReadDocument))).toMatch(
    /recreating what is missing, run `lockkeeper plan --reconcile`/,
  );
});

test.each([
  ['lockkeeper', 'resource adopt'],
  ['terraform', 'pending import'],
  ['tofu', 'pending import'],
])('an unclaimed resource of %s gets advice that its line accepts', (engine, advice) => {
  const document = { counts: { drifted: 0, missing: 0, unclaimed: 1 }, records: [{ engine, status: 'unclaimed' }] };
  expect(hintOf(driftFound(document as unknown as ReadDocument))).toContain(advice);
});
