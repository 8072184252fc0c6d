import { z } from 'zod';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import { identityFrom } from '../../plan/params/param.ts';

export const projectRef = z
  .string()
  .regex(/^[\w-]+$/, 'expected a project ref: the `<ref>` in `https://<ref>.supabase.co`');

/** What all Supabase ops share. A project ref has no aliases, so it serves as the identity. */
export const supabase = {
  adapter: 'supabase',
  credentials: [{ variable: 'SUPABASE_ACCESS_TOKEN', createAt: 'https://supabase.com/dashboard/account/tokens' }],
  baseUrl: { variable: 'SUPABASE_API_URL', default: 'https://api.supabase.com/v1' },
  provider: z.strictObject({ project: projectRef.describe('Project ref, as in `https://<ref>.supabase.co`.') }),
  identity: identityFrom('project'),
  writesEnvironment: () => undefined,
} satisfies Partial<Op>;

export const projectOf = (call: Pick<OpCall, 'identity'>): string => call.identity['project'] ?? '';
