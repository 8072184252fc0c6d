import type { Person } from '../../model/approval/decision.ts';
import type { Policy } from '../../model/config/policy.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import { channelsOf, environmentPolicy } from '../../policy/policy.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import type { EligibleApprovers } from './evaluate-decisions.ts';

/** Who has verified these people's names. The mode alone does not say, because laptops and CI jobs can share a PostgreSQL state. */
export function vouchedBy(ports: Pick<BasePorts, 'mode'>, people: readonly Person[]): 'github' | 'ci' | 'nobody' {
  if (modeOf(ports).verifiesPeople) return 'github';
  return people.some(({ ci }) => ci) ? 'ci' : 'nobody';
}

/**
 * Who may approve through a CI job. The host's protection of that job stands in for the maintain role. If the policy
 * says more about who approves, that is applied to the names that the host reported.
 */
export function reportedApprovers(
  eligible: EligibleApprovers,
  policy: Policy,
  run: Run,
  people: readonly Person[],
): EligibleApprovers {
  const { localUser: starter } = run.request.options;
  const reported = reportedApproversIn(eligible, policy, run.settings.protects ?? [run.environment], people);
  return { ...reported, own: starter === undefined ? [] : [starter] };
}

/** Like {@link reportedApprovers}, for an action without a run, such as a vote on a hold. */
export function reportedApproversIn(
  eligible: EligibleApprovers,
  policy: Policy,
  environments: readonly string[],
  people: readonly Person[],
): EligibleApprovers {
  const namesApprovers =
    eligible.required > 1 ||
    eligible.approvers.some((listed) => listed !== undefined) ||
    (eligible.reviews ?? []).length > 0 ||
    environments.some((environment) => environmentPolicy(policy, environment).forbidsSelf);
  const channels = channelsOf(policy, environments);
  return {
    ...eligible,
    permissions: new Map(people.map(({ name }) => [name.toLowerCase(), 'maintain'])),
    allowSelf: eligible.allowSelf || !namesApprovers,
    earlierAuthors: [],
    channelRefusal({ ci }, verdict) {
      if (verdict === 'reject') return undefined;
      if (channels) return `\`approval_channels\` of ${environments.join(', ')} allows no approval by a CI job.`;
      return namesApprovers && ci?.role === 'actor'
        ? `lockkeeper.yaml limits who may approve, but ${ci.host} did not report who let this job run.`
        : undefined;
    },
  };
}
