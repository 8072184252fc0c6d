/** The steps for a team that comes from before 0.3.0. */

import { proxySettings } from '../../../../shared/http/proxy-settings.ts';
import { pluginsVariable } from '../../../../shared/input/plugins-variable.ts';
import type { PlanLine } from '../../../../shared/model/config/plan.ts';
import { hasPurpose } from '../../../../shared/model/run/purpose/purpose.ts';
import { traitsOf } from '../../../../shared/model/run/purpose/purpose-traits.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { isProtected } from '../../../../shared/policy/policy.ts';
import type { UpgradeStep } from './step.ts';
import {
  environmentsWhere,
  hasAllowRule,
  hasLineIn,
  isInCluster,
  isOfKind,
  linesWhere,
  named,
  type Team,
} from './team.ts';

const isCommand = (line: PlanLine): boolean => isOfKind(line, 'command');
const isStack = (line: PlanLine): boolean => isOfKind(line, 'stack');

/** What a job needs to read a commit's checks. */
const readsChecks = { github: /\bchecks: (read|write)\b/, gitlab: /\bLOCKKEEPER_GITLAB_TOKEN\b/ } as const;

function wasTakenBack({ runs }: Team, environment: string): boolean {
  const isUndo = (run: Run): boolean => hasPurpose(run, 'undo');
  const last = runs.find((run) => run.environment === environment && (traitsOf(run).releasesCommit || isUndo(run)));
  return last !== undefined && (last.outcome === 'rejected' || isUndo(last));
}

