import type { UpgradeStep } from './step.ts';
import { stepsTo02 } from './steps-0-2.ts';
import { stepsTo03 } from './steps-0-3.ts';
import { stepsTo04 } from './steps-0-4.ts';

/** The steps that each version brought, oldest first. */
export const stepsByVersion: ReadonlyMap<string, readonly UpgradeStep[]> = new Map([
  ['0.2.0', stepsTo02],
  ['0.3.0', stepsTo03],
  ['0.4.0', stepsTo04],
]);

const source = { ci: 'github', 'ci-source': { blank: 'source' } } as const;

/** What every upgrade needs. */
export const updateSteps: readonly UpgradeStep[] = [
  {
    id: 'update-workflow',
    concerns: 'A generated workflow',
    cause: ({ workflow }) => (workflow && !workflow.isEdited && !workflow.isCurrent ? workflow.path : undefined),
    advice: [
      {
        verb: 'init',
        flags: source,
        to: 'update the workflow and the Lockkeeper that it pins',
        how: 'and merge the result',
      },
    ],
    page: 'docs/guides/upgrade.md#update',
  },
  {
    id: 'update-edited-workflow',
    concerns: 'A workflow that was edited, or that 0.2.0 wrote',
    cause: ({ workflow }) => (workflow?.isEdited && !workflow.isFromThisVersion ? workflow.path : undefined),
    advice: [
      'Change the Lockkeeper that it pins. It keeps working, without the new jobs and settings.',
      { verb: 'init', flags: source, first: 'delete it', to: 'get those', how: 'and repeat your edits' },
    ],
    page: 'docs/guides/upgrade.md#update',
  },
];
