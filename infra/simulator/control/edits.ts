import type { z } from 'zod';
import { clerkEdits } from '../clerk/edits.ts';
import { cloudflareEdits } from '../cloudflare/edits.ts';
import { githubEdits } from '../github/edits.ts';
import { launchDarklyEdits } from '../launchdarkly/edits.ts';
import { neonEdits } from '../neon/edits.ts';
import { netlifyEdits } from '../netlify/edits.ts';
import { planetScaleEdits } from '../planetscale/edits.ts';
import { restEdits } from '../rest/edits.ts';
import { supabaseEdits } from '../supabase/edits.ts';
import { vercelEdits } from '../vercel/edits.ts';

export const edits = {
  ...neonEdits,
  ...vercelEdits,
  ...clerkEdits,
  ...netlifyEdits,
  ...cloudflareEdits,
  ...launchDarklyEdits,
  ...supabaseEdits,
  ...planetScaleEdits,
  ...githubEdits,
  ...restEdits,
} as const;

export type EditName = keyof typeof edits;
export type EditInput<Name extends EditName> = z.input<(typeof edits)[Name]['input']>;
export type EditOutput<Name extends EditName> = ReturnType<(typeof edits)[Name]['apply']>;
