/** Tells the line jobs, which cannot read the policy, which roles sign their requests to AWS. */
import type { ActiveLine } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { awsRolesOf, signedAccount } from '../../policy/authorize/aws-roles.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import { policyIfValid } from '../../store/repositories/load-policy.ts';

type Uses = readonly Pick<ActiveLine, 'adapter' | 'provider'>[];

const signs = (uses: Uses): boolean => uses.some((use) => signedAccount(use) !== undefined);

/** @param uses the run's lines and ledger entries. */
export const signingRoles = (policy: Policy, run: Run, uses: Uses): Pick<RunSettings, 'awsRoles'> =>
  signs(uses) ? { awsRoles: awsRolesOf(environmentPolicy(policy, run.environment)) } : {};

/** Without a valid policy, the lines that need a role fail and the others are still removed. */
export async function signingRolesOfRemoval(
  ports: Pick<Ports, 'codeHost' | 'timing'>,
  run: Run,
  ledger: readonly LedgerLine[],
  known: Policy | undefined,
): Promise<Pick<RunSettings, 'awsRoles'>> {
  const entries = ledger.flatMap((line) => line.entries);
  // A retired repository has no policy.
  if (!signs(entries) || hasPurpose(run, 'retire')) return {};
  const policy =
    known ??
    (await policyIfValid(ports, run.repository).catch((error: unknown) => {
      // While the code host is down, an approved removal keeps the roles that it was planned with.
      if (!run.settings.awsRoles) throw error;
      return undefined;
    }));
  return policy ? signingRoles(policy, run, entries) : {};
}
