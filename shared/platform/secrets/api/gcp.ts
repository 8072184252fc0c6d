import { sign } from 'node:crypto';
import { z } from 'zod';
import type { ReferenceTo } from '../../../secrets/reference.ts';
import { epochSeconds } from '../../../time/timestamps.ts';
import { cloudScope, federatedToken, federationConfig } from './gcp-federation.ts';
import { gcpPayload } from './gcp-payload.ts';
import { explain, LookupFailed, parseJson, type Session } from './session.ts';

const setting = 'LOCKKEEPER_GCP_CREDENTIALS';
const tokenUrl = 'https://oauth2.googleapis.com/token';
const serviceAccountKey = z.object({ client_email: z.string(), private_key: z.string() });
const grant = z.object({ access_token: z.string().min(1) });

export async function readGcp(session: Session, { project, name, version }: ReferenceTo<'gcp-sm'>): Promise<string> {
  const credentials = parseJson(await session.credential(setting), z.union([serviceAccountKey, federationConfig]));
  if (!credentials)
    throw new LookupFailed(
      `${setting} must be a service account key or a workload identity configuration for AWS, in JSON format`,
    );
  const token = await session.accessToken(() =>
    'audience' in credentials ? federatedToken(session, credentials) : keyToken(session, credentials),
  );
  const url = `https://secretmanager.googleapis.com/v1/projects/${project}/secrets/${name}/versions/${version}:access`;
  const { text } = await session
    .json(url, gcpPayload, { headers: { authorization: `Bearer ${token}` } })
    .catch(explain({ 400: 'the version is disabled or destroyed, or the reference is invalid' }));
  if (text === undefined) throw new LookupFailed('the secret is not UTF-8 text');
  return text;
}

async function keyToken(session: Session, key: z.infer<typeof serviceAccountKey>): Promise<string> {
  const body = new URLSearchParams({
    grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer',
    assertion: signAssertion(session, key),
  });
  const refused = explain({
    400: `Google refused the key in ${setting}: check that the key and its service account are enabled`,
  });
  return (await session.json(tokenUrl, grant, { method: 'POST', body }).catch(refused)).access_token;
}

function signAssertion(session: Session, key: z.infer<typeof serviceAccountKey>): string {
  const iat = epochSeconds(session.now());
  const claims = { iss: key.client_email, scope: cloudScope, aud: tokenUrl, iat, exp: iat + 600 };
  const unsigned = [{ alg: 'RS256', typ: 'JWT' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  try {
    return `${unsigned}.${session.protect(sign('sha256', Buffer.from(unsigned), session.protect(key.private_key)).toString('base64url'))}`;
  } catch {
    throw new LookupFailed(`the private key in ${setting} is not valid PEM`);
  }
}
