import { z } from 'zod';
import type { CredentialSpec } from '../../http/credential.ts';
import type { OpCall } from '../../model/op/call.ts';

export const credential: CredentialSpec = {
  variable: 'NEON_API_KEY',
  createAt: 'https://console.neon.tech/app/settings/api-keys',
};
export const baseUrl = { variable: 'NEON_API_URL', default: 'https://console.neon.tech/api/v2' };

/** A Neon project has no aliases, so the configured id serves as its identity. */
export const provider = z.strictObject({
  project: z.string().min(1).describe('Project ID, as shown in the Neon console URL.'),
});

export type NeonCall = Pick<OpCall, 'http' | 'identity'>;
export const projectOf = (call: NeonCall): string => call.identity['project'] ?? '';
