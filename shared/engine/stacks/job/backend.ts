import { together } from '../../../async/together.ts';
import { stackTool } from '../../../iac/stack-tools.ts';
import { runScope } from '../../../model/run/run.ts';
import { readClaim } from '../../../store/lease/claim.ts';
import { scopeKey } from '../../../table/keys.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';
import { type ResolvedStack, stackIdentity } from './job.ts';

/**
 * Tells apart the states of one root that the policy selects through `TF_CLI_ARGS_init`. Ledgers hold such stacks under the plain identity, so the
 * first backend to claim it keeps it, and only the others get a suffix. Scopes with the same backend still compete for one claim.
 */
export async function withPolicyBackend(
  { ports, run }: Pick<InspectContext, 'ports' | 'run'>,
  resolved: ResolvedStack,
): Promise<ResolvedStack> {
  const { given, identity } = resolved;
  if (
    given.backends === undefined ||
    !stackTool(resolved.stack.tool).takesPolicyBackend ||
    resolved.stack.root.backend !== undefined
  )
    return resolved;
  const backend = given.backends[run.environment] ?? 'default';
  const stack = { ...resolved.stack, root: { ...resolved.stack.root, backend } };
  const suffixed = { ...resolved, stack, identity: stackIdentity(identity.adapter, identity.account, stack) };
  const [plainClaim, suffixedClaim] = await together([readClaim(ports, identity), readClaim(ports, suffixed.identity)]);
  if (plainClaim?.scope === runScope(run)) return resolved;
  if (suffixedClaim !== undefined) return suffixed;
  const isOwnedIn = (environment: string): boolean =>
    plainClaim?.scope.startsWith(
      scopeKey({ repository: run.repository.id, plan: run.plan.name, environment, scope: '' }),
    ) === true;
  return Object.entries(given.backends).some(([environment, other]) => other !== backend && isOwnedIn(environment))
    ? suffixed
    : resolved;
}
