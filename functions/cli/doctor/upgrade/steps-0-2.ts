/** The steps for a team that comes from before 0.2.0. */

import { pluginsVariable } from '../../../../shared/input/plugins-variable.ts';
import type { PlanLine } from '../../../../shared/model/config/plan.ts';
import type { UpgradeStep } from './step.ts';
import { type Cause, isOfKind, linesWhere, type Team } from './team.ts';

const isRoot = ({ adapter }: PlanLine): boolean => adapter === 'terraform';
const onInstallation = ({ mode }: Team): Cause => (mode === 'installation' ? 'the installation' : undefined);

export const stepsTo02: readonly UpgradeStep[] = [
  {
    id: 'first-version',
    concerns: 'An installation, or a state folder without `state.db`',
    cause: (team) => (team.hasFirstFolder ? 'a state folder without state.db' : onInstallation(team)),
    advice: ['If you come from early 0.1.0, follow its steps too. Its IAM policies let their holders forge approvals.'],
    page: 'docs/guides/upgrade.md#from-early-010',
  },
  {
    id: 'single-routes',
    concerns: 'An installation',
    cause: onInstallation,
    advice: ['Replace `/cli/*` in your IAM policies with single routes. It would also grant Exec and Retire.'],
    page: 'docs/guides/deploy.md#grant-access',
  },
  {
    id: 'job-paths',
    concerns: 'A Terraform root',
    cause: (team) => linesWhere(team, isRoot),
    advice: [
      'Check the next plan for replacements, if a state holds a path under `/tmp/lockkeeper-tool`. Run a root that has `.tofu` files with OpenTofu.',
    ],
  },
  {
    id: 'state-per-scope',
    concerns: 'A stack that runs in previews or in several environments',
    cause: (team) =>
      linesWhere(
        team,
        (line) => isOfKind(line, 'stack') && (line.environments?.length !== 1 || line.environments[0] === 'preview'),
      ),
    advice: ['Give each scope its own stack state. A state that another scope uses is now refused.'],
    page: 'docs/guides/terraform.md',
  },
  {
    id: 'excluded-units',
    concerns: 'A Terragrunt line',
    cause: (team) => linesWhere(team, (line) => isRoot(line) && line.params['tool'] === 'terragrunt'),
    advice: ['Remove `exclude` blocks from the units that must be applied.'],
  },
  {
    id: 'shared-builds',
    concerns: 'A stack, on an installation',
    cause: (team) => onInstallation(team) && linesWhere(team, (line) => isOfKind(line, 'stack')),
    advice: [
      'The stacks of a run now share a build. To keep one build for each job, set `stacks.share_builds: false`.',
    ],
  },
  {
    id: 'deleted-parents',
    concerns: 'A plugin',
    cause: ({ variables }) => (variables[pluginsVariable]?.trim() ? pluginsVariable : undefined),
    advice: ['In your adapters, wrap requests whose parent may be deleted in `orAbsent`.'],
    page: 'docs/reference/runs.md#deleted-projects-and-other-parents',
  },
];
