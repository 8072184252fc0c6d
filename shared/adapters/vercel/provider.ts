import { z } from 'zod';
import type { CredentialSpec } from '../../http/credential.ts';
import type { OpCall } from '../../model/op/call.ts';

export const credential: CredentialSpec = {
  variable: 'VERCEL_TOKEN',
  createAt: 'https://vercel.com/account/settings/tokens',
};
export const baseUrl = { variable: 'VERCEL_API_URL', default: 'https://api.vercel.com' };

export const provider = z.strictObject({
  project: z.string().min(1).describe('Project ID or name.'),
  team: z.string().min(1).optional().describe("Team ID or slug. Default: the token's default team."),
});

export type VercelCall = Pick<OpCall, 'http' | 'provider' | 'identity'>;
export const projectOf = (call: VercelCall): string => call.identity['project'] ?? '';

/**
 * Vercel uses different query parameters for a team id and a slug. Without `team`, this names the project's owner: a token with another
 * default team would get a 404, as if the project were deleted.
 */
export function teamQuery(call: Pick<OpCall, 'provider'> & Partial<Pick<OpCall, 'identity'>>): Record<string, string> {
  const owner = call.identity?.['team'];
  const team = call.provider['team'] ?? (owner?.startsWith('team_') ? owner : undefined);
  if (team === undefined) return {};
  return String(team).startsWith('team_') ? { teamId: String(team) } : { slug: String(team) };
}
