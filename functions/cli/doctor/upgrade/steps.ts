import { isEarlierVersion } from '../../../../shared/runtime/version.ts';
import { pinsEarlierVersion } from './origin.ts';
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

const update = { verb: 'init', flags: { ci: 'github', 'ci-source': { blank: 'source' } } } as const;

/** What every upgrade needs. */
export const updateSteps: readonly UpgradeStep[] = [
  {
    id: 'update-workflow',
    concerns: 'A generated workflow',
    cause: (team) => {
      const { workflow } = team;
      return workflow && !workflow.isEdited && (!workflow.isCurrent || pinsEarlierVersion(team))
        ? workflow.path
        : undefined;
    },
    advice: [{ ...update, to: 'update the workflow and the Lockkeeper that it pins', how: 'and merge the result' }],
    page: 'docs/guides/upgrade.md#update',
  },
  {
    id: 'update-pin',
    concerns: 'A workflow that was edited, or that 0.2.0 wrote',
    cause: (team) => (team.workflow?.isEdited && pinsEarlierVersion(team) ? team.workflow.path : undefined),
    advice: ['Change the Lockkeeper that its jobs pin to the new version, and merge that.'],
    page: 'docs/guides/upgrade.md#update',
  },
  {
    id: 'replace-workflow',
    concerns: 'A workflow that was edited, or that 0.2.0 wrote',
    cause: ({ workflow }) => (workflow?.isEdited && isEarlierVersion(workflow.writtenBy) ? workflow.path : undefined),
    advice: [
      'It keeps working, but `init` cannot update it.',
      { ...update, first: 'delete it', to: 'get the new jobs and settings', how: 'and repeat your edits' },
    ],
    page: 'docs/guides/upgrade.md#update',
  },
];
