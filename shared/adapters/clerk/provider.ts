import { z } from 'zod';
import type { CredentialSpec } from '../../http/credential.ts';
import type { OpCall } from '../../model/op/call.ts';
import { path } from '../http/path.ts';
import { get } from '../http/requests.ts';

export const credential: CredentialSpec = {
  variable: 'CLERK_SECRET_KEY',
  createAt: 'https://dashboard.clerk.com/last-active?path=api-keys',
};
export const baseUrl = { variable: 'CLERK_API_URL', default: 'https://api.clerk.com/v1' };

/** No settings are needed: the secret key identifies the instance. */
export const provider = z.strictObject({});

const instance = z.object({ id: z.string().min(1) });

/** Returns the id of the key's Clerk instance. A digest of the key would also distinguish instances, but would change every resource's identity on rotation. */
export async function identity(call: Pick<OpCall, 'http'>): Promise<Record<string, string>> {
  const { id } = await get(call, path`/instance`, instance);
  return { instance: id };
}
