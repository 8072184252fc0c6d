import type { Problem } from '../../errors/error.ts';
import type { Plan } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { didYouMean } from '../../text/nearest.ts';
import { quoted } from '../../text/quoted.ts';
import { environmentPolicy } from '../policy.ts';
import { policyPath } from '../policy-file.ts';

/** Warns where `after` names an environment that the plan lacks. Each file is valid by itself. */
export const planReferenceWarnings = (policy: Policy, plan: Plan): Problem[] =>
  plan.environments.flatMap((name) => unknownUpstream(policy, plan, name));

function unknownUpstream(policy: Policy, { environments }: Plan, name: string): Problem[] {
  const upstream = environmentPolicy(policy, name).after?.environment;
  if (upstream === undefined || environments.includes(upstream)) return [];
  const lacking = `${quoted(upstream)}, which the plan does not declare${didYouMean(upstream, environments)}`;
  return [
    {
      code: 'POLICY_DOUBTFUL',
      message: `${policyPath}: ${name} comes after ${lacking}: no commit can reach ${name}.`,
      hint: 'Correct `after.environment`, or add that environment to the plan’s `environments`.',
    },
  ];
}
