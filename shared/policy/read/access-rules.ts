/** Cross-field rules for roles, identities and secrets. Most keep what a plan may read apart from what an apply may write. */
import { isPlainMap } from '../../json/json-value.ts';
import { roleTimeLimitMs } from '../../model/iac/role-time-limit.ts';
import { quoted } from '../../text/quoted.ts';
import type { Path } from '../../yaml/path.ts';
import { durationMs } from '../schema/fields.ts';
import { aboutPath, type PolicyCheck, selectStrings, selectValues } from './policy-check.ts';

export function validateAccess(check: PolicyCheck): void {
  for (const { path } of selectValues(check.root, ['environments', '*'])) {
    validateRoles(check, [...path, 'stacks']);
    validateReadSecrets(check, path);
    for (const cloud of ['google', 'azure'] as const) validateCloud(check, [...path, 'stacks'], cloud);
  }
}

const keyOf = ({ path }: { readonly path: Path }): string => String(path.at(-1));

function validateReadSecrets({ root, refuse, warn }: PolicyCheck, environment: Path): void {
  const entries = selectStrings(root, [...environment, 'read_secrets', '*']);
  // On an installation, `env://NAME` is this secret of Secrets Manager.
  const own = `aws-sm://lockkeeper/${String(environment.at(-1))}/`;
  const canonical = (address: string): string => address.replace(own, 'env://');
  const ofRelease = [
    ...entries.map(keyOf),
    ...selectStrings(root, [...environment, 'stacks', 'secrets', '*']).map(({ value }) => value),
    ...selectValues(root, [...environment, 'read_credentials', '*']).map((credential) => `env://${keyOf(credential)}`),
    ...selectStrings(root, [...environment, 'credentials', '*']).map(({ value }) => `env://${value}`),
  ].map(canonical);
  for (const { path, value } of entries) {
    if (canonical(keyOf({ path })) === canonical(value))
      warn(
        path,
        aboutPath(path, 'anyone who can push a branch can read this secret of the release: make sure it only reads'),
      );
    else if (ofRelease.includes(canonical(value)))
      refuse(path, `the release uses ${quoted(value)} too: use a separate, read-only secret`);
  }
}

const clouds = {
  google: {
    identity: 'service_account',
    variables: /^(GOOGLE_(\w*CREDENTIALS|CLOUD_KEYFILE_JSON|OAUTH_ACCESS_TOKEN)|GCLOUD_KEYFILE_JSON)$/,
  },
  azure: {
    identity: 'client_id',
    variables: /^(ARM|AZURE)_(CLIENT_\w+|TENANT_ID|USE_OIDC|OIDC_\w+|FEDERATED_TOKEN_FILE)$/,
  },
} as const;

function validateCloud({ root, refuse, warn }: PolicyCheck, stacks: Path, cloud: keyof typeof clouds): void {
  const { identity, variables } = clouds[cloud];
  const text = (...path: string[]): string | undefined => selectStrings(root, [...stacks, ...path])[0]?.value;
  const [block] = selectValues(root, [...stacks, cloud]);
  if (!block) return;
  const [planRole, applyRole] = [text('plan_role'), text('apply_role')];
  if (planRole === undefined || applyRole === undefined)
    return void refuse(block.path, 'AWS issues the tokens to roles: add `plan_role` and `apply_role`');
  if (planRole === applyRole)
    return void refuse(
      block.path,
      'a plan could sign in as an apply: use different roles for `plan_role` and `apply_role`',
    );
  for (const variable of ['env', 'secrets'].flatMap((map) => selectValues(root, [...stacks, map, '*'])))
    if (variables.test(keyOf(variable)))
      refuse(variable.path, `this variable conflicts with the sign-in of ${quoted(cloud)}: remove one of them`);
  const [path, ofPlan] = [[...block.path, `plan_${identity}`], text(cloud, `plan_${identity}`)];
  const shared = 'plans, including those of pull requests, get the access of applies: use a read-only identity';
  if (ofPlan !== undefined && ofPlan === text(cloud, `apply_${identity}`)) warn(path, aboutPath(path, shared));
}

/** A role's credentials replace the tool's own AWS key, and expire. */
function validateRoles({ root, warn }: PolicyCheck, stacks: Path): void {
  const settings = selectValues(root, stacks)[0]?.value;
  if (!isPlainMap(settings) || !(settings['plan_role'] ?? settings['apply_role'])) return;
  const interrupted = `under a role the tool is interrupted after ${roleTimeLimitMs / 60_000} minutes, before its credentials expire: lower \`time_limit\``;
  if (durationMs(String(settings['time_limit'])) > roleTimeLimitMs) warn([...stacks, 'time_limit'], interrupted);
  for (const { path } of ['env', 'secrets'].flatMap((map) => selectValues(root, [...stacks, map, 'AWS_ACCESS_KEY_ID'])))
    warn(path, 'the role’s credentials replace this key: remove the key, or the role');
}