export const stepsTo03: readonly UpgradeStep[] = [
  {
    id: 'read-checks',
    concerns: '`wait_for`, and a workflow that cannot read checks',
    isVerifiable: true,
    cause: (team) =>
      team.workflow && !readsChecks[team.workflow.host].test(team.workflow.text)
        ? environmentsWhere(team, ({ waitFor }) => waitFor)
        : undefined,
    advice: [
      'Let the jobs that apply or approve read checks: give them `checks: read` and `statuses: read` on GitHub, or a `LOCKKEEPER_GITLAB_TOKEN` on GitLab.',
    ],
  },
  {
    id: 'whole-history',
    concerns: 'An `allow` rule, and CI jobs of your own',
    cause: (team) => (team.mode === 'postgres' && !team.workflow ? environmentsWhere(team, hasAllowRule) : undefined),
    advice: ['Check out the whole git history in the jobs that apply. An `allow` rule needs it.'],
  },
  {
    id: 'failure-output',
    concerns: 'A command in a preview, in CI',
    cause: (team) =>
      environmentsWhere(
        team,
        ({ commands }, name) =>
          team.mode === 'postgres' &&
          !isProtected(team.policy, name) &&
          commands &&
          !commands.failureOutput &&
          hasLineIn(team, name, isCommand),
      ),
    advice: ['To see a failed command’s output in the job’s log, set `commands.failure_output: shown`.'],
    page: 'docs/reference/stacks.md#failed-commands',
  },
  {
    id: 'review-rules',
    concerns: '`rules`',
    cause: (team) => environmentsWhere(team, ({ rules }) => rules),
    advice: [
      'Review your rules. `allow` no longer covers an uncommitted edit of the plan file, and must include Helm hooks. `deny` and `review` on `update` now also match a recreated resource.',
    ],
    page: 'docs/reference/gates.md#what-allow-covers',
  },
  {
    id: 'rejection-holds',
    concerns: 'An `allow` rule',
    cause: (team) => environmentsWhere(team, hasAllowRule),
    advice: [
      'After a rejection, approve the next release or lift the hold. A rejection now holds its environment, so that no rule releases the rejected change. Until then, an allowed change exits with 2 and `ENV_HELD`.',
    ],
    page: 'docs/guides/approvals.md#hold-a-release',
  },
  {
    id: 'hold-earlier',
    guardsRelease: true,
    concerns: 'An `allow` rule, and a last release that was rejected or undone',
    cause: (team) => environmentsWhere(team, (settings, name) => hasAllowRule(settings) && wasTakenBack(team, name)),
    advice: [
      'Put the environment on hold, unless it is held or that change was reverted. Otherwise the next allowed merge releases it.',
    ],
    page: 'docs/guides/approvals.md#hold-a-release',
  },
  {
    id: 'boolean-rego',
    concerns: '`conftest`',
    cause: (team) => environmentsWhere(team, ({ conftest }) => conftest),
    advice: [
      'A Rego rule that gives only true or false now requires approval.',
      { verb: 'validate', to: 'find such rules' },
    ],
  },
  {
    id: 'hotfix-approver',
    concerns: '`after` or `windows`, with a list of approvers',
    cause: (team) =>
      environmentsWhere(
        team,
        ({ after, windows, approvers, allowSelf }) => (after ?? windows) && approvers && !allowSelf,
      ),
    advice: ['Keep enough approvers: a hotfix needs one who wrote none of the unreleased changes.'],
    page: 'docs/reference/gates.md#hotfixes',
  },
  {
    id: 'replan-stacks',
    concerns: 'A stack, and a plan that awaits approval',
    cause: (team) =>
      named(
        'run',
        team.runs
          .filter(({ phase, createdBy }) => phase === 'awaiting' && createdBy === undefined)
          .filter(({ environment }) => hasLineIn(team, environment, isStack))
          .map(({ id }) => id.slice(0, 12)),
      ),
    advice: ['If you have rotated a secret since that plan was made, plan again: the old value may not be masked.'],
  },
  {
    id: 'declare-migrations',
    concerns: 'A command with `when_changed` and without `migrations`',
    cause: (team) =>
      linesWhere(team, (line) => isCommand(line) && 'when_changed' in line.params && !('migrations' in line.params)),
    advice: [
      'If `when_changed` names a folder of migrations, move it to `migrations`, so that previews follow edited migrations.',
    ],
    page: 'docs/guides/commands.md#keep-a-preview-in-step-with-its-migrations',
  },
  {
    id: 'package-manager',
    concerns: 'A command, and a Node.js or Python project',
    cause: (team) => (team.manifests.length > 0 ? linesWhere(team, isCommand) : undefined),
    advice: [
      'Check `packageManager` in package.json, and `.python-version`. Jobs now install and use the versions that the repository names.',
    ],
    page: 'docs/reference/migrations.md#package-managers',
  },
  {
    id: 'keep-commit',
    concerns: 'A command with `destroy`',
    cause: (team) => linesWhere(team, (line) => isCommand(line) && 'destroy' in line.params),
    advice: [
      'Keep the commit that the command last ran on until it runs again, because its `destroy` needs it. If a removal warns of lost outputs, check what it missed.',
    ],
  },
  {
    id: 'assumed-roles',
    concerns: 'Roles under `stacks` or `commands`, locally or in CI',
    cause: (team) =>
      environmentsWhere(
        team,
        ({ stacks, commands }) =>
          team.mode !== 'installation' && (stacks?.planRole ?? stacks?.applyRole ?? commands?.role),
      ),
    advice: [
      'Let each role trust only those who may use it. Local and CI runs now assume these roles, instead of refusing them.',
    ],
  },
  {
    id: 'proxy',
    concerns: 'A command or stack, on a machine with a proxy',
    cause: (team) =>
      team.mode !== 'installation' && proxySettings(team.variables)
        ? linesWhere(team, (line) => isOfKind(line, 'command', 'stack'))
        : undefined,
    advice: [
      'Jobs now get this machine’s proxy and certificate variables. Set unwanted ones to `""` in the line’s `env` or in `stacks.env`.',
    ],
  },
  {
    id: 'drift-ignore',
    concerns: '`drift.ignore`, and a stack',
    cause: (team) =>
      environmentsWhere(team, ({ drift }, name) => drift.ignore.length > 0 && hasLineIn(team, name, isStack)),
    advice: ['Remove the `drift.ignore` rules that hid false drift of AWS resources. Scans no longer report it.'],
  },
  {
    id: 'cluster-plans',
    concerns: 'A Helm or manifests line',
    cause: (team) => linesWhere(team, isInCluster),
    advice: [
      'Read the next plan closely. It shows approved manifest changes that were skipped, and values whose YAML now reads differently.',
    ],
    page: 'docs/reference/secrets.md#helm-values',
  },
  {
    id: 'show-workloads',
    concerns: 'A Helm or manifests line, without `drift.show_workloads`',
    cause: (team) =>
      environmentsWhere(team, ({ drift }, name) => !drift.hidesWorkloads && hasLineIn(team, name, isInCluster)),
    advice: ['Plans and comments now show images and replica counts. To hide them, set `drift.show_workloads: false`.'],
  },
  {
    id: 'unmanaged-fields',
    concerns: 'An HTTP line that updates an object or a list',
    cause: (team) =>
      linesWhere(team, ({ adapter, params }) => adapter === 'http' && ('update' in params || 'parent' in params)),
    advice: [
      'Updates now send back the fields that the line does not manage. If the API masks or refuses one, set `omit` or `masked`. Apply that, also in open previews, before you remove a `list_item`.',
    ],
    page: 'docs/reference/extensions.md#unmanaged-fields',
  },
  {
    id: 'null-values',
    concerns: 'A plugin',
    cause: ({ variables }) => (variables[pluginsVariable]?.trim() ? pluginsVariable : undefined),
    advice: ['In your adapters, handle `null` in `PlanValue`, or they no longer compile.'],
  },
];
