import { z } from 'zod';
import type { CredentialSpec } from '../../http/credential.ts';
import type { Op } from '../../model/op/op.ts';
import { identityFrom } from '../../plan/params/param.ts';

const createAt = 'https://app.planetscale.com/~/settings/service-tokens';
const token: CredentialSpec = { variable: 'PLANETSCALE_SERVICE_TOKEN', createAt };
const tokenId: CredentialSpec = { variable: 'PLANETSCALE_SERVICE_TOKEN_ID', createAt };

export const slugRule = 'expected a name of letters, digits, dashes and underscores, as in `pr-7`';
export const slug = z.string().regex(/^[\w-]+$/, slugRule);

/** What all PlanetScale ops share. The API addresses databases by name only, so the names serve as the identity. */
export const planetscale = {
  adapter: 'planetscale',
  credentials: [token, tokenId],
  authorization: (credential) => `${credential(tokenId)}:${credential(token)}`,
  baseUrl: { variable: 'PLANETSCALE_API_URL', default: 'https://api.planetscale.com/v1' },
  provider: z.strictObject({
    organization: slug.describe('Organization name, as in the dashboard URL.'),
    database: slug.describe('Database name.'),
  }),
  identity: identityFrom('organization', 'database'),
  writesEnvironment: () => undefined,
} satisfies Partial<Op>;
