/** Workload identity federation: Google exchanges a signed AWS GetCallerIdentity request for a token, so no key is stored. */
import { z } from 'zod';
import { cloudScope } from '../../../secrets/google-key.ts';
import { explain, LookupFailed, type Session } from './session.ts';

const awsRequestType = 'urn:ietf:params:aws:token-type:aws4_request';

/** The file from `gcloud iam workload-identity-pools create-cred-config --aws`. Its other URLs are ignored, so tokens go only to Google. */
export const federationConfig = z.object({
  type: z.literal('external_account'),
  audience: z.string().regex(/^\/\/iam\.googleapis\.com\/[\w/-]+$/),
  subject_token_type: z.literal(awsRequestType),
  service_account_impersonation_url: z
    .string()
    .regex(
      /^https:\/\/iamcredentials\.googleapis\.com\/v1\/projects\/-\/serviceAccounts\/[\w.@-]+:generateAccessToken$/,
    )
    .optional(),
});

export async function federatedToken(session: Session, config: z.infer<typeof federationConfig>): Promise<string> {
  const body = new URLSearchParams({
    grant_type: 'urn:ietf:params:oauth:grant-type:token-exchange',
    audience: config.audience,
    scope: cloudScope,
    requested_token_type: 'urn:ietf:params:oauth:token-type:access_token',
    subject_token_type: awsRequestType,
    subject_token: session.protect(await signedIdentityRequest(session, config.audience)),
  });
  const grant = z.object({ access_token: z.string().min(1) });
  const { access_token: token } = await session
    .json('https://sts.googleapis.com/v1/token', grant, { method: 'POST', body })
    .catch((error: unknown) => explain({ 400: whyRefused(error) })(error));
  if (config.service_account_impersonation_url === undefined) return token;
  const headers = { authorization: `Bearer ${session.protect(token)}`, 'content-type': 'application/json' };
  const request = { method: 'POST', headers, body: JSON.stringify({ scope: [cloudScope] }) };
  const { accessToken } = await session
    .json(config.service_account_impersonation_url, z.object({ accessToken: z.string().min(1) }), request)
    .catch(explain({ 403: 'the installation’s AWS role needs roles/iam.workloadIdentityUser on the service account' }));
  return accessToken;
}

/** By default the subject is the caller's ARN, which holds the generated names of both the role and the function. */
const whyRefused = (error: unknown): string =>
  error instanceof LookupFailed && error.responseMatches(/google\.subject exceeds/)
    ? "the installation’s AWS identity is longer than the 127 bytes that Google allows: set the pool provider’s attribute mapping to `google.subject=assertion.arn.extract('assumed-role/{role}/')`"
    : 'Google refused the installation’s AWS role: check that the pool provider’s account id and attribute condition admit the stack output RunControllerRoleArn';

/** Google sends this request to AWS. The audience is signed, so the request is valid for no other pool. */
async function signedIdentityRequest({ aws, now, protect }: Session, audience: string): Promise<string> {
  if (!aws) throw new LookupFailed('workload identity federation works only in an installation');
  const hostname = `sts.${await aws.region()}.amazonaws.com`;
  const query = { Action: 'GetCallerIdentity', Version: '2011-06-15' };
  const target = { host: hostname, 'x-goog-cloud-target-resource': audience };
  const request = { method: 'POST', protocol: 'https:', hostname, path: '/', query, headers: target };
  // The SDK adds this header, but Google's clients do not send it.
  const omitted = new Set(['x-amz-content-sha256']);
  const signed = await (await aws.signer()).sign(request, {
    signingService: 'sts',
    signingDate: new Date(now()),
    unsignableHeaders: omitted,
  });
  protect(signed.headers['authorization'] ?? '');
  const headers = Object.entries(signed.headers).flatMap(([key, value]) => (omitted.has(key) ? [] : [{ key, value }]));
  return encodeURIComponent(
    JSON.stringify({ url: `https://${hostname}?${new URLSearchParams(query)}`, method: 'POST', headers }),
  );
}
