import { relative } from 'node:path';
import { expect } from 'vitest';
import { allowedDifferences } from './allowed.ts';
import { differences, type Observation, violations } from './compare.ts';
import { root } from './release-tree.ts';
import type { Release } from './releases.ts';

/** Fails the current test, whose name must contain `subject`, unless every difference is allowed. */
export function expectSameBehavior(
  { version }: Release,
  subject: string,
  released: readonly Observation[],
  today: readonly Observation[],
): void {
  const problems = violations(version, subject, differences(released, today), allowedDifferences);
  if (problems.length === 0) return;
  const file = relative(root, String(expect.getState().testPath));
  expect.fail(
    [
      ...problems,
      `Replay it: npx vitest run ${file} -t '${version} ${subject}'`,
      'Restore the released behavior, or see test/upgrade/guard/README.md.',
    ].join('\n'),
  );
}
