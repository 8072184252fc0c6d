/** The steps for a team that comes from before 0.4.0. */

import { registry } from '../../../../shared/adapters/registry.ts';
import { findMissingOrder } from '../../../../shared/engine/plan-file/migration-order.ts';
import { orUndefined } from '../../../../shared/errors/error.ts';
import type { Plan, PlanLine } from '../../../../shared/model/config/plan.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { traitsOf } from '../../../../shared/model/run/purpose/purpose-traits.ts';
import { activateLines } from '../../../../shared/plan/activate.ts';
import { environmentPolicy, environmentsIn, isProtected } from '../../../../shared/policy/policy.ts';
import { matchesGlob } from '../../../../shared/text/name-glob.ts';
import { placeholderRelease } from '../../checkout/release.ts';
import { commandInput, inputReference } from '../../ci/workflow-names.ts';
import type { UpgradeStep } from './step.ts';
import {
  type Cause,
  environmentsWhere,
  hasAllowRule,
  hasLineIn,
  isOfKind,
  linesWhere,
  named,
  type Team,
} from './team.ts';

function unorderedLines(plan: Plan): string[] {
  const environments = plan.environments.flatMap((name) => {
    const context = placeholderRelease(name, {});
    return orUndefined(() => ({ context, lines: activateLines(plan, context, registry) })) ?? [];
  });
  return findMissingOrder({ registry }, plan, environments).map(({ code }) => code);
}

function mayBeAllowed({ id, adapter, op, environments }: PlanLine, policy: Policy): boolean {
  const fits = (globs: readonly string[] | undefined, text: string): boolean =>
    globs?.some((glob) => matchesGlob(glob, text)) ?? true;
  return (environments ?? environmentsIn(policy))
    .flatMap((name) => environmentPolicy(policy, name).rules ?? [])
    .some(({ verdict, match }) => verdict === 'allow' && fits(match.line, id) && fits(match.op, `${adapter}.${op}`));
}

/** GitLab's file, if only a new one has this text. */
const gitlabFileWithout = ({ workflow }: Team, text: string): Cause =>
  workflow?.host === 'gitlab' && workflow.fresh.includes(text) && !workflow.text.includes(text)
    ? workflow.path
    : undefined;

const onGitlab = { verb: 'init', flags: { ci: 'gitlab' } } as const;

