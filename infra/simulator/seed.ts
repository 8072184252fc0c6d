import { clerkIds } from './clerk/state.ts';
import { githubIds } from './github/seed.ts';
import { neonIds } from './neon/state.ts';
import { vercelIds } from './vercel/state.ts';

/** The seeded names and numbers that the demo's plan refers to. Other providers export theirs from `state.ts`. */
export const demo = { ...githubIds, ...neonIds, ...vercelIds, ...clerkIds } as const;
