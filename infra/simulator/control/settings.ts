import { z } from 'zod';
import { buildOutcomes } from '../netlify/state.ts';
import type { SimState } from '../state/world.ts';
import { branchOutcomes } from '../supabase/state.ts';

const pageSize = z.int().min(1).optional();
const provisionMs = z.number().min(0).optional();
const unknownProjects = z.enum(['refuse', 'make']).optional();

/** Provider behavior settings. Omitted keys are unchanged. */
export const settingsSchema = z.strictObject({
  neon: z.strictObject({ pageSize, operationMs: z.number().min(0).optional(), unknownProjects }).optional(),
  vercel: z
    .strictObject({
      pageSize,
      decryptLists: z.boolean().optional(),
      unpushedBranches: z.array(z.string()).optional(),
      anyBranch: z.boolean().optional(),
      hideProduction: z.boolean().optional(),
      enforceSensitive: z.enum(['refuse', 'convert']).optional(),
      listLagMs: z.number().min(0).optional(),
      promotionFails: z.boolean().optional(),
      refuseKeys: z.array(z.string()).optional(),
      builds: z.enum(['auto', 'never']).optional(),
      outcome: z.enum(['wait', 'READY', 'ERROR', 'CANCELED']).optional(),
      updateMs: z.number().min(0).optional(),
      outcomeMs: z.number().min(0).optional(),
      unknownProjects,
    })
    .optional(),
  clerk: z.strictObject({ pageSize, envelope: z.boolean().optional() }).optional(),
  netlify: z
    .strictObject({
      unknownProjects,
      outcome: z.enum(buildOutcomes).optional(),
      ignoreCommand: z.boolean().optional(),
      outcomeMs: z.number().min(0).optional(),
    })
    .optional(),
  cloudflare: z.strictObject({ unknownProjects }).optional(),
  launchdarkly: z
    .strictObject({
      unknownProjects,
      critical: z.array(z.string()).optional(),
      requireApproval: z.array(z.string()).optional(),
    })
    .optional(),
  supabase: z
    .strictObject({
      unknownProjects,
      provisionMs,
      outcome: z.enum(branchOutcomes).optional(),
      unlimited: z.boolean().optional(),
      scopedToken: z.boolean().optional(),
    })
    .optional(),
  planetscale: z.strictObject({ unknownProjects, provisionMs, pageSize }).optional(),
  github: z
    .strictObject({ pageSize, unlimited: z.boolean().optional(), tokenLagMs: z.number().min(0).optional() })
    .optional(),
  rest: z
    .strictObject({
      pageSize,
      envelope: z.boolean().optional(),
      readyMs: z.number().min(0).optional(),
      outcome: z.enum(['ready', 'failed']).optional(),
      unique: z.array(z.string()).optional(),
      existsStatus: z.int().min(400).max(599).optional(),
      goneStatus: z.int().min(400).max(599).optional(),
      hidden: z.array(z.string()).optional(),
      once: z.array(z.string()).optional(),
    })
    .optional(),
});

export type SettingsInput = z.input<typeof settingsSchema>;

export function applySettings(world: SimState, input: SettingsInput): void {
  const given = settingsSchema.parse(input);
  for (const name of settingsSchema.keyof().options) Object.assign(world[name].settings, present(given[name]));
}

function present(given: Record<string, unknown> | undefined): Record<string, unknown> {
  return Object.fromEntries(Object.entries(given ?? {}).filter(([, value]) => value !== undefined));
}
