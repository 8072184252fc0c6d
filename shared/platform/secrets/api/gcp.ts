import { sign } from 'node:crypto';
import { z } from 'zod';
import type { ReferenceTo } from '../../../secrets/reference.ts';
import { gcpPayload } from './gcp-payload.ts';
import { LookupFailed, parseJson, type Session } from './session.ts';

const setting = 'LOCKKEEPER_GCP_CREDENTIALS';
const tokenUrl = 'https://oauth2.googleapis.com/token';
const serviceAccountKey = z.object({ client_email: z.string(), private_key: z.string() });
const grant = z.object({ access_token: z.string().min(1) });

export async function readGcp(session: Session, { project, name, version }: ReferenceTo<'gcp-sm'>): Promise<string> {
  const body = new URLSearchParams({ grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', assertion: await signAssertion(session) });
  const token = await session.accessToken(async () => (await session.json(tokenUrl, grant, { method: 'POST', body })).access_token);
  const url = `https://secretmanager.googleapis.com/v1/projects/${project}/secrets/${name}/versions/${version}:access`;
  const { text } = await session.json(url, gcpPayload, { headers: { authorization: `Bearer ${token}` } });
  if (text === undefined) throw new LookupFailed('the secret is not UTF-8 text');
  return text;
}

async function signAssertion(session: Session): Promise<string> {
  const key = parseJson(await session.credential(setting), serviceAccountKey);
  if (!key) throw new LookupFailed(`${setting} must be a service account key in JSON format`);
  const iat = Math.floor(session.now() / 1000);
  const claims = { iss: key.client_email, scope: 'https://www.googleapis.com/auth/cloud-platform', aud: tokenUrl, iat, exp: iat + 600 };
  const unsigned = [{ alg: 'RS256', typ: 'JWT' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  try {
    return `${unsigned}.${session.protect(sign('sha256', Buffer.from(unsigned), session.protect(key.private_key)).toString('base64url'))}`;
  } catch {
    throw new LookupFailed(`the private key in ${setting} is not valid PEM`);
  }
}
