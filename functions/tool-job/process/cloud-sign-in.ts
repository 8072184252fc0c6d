/** Hands a job's identity tokens to the client libraries of Google Cloud and Azure. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CloudIdentities } from '../../../shared/model/config/cloud-access.ts';

type Variables = Record<string, string>;

/**
 * Writes the tokens to files in `folder`, and returns the variables that name them. Files and variables stay out of a
 * saved plan, unlike backend settings, so an apply never uses the plan's identity.
 * @param folder outside the checkout and `TMPDIR`, whose new files are saved with the plan.
 */
export function writeSignIn({ google, azure }: CloudIdentities, folder: string): Variables {
  function write(name: string, content: string): string {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(join(folder, name), content, { mode: 0o600 });
    return join(folder, name);
  }
  return {
    ...(google && googleVariables(write('google.json', externalAccount(google, write('google.jwt', google.token))))),
    ...(azure && azureVariables(azure, write('azure.jwt', azure.token))),
  };
}

/** https://google.aip.dev/auth/4117 */
function externalAccount({ provider, serviceAccount }: NonNullable<CloudIdentities['google']>, file: string): string {
  const accounts = 'https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts';
  return JSON.stringify({
    type: 'external_account',
    audience: `//iam.googleapis.com/${provider}`,
    subject_token_type: 'urn:ietf:params:oauth:token-type:jwt',
    token_url: 'https://sts.googleapis.com/v1/token',
    credential_source: { file },
    service_account_impersonation_url: serviceAccount && `${accounts}/${serviceAccount}:generateAccessToken`,
  });
}

/** The second is for `gcloud`. */
const googleVariables = (file: string): Variables => ({
  GOOGLE_APPLICATION_CREDENTIALS: file,
  CLOUDSDK_AUTH_CREDENTIAL_FILE_OVERRIDE: file,
});

/** Providers and the `azurerm` backend read `ARM_…`. The Azure SDKs, and the backends that are built on them, read `AZURE_…`. */
const azureVariables = ({ tenantId, clientId }: NonNullable<CloudIdentities['azure']>, file: string): Variables => ({
  ARM_USE_OIDC: 'true',
  ARM_TENANT_ID: tenantId,
  ARM_CLIENT_ID: clientId,
  ARM_OIDC_TOKEN_FILE_PATH: file,
  AZURE_TENANT_ID: tenantId,
  AZURE_CLIENT_ID: clientId,
  AZURE_FEDERATED_TOKEN_FILE: file,
});

/** Each cloud's refusals, with the next step. Azure also uses Google's error names, so it comes first. */
const refusals: readonly (readonly [keyof CloudIdentities, RegExp, string])[] = [
  [
    'azure',
    /AADSTS(70021[123]?|70025)\b/,
    'Azure refused the identity token: give the client a federated credential with the account’s issuer and the role’s ARN as subject.',
  ],
  ['azure', /AADSTS(700016|90002)\b/, 'Azure does not know the client or tenant: check the ids in `stacks.azure`.'],
  [
    'google',
    /iam\.serviceAccounts\.getAccessToken/,
    'Google Cloud refused the service account: grant the role `roles/iam.workloadIdentityUser` on it.',
  ],
  [
    'google',
    /\b(invalid_grant|invalid_target|unauthorized_client)\b/,
    'Google Cloud refused the identity token: check the name, issuer, audience and condition of `stacks.google.provider`.',
  ],
];

/** A failure's message, with the next step if the tool's output shows that a cloud refused the sign-in. */
export function withSignInAdvice(message: string, identities: CloudIdentities | undefined, output: string): string {
  const advice = refusals.find(([cloud, pattern]) => identities?.[cloud] && pattern.test(output))?.[2];
  return advice === undefined ? message : `${message} ${advice}`;
}
