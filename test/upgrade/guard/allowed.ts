import type { AllowedDifference } from './compare.ts';

/** Where today's product may differ from a release. README.md says how to write an entry. */
export const allowedDifferences: readonly AllowedDifference[] = [
  {
    release: '0.2.0',
    steps: { github: ['open', 'close'], gitlab: ['open', 'close'] },
    fields: ['neon.*.annotation.lockkeeper-owner'],
    reason: 'The new annotation only marks the branch as ours, and goes with it.',
  },
  ...['0.2.0', '0.3.0'].flatMap((release) => [
    {
      release,
      steps: { github: ['merge'], gitlab: ['merge'] },
      fields: ['*plan*production.exit', 'commands'],
      reason: 'Production’s first attempt after a soak with `verify` always failed. It now runs the last check.',
    },
    {
      release,
      steps: { github: ['merge'] },
      fields: [
        'exit',
        'outputs.status',
        'outputs.error-code',
        'json.error.code',
        'json.receipt.status',
        'json.receipt.problem',
      ].map((field) => `plan-production.apply.${field}`),
      reason: 'That attempt failed although the soak was over. It now asks for approval.',
    },
    {
      release,
      steps: { github: ['daily'] },
      fields: ['drift-production.drift.json.plans[0].skipped'],
      reason: 'Production has a plan by then, and `drift` reads it as it does any pending plan.',
    },
  ]),
  {
    release: '0.2.0',
    steps: { github: ['daily'], gitlab: ['daily'] },
    fields: ['commands'],
    reason: 'The last check has already run, in production’s first attempt.',
  },
  {
    release: '0.3.0',
    steps: { github: ['run again'], gitlab: ['run again'] },
    fields: ['commands'],
    reason: 'The last check has already run, in production’s first attempt.',
  },
  {
    release: '0.3.0',
    steps: { github: ['daily'] },
    fields: ['plan-production.apply.json.warnings[PROMOTION_PENDING]', 'drift-*.drift.json.waiting'],
    reason: 'These reported the soak that was left waiting. It has ended by then.',
  },
];
