import { codedError } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { isProtected } from '../policy.ts';

/** @throws LockkeeperError POLICY_DENIED in a protected environment. */
export function authorizeExec(policy: Policy, environment: string): void {
  // mutation-point: exec.unprotected-only
  if (!isProtected(policy, environment)) return;
  throw codedError(
    'POLICY_DENIED',
    `exec gives out no outputs of the protected environment ${environment}.`,
    'Select a preview. To run a program in a protected environment, add a `command.run` line, which needs approval.',
  );
}
