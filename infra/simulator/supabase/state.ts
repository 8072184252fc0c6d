import { z } from 'zod';
import type { SimContext } from '../kit/context.ts';
import { mixed, uuid } from '../kit/ids.ts';
import { milliseconds, unknownProjects } from '../kit/settings.ts';

export const settings = z.strictObject({
  unknownProjects,
  /** A new branch starts in the first half of this time and migrates in the second. Services need a quarter more. */
  provisionMs: milliseconds,
  outcome: z.enum(['ready', 'INIT_FAILED', 'MIGRATIONS_FAILED']),
  /** Turns off the rate limit. */
  unlimited: z.boolean().optional(),
  /** The token may not reveal API keys. */
  scopedToken: z.boolean().optional(),
});

export interface SupabaseState {
  /** Projects by ref, including those of branches. */
  readonly projects: Record<string, { allowList: string | null; readonly secret: string }>;
  branches: SupabaseBranch[];
  /** Refs of deleted projects and branches. */
  removed?: readonly string[];
  readonly settings: z.output<typeof settings>;
}

export type Context = SimContext<SupabaseState>;

export interface SupabaseBranch {
  readonly id: string;
  name: string;
  /** Equals `parent` for the default branch. */
  readonly ref: string;
  readonly parent: string;
  persistent: boolean;
  paused?: boolean;
  size?: string | undefined;
  gitBranch?: string | undefined;
  readonly createdAt: number;
}

export const demoSupabaseProject = 'abcdefghijklmnopqrst';

export const demoSupabase = (): SupabaseState => ({
  settings: { unknownProjects: 'refuse', provisionMs: 20_000, outcome: 'ready' },
  projects: { [demoSupabaseProject]: { allowList: null, secret: 'pr0duct10nS3cr3t' } },
  branches: [
    {
      id: '5d0c7a52-1f3e-4b8a-a6c4-90e2b7d1f348',
      name: 'main',
      ref: demoSupabaseProject,
      parent: demoSupabaseProject,
      persistent: false,
      createdAt: 0,
    },
  ],
});

/** A project's first branch becomes its default branch, whatever was asked for. */
export function addBranch({ state, source }: Context, parent: string, name: string, createdAt: number): SupabaseBranch {
  const isFirst = !state.branches.some((one) => one.parent === parent);
  const ref = isFirst ? parent : mixed(source, 20).toLowerCase().replace(/\d/g, 'x');
  const branch = { id: uuid(source), name, ref, parent, persistent: false, createdAt };
  state.projects[ref] ??= { allowList: null, secret: mixed(source, 24) };
  state.branches.push(branch);
  return branch;
}

export function removeBranch(state: SupabaseState, { ref }: SupabaseBranch): void {
  state.branches = state.branches.filter((one) => one.ref !== ref);
  delete state.projects[ref];
  state.removed = [...(state.removed ?? []), ref];
}
