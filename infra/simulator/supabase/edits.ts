import { z } from 'zod';
import { edit } from '../control/edit.ts';
import { findOrThrow } from '../control/lookup.ts';
import type { SimContext } from '../state/world.ts';
import { addBranch, demoSupabaseProject, removeBranch, type SupabaseBranch } from './state.ts';

const branch = z.string();
const project = z.string().default(demoSupabaseProject);

/** Simulated user actions in Supabase's dashboard. */
export const supabaseEdits = {
  'supabase.create': edit(z.strictObject({ project, branch }), (input, { world }) => ({
    ref: addBranch(world, input.project, input.branch, 0).ref,
  })),
  'supabase.update': edit(
    z.strictObject({
      branch,
      name: z.string().optional(),
      persistent: z.boolean().optional(),
      paused: z.boolean().optional(),
    }),
    ({ branch: name, ...changes }, scene) => ({
      ref: Object.assign(branchIn(scene, name), changes).ref,
    }),
  ),
  'supabase.delete': edit(z.strictObject({ branch }), (input, scene) => {
    removeBranch(scene.world.supabase, branchIn(scene, input.branch));
    return {};
  }),
  'supabase.deleteProject': edit(z.strictObject({ project }), (input, { world: { supabase } }) => {
    for (const one of supabase.branches.filter(({ parent }) => parent === input.project)) removeBranch(supabase, one);
    return {};
  }),
  'supabase.redirects': edit(z.strictObject({ project, list: z.string() }), (input, { world }) => {
    const [, found] = findOrThrow(
      `project ${input.project}`,
      Object.entries(world.supabase.projects),
      ([ref]) => ref === input.project,
    );
    found.allowList = input.list;
    return {};
  }),
} as const;

const branchIn = ({ world }: SimContext, name: string): SupabaseBranch =>
  findOrThrow(`branch ${name}`, world.supabase.branches, (one) => one.name === name);
