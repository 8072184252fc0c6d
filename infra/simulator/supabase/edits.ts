import { z } from 'zod';
import { editsOf, entryOrThrow, findOrThrow } from '../kit/edit.ts';
import { addBranch, type Context, demoSupabaseProject, removeBranch, type SupabaseBranch } from './state.ts';

const edit = editsOf<Context>();
const branch = z.string();
const project = z.string().default(demoSupabaseProject);

/** Simulated user actions in Supabase's dashboard. */
export const supabaseEdits = {
  'supabase.create': edit(z.strictObject({ project, branch }), (input, ctx) => ({
    ref: addBranch(ctx, input.project, input.branch, 0).ref,
  })),
  'supabase.update': edit(
    z.strictObject({
      branch,
      name: z.string().optional(),
      persistent: z.boolean().optional(),
      paused: z.boolean().optional(),
    }),
    ({ branch: name, ...changes }, ctx) => ({ ref: Object.assign(branchIn(ctx, name), changes).ref }),
  ),
  'supabase.delete': edit(z.strictObject({ branch }), (input, ctx) => {
    removeBranch(ctx.state, branchIn(ctx, input.branch));
  }),
  'supabase.deleteProject': edit(z.strictObject({ project }), (input, { state }) => {
    for (const one of state.branches.filter(({ parent }) => parent === input.project)) removeBranch(state, one);
  }),
  'supabase.redirects': edit(z.strictObject({ project, list: z.string() }), (input, { state }) => {
    entryOrThrow('project', state.projects, input.project).allowList = input.list;
  }),
} as const;

const branchIn = ({ state }: Context, name: string): SupabaseBranch =>
  findOrThrow(`branch ${name}`, state.branches, (one) => one.name === name);
