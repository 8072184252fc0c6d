import type { AllowedDifference } from './compare.ts';

/** Where today's product may differ from a release. README.md says how to write an entry. */
export const allowedDifferences: readonly AllowedDifference[] = [
  {
    release: '0.2.0',
    steps: { github: ['open', 'close'], gitlab: ['open', 'close'] },
    fields: ['neon.*.annotation.lockkeeper-owner'],
    reason: 'The new annotation only marks the branch as ours, and goes with it.',
  },
];
