/** AWS verifies which role a caller has assumed, but the caller chooses the session name. */

import type { Policy } from '../../model/config/policy.ts';
import { approverPaths, everyApprover } from '../every-approver.ts';
import { matchesPrincipal, parsePrincipal } from '../schema/principal.ts';
import { aboutPath, type PolicyCheck, selectStrings } from './policy-check.ts';

/** Only IAM Identity Center can assume these roles, and it sets the session name to the user name. */
const identityCenterSession = /:assumed-role\/AWSReservedSSO_/;

export const sessionNameRemedy =
  'Give each approver their own IAM role or user, or enforce the name in IAM and set `aws_name_enforced: true` on the approver (docs/reference/policy.md).';

/** Whether another person could have obtained this ARN by choosing its name: a session of a role that several approvers share, or a federated user. */
export function hasCallerChosenName(policy: Policy, caller: string): boolean {
  const approvers = everyApprover(policy);
  if (
    identityCenterSession.test(caller) ||
    approvers.some(({ aws = '', awsNameEnforced }) => awsNameEnforced && matchesPrincipal(aws, caller))
  )
    return false;
  if (caller.includes(':federated-user/')) return true;
  const family = parsePrincipal(caller)?.family;
  const sharing = approvers.filter(({ aws }) => aws !== undefined && parsePrincipal(aws)?.family === family);
  return new Set(sharing.map(({ github }) => github.toLowerCase())).size > 1;
}

/** Warns of each approver whom somebody else could impersonate that way. */
export function checkSessionNames({ root, warn }: PolicyCheck, policy: Policy): void {
  const why =
    'the caller chooses this session name, so others can use it; it cannot approve where `required` is 2 or more';
  for (const { path, value } of approverPaths.flatMap((approver) => selectStrings(root, [...approver, 'aws'])))
    if (hasCallerChosenName(policy, value)) warn(path, aboutPath(path, why), { hint: sessionNameRemedy });
}
