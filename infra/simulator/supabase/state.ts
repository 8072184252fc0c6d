import { mixed, type Source, uuid } from '../state/ids.ts';

export interface SupabaseState {
  /** Projects by ref, including those of branches. */
  readonly projects: Record<string, { allowList: string | null; readonly secret: string }>;
  branches: SupabaseBranch[];
  /** Refs of deleted projects and branches. */
  removed?: readonly string[];
  readonly settings: {
    unknownProjects: 'refuse' | 'make';
    /** A new branch spends the first half of this time starting, and the second half on migrations. Its services need a quarter more. */
    provisionMs: number;
    /** Turns off the rate limit. */
    unlimited?: boolean;
    /** The token may not reveal API keys. */
    scopedToken?: boolean;
    outcome: (typeof branchOutcomes)[number];
  };
}

export const branchOutcomes = ['ready', 'INIT_FAILED', 'MIGRATIONS_FAILED'] as const;

export interface SupabaseBranch {
  readonly id: string;
  name: string;
  /** Equals `parent` for the default branch. */
  readonly ref: string;
  readonly parent: string;
  persistent: boolean;
  paused?: boolean;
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
export function addBranch(
  { supabase, source }: { supabase: SupabaseState; source: Source },
  parent: string,
  name: string,
  createdAt: number,
): SupabaseBranch {
  const isFirst = !supabase.branches.some((one) => one.parent === parent);
  const ref = isFirst ? parent : mixed(source, 20).toLowerCase().replace(/\d/g, 'x');
  const branch = { id: uuid(source), name, ref, parent, persistent: false, createdAt };
  supabase.projects[ref] ??= { allowList: null, secret: mixed(source, 24) };
  supabase.branches.push(branch);
  return branch;
}

export function removeBranch(state: SupabaseState, { ref }: SupabaseBranch): void {
  state.branches = state.branches.filter((one) => one.ref !== ref);
  delete state.projects[ref];
  state.removed = [...(state.removed ?? []), ref];
}
