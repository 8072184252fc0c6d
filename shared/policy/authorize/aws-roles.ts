/** Which roles may sign a line's requests to AWS. */
import { definedFields } from '../../json/defined-fields.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { AwsRoles } from '../../model/config/aws-roles.ts';
import type { EnvironmentPolicy } from '../../model/config/policy.ts';
import { quoted } from '../../text/quoted.ts';
import { policyPath } from '../policy.ts';

/** An installation may assume only roles with such a name. Its own roles, and the one that a CI job signs in with, are named otherwise. */
const rolePrefix = 'lockkeeper-stack-';

/** A line or a ledger entry. */
interface ProviderUse {
  readonly adapter: string;
  readonly provider: Readonly<Record<string, unknown>>;
}

type RoleSettings = Pick<EnvironmentPolicy, 'aws' | 'stacks'>;

export const awsRolesOf = ({ aws, stacks }: RoleSettings): AwsRoles =>
  aws ?? definedFields({ plan: stacks?.planRole, apply: stacks?.applyRole });

/** The AWS account that the requests go to, if they are signed. */
export function signedAccount({ adapter, provider }: ProviderUse): string | undefined {
  if (adapter === 'aws') return String(provider['account']);
  const apis = adapter === 'http' || adapter === 'manual' ? Object.values(provider).filter(isPlainMap) : [];
  const signed = apis.find(({ auth }) => isPlainMap(auth) && auth['aws_sigv4'] !== undefined);
  return signed && String(signed['account']);
}

/** Why `role` cannot sign for `account`, with the next step. */
export function roleRefusal(role: string | undefined, account: string, environment: string): string | undefined {
  const place = `${quoted(`environments.${environment}.aws`)} in ${policyPath}`;
  if (role === undefined)
    return `requests to AWS are signed only with the policy’s roles; set \`plan_role\` and \`apply_role\` under ${place}`;
  const [owner, name = ''] = role.split(':').slice(4);
  if (!name.startsWith(`role/${rolePrefix}`))
    return `the role ${role} may not sign requests; name one that starts with ${quoted(rolePrefix)} and has no path under ${place}`;
  if (owner === account) return undefined;
  return `the role ${role} is not in the line’s AWS account ${account}; correct \`account\` in the provider block, or name that account’s roles under ${place}`;
}

/** Checks both roles, so that a missing one stops the run before its first write. */
export function deniedRoles(line: ProviderUse, settings: RoleSettings & { readonly environment: string }): string[] {
  const account = signedAccount(line);
  if (account === undefined) return [];
  const { plan, apply } = awsRolesOf(settings);
  return [plan, apply].flatMap((role) => roleRefusal(role, account, settings.environment) ?? []).slice(0, 1);
}
