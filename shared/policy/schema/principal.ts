/**
 * Matches policy ARNs to callers. A role is `arn:aws:iam::<account>:role/<path>/<name>`, but STS reports its callers as
 * `arn:aws:sts::<account>:assumed-role/<name>/<session>`. Ignoring the path is safe, because role names are unique within an account (IAM user
 * guide, "IAM identifiers").
 */

const part = '[\\w+=,.@-]';
const principalForms = {
  user: new RegExp(`^arn:(aws[a-z-]*):iam::(\\d{12}):user/((?:[!-~]+/)?${part}{1,64})$`),
  role: new RegExp(`^arn:(aws[a-z-]*):iam::(\\d{12}):role/(?:[!-~]+/)?(${part}{1,64})$`),
  session: new RegExp(`^arn:(aws[a-z-]*):sts::(\\d{12}):assumed-role/(${part}{1,64}/${part}{2,64})$`),
  federated: new RegExp(`^arn:(aws[a-z-]*):sts::(\\d{12}):federated-user/(${part}{2,32})$`),
} as const;

/** ARNs allowed in a policy: a user, a session, or a role (all its sessions). Root, groups and wildcards are not allowed. */
export const principalPattern = new RegExp(
  Object.values(principalForms)
    .map((form) => form.source)
    .join('|'),
);

/** A role and its sessions share a `family`. `one` is the session or user name, and is absent for a role. Returns undefined for an unsupported ARN. */
export function parsePrincipal(arn: string): { readonly family: string; readonly one?: string } | undefined {
  for (const [kind, form] of Object.entries(principalForms)) {
    const [, partition, account, name] = form.exec(arn) ?? [];
    if (name === undefined) continue;
    const [role = name, session] = kind === 'session' ? name.split('/') : [name];
    const family = `${partition}:${account}:${kind === 'session' ? 'role' : kind}:${role}`;
    return kind === 'role' ? { family } : { family, one: session ?? name };
  }
  return undefined;
}

/** Whether `caller` is the configured principal or a session of the configured role. */
export function matchesPrincipal(configured: string, caller: string): boolean {
  const [wanted, found] = [parsePrincipal(configured), parsePrincipal(caller)];
  if (wanted === undefined || found?.one === undefined) return false;
  return wanted.family === found.family && (wanted.one === undefined || wanted.one === found.one);
}