export const stepsTo04: readonly UpgradeStep[] = [
  {
    id: 'gitlab-source',
    concerns: 'GitLab jobs that install Lockkeeper from github.com',
    cause: ({ workflow }) =>
      /LOCKKEEPER_PACKAGE: *"?git\+https:\/\/github\.com\//.test(workflow?.text ?? '') ? workflow?.path : undefined,
    advice: [
      'Check who owns the repository in `LOCKKEEPER_PACKAGE`, because its code gets production’s secrets. A source without a host always meant github.com, not your GitLab.',
    ],
  },
  {
    id: 'gitlab-npm',
    concerns: 'GitLab jobs without `--allow-remote`',
    isVerifiable: true,
    cause: (team) => gitlabFileWithout(team, '--allow-remote'),
    advice: [{ ...onGitlab, to: 'keep the jobs working with npm 12, which refuses to install from a URL' }],
  },
  {
    id: 'gitlab-timeout',
    concerns: 'GitLab jobs without `timeout`, and a command, stack or `wait_for`',
    isVerifiable: true,
    cause: (team) =>
      (linesWhere(team, (line) => isOfKind(line, 'command', 'stack')) ??
        environmentsWhere(team, ({ waitFor }) => waitFor)) &&
      gitlabFileWithout(team, ' timeout: '),
    advice: [
      'By default, GitLab ends a job after an hour, even during an apply.',
      { ...onGitlab, to: 'give each job a time limit that fits your plans' },
    ],
  },
  {
    id: 'gitlab-inputs',
    concerns: 'Manual jobs without inputs, on GitLab.com',
    cause: (team) => gitlabFileWithout(team, inputReference(commandInput)),
    advice: [{ ...onGitlab, when: 'If your group allows no pipeline variables', to: 'give the manual jobs inputs' }],
  },
  {
    id: 'soak-jobs',
    concerns: 'A soak, and a generated workflow',
    isVerifiable: true,
    cause: ({ workflow }) =>
      named(
        'missing job',
        (workflow?.missingJobs ?? []).filter((id) => /^(soak-|verify-|lockkeeper:verify:)/.test(id)),
      ),
    advice: [
      {
        verb: 'init',
        flags: { ci: 'github' },
        to: 'get the jobs that wait for the soak and repeat its `verify` lines',
      },
      'On GitHub, then move the wait timer from `lockkeeper-<environment>-plan` to `lockkeeper-<environment>-soak`, where it delays no rollback.',
    ],
    page: 'docs/reference/ci.md#the-wait-timer-of-a-soak',
  },
  {
    id: 'migration-order',
    concerns: 'A line that releases code and does not wait for a migration',
    cause: ({ plans }) => named('line', plans.flatMap(unorderedLines)),
    advice: [
      'New code can go live after its migration has failed.',
      { verb: 'validate', to: 'see which `depends_on` to add' },
    ],
    page: 'docs/reference/migrations.md#order-of-code-and-migrations',
  },
  {
    id: 'console-buttons',
    concerns: '`console` in `approval_channels`',
    cause: (team) => environmentsWhere(team, ({ approvalChannels }) => approvalChannels?.includes('console')),
    advice: [
      'The console can now also retry, cancel, confirm and repair, with the roles that those commands need. Remove `console` from `approval_channels` if you do not want that.',
    ],
    page: 'docs/reference/events.md#buttons',
  },
  {
    id: 'uncommitted-files',
    concerns: 'An `allow` rule for a command or stack, locally or in CI',
    cause: (team) =>
      linesWhere(
        team,
        (line) => team.mode !== 'installation' && isOfKind(line, 'command', 'stack') && mayBeAllowed(line, team.policy),
      ),
    advice: [
      'Commit every file that such a line needs. A release that a rule allows now leaves out uncommitted files, instead of waiting for a person.',
    ],
    page: 'docs/reference/stacks.md#uncommitted-files',
  },
  {
    id: 'rolled-back-code',
    concerns: 'An `allow` rule, and a recent rollback',
    cause: (team) =>
      environmentsWhere(
        team,
        (settings, name) =>
          hasAllowRule(settings) && team.runs.some((run) => run.environment === name && traitsOf(run).appliesReleased),
      ),
    advice: [
      'Revert the change that you rolled back. A commit that still has it now needs a person’s approval, even after the hold is lifted.',
    ],
    page: 'docs/reference/gates.md#rolled-back-code',
  },
  {
    id: 'skipped-checks',
    concerns: '`allow_skipped` in `wait_for`',
    cause: (team) => environmentsWhere(team, ({ waitFor }) => waitFor?.checks.some(({ allowSkipped }) => allowSkipped)),
    advice: [
      'Make `wait_for_timeout` cover all of a commit’s CI. A skipped check now counts only once CI has finished, and not if a failure caused the skip.',
    ],
    page: 'docs/reference/gates.md#when-ci-has-finished',
  },
  {
    id: 'stack-options',
    concerns: 'A Pulumi line',
    cause: (team) => linesWhere(team, ({ adapter }) => adapter === 'pulumi'),
    advice: [
      'Expect one update: options, secrets and provider settings now count as changes, so the next release shows those that earlier releases did not record.',
    ],
    page: 'docs/reference/terraform.md#what-counts-as-a-change',
  },
  {
    id: 'fail-on-drift',
    concerns: 'A stack, and a workflow that fails on drift',
    cause: (team) =>
      team.workflow?.text.includes('fail-on-drift') ? linesWhere(team, (line) => isOfKind(line, 'stack')) : undefined,
    advice: [
      'Release these lines only through Lockkeeper. The drift job now also fails after an apply from elsewhere, and on an edit that a release has left in place.',
    ],
    page: 'docs/reference/drift.md#an-apply-outside-lockkeeper',
  },
  {
    id: 'migration-text',
    concerns: 'A migration line in a protected environment',
    cause: (team) =>
      environmentsWhere(
        team,
        (_, name) => isProtected(team.policy, name) && hasLineIn(team, name, ({ params }) => 'migrations' in params),
      ),
    advice: [
      'Check who may read tool output. An approval request now stores the masked text of its new migrations for them.',
    ],
    page: 'docs/reference/events.md#who-sees-what',
  },
];
