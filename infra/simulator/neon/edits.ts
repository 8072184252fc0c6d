import { z } from 'zod';
import { editsOf, findOrThrow, pick, takeOut } from '../kit/edit.ts';
import { numeric } from '../kit/ids.ts';
import { createBranch, dropBranch, password } from './branches.ts';
import type { Context, NeonBranch, NeonProject } from './state.ts';

const edit = editsOf<Context>();
const project = z.string().optional();
/** A branch by name or id. */
const branch = z.string();

/** Simulated user actions in Neon's console. */
export const neonEdits = {
  'neon.create': edit(
    z.strictObject({ project, name: z.string(), parent: branch.optional(), endpoint: z.boolean().default(true) }),
    (input, ctx) => {
      const owner = neonProject(ctx, input.project);
      return { id: grow(ctx, owner, input.name, input.parent, input.endpoint).id };
    },
  ),
  'neon.rename': edit(z.strictObject({ project, branch, to: z.string() }), (input, ctx) => {
    const found = branchIn(neonProject(ctx, input.project), input.branch);
    found.name = input.to;
    found.updatedAt = ctx.now;
    return { id: found.id };
  }),
  'neon.deleteProject': edit(z.strictObject({ project }), (input, ctx) => {
    takeOut(ctx.state.projects, neonProject(ctx, input.project));
  }),
  'neon.delete': edit(z.strictObject({ project, branch }), (input, ctx) => {
    const owner = neonProject(ctx, input.project);
    const found = branchIn(owner, input.branch);
    dropBranch(ctx, owner, found);
    return { id: found.id };
  }),
  /** Deletes and recreates the branch, giving it a new id and host. */
  'neon.recreate': edit(z.strictObject({ project, branch }), (input, ctx) => {
    const owner = neonProject(ctx, input.project);
    const found = branchIn(owner, input.branch);
    dropBranch(ctx, owner, found);
    return { id: grow(ctx, owner, found.name, found.parentId, found.endpoints.length > 0).id };
  }),
  'neon.rotate': edit(z.strictObject({ project, branch }), (input, ctx) => {
    const found = branchIn(neonProject(ctx, input.project), input.branch);
    for (const role of found.roles) role.password = password(ctx);
    return { id: found.id };
  }),
  /** Adds a database, and its owner if there is no such role. */
  'neon.database': edit(
    z.strictObject({ project, branch, name: z.string(), owner: z.string() }),
    ({ name, owner, ...input }, ctx) => {
      const found = branchIn(neonProject(ctx, input.project), input.branch);
      if (!found.roles.some((role) => role.name === owner))
        found.roles.push({ name: owner, password: password(ctx), createdAt: ctx.now });
      found.databases.push({ id: numeric(ctx.source, 900_000), name, owner, createdAt: ctx.now });
      return { id: found.id };
    },
  ),
  'neon.protect': edit(z.strictObject({ project, branch }), (input, ctx) => {
    const found = branchIn(neonProject(ctx, input.project), input.branch);
    found.protected = true;
    return { id: found.id };
  }),
} as const;

function grow(
  ctx: Context,
  owner: NeonProject,
  name: string,
  parent: string | undefined,
  endpoint: boolean,
): NeonBranch {
  const from =
    parent === undefined
      ? findOrThrow('default branch', owner.branches, (each) => each.isDefault)
      : branchIn(owner, parent);
  return createBranch(ctx, owner, {
    name,
    parent: from,
    endpoints: endpoint ? ['read_write'] : [],
    protected: false,
    annotation: {},
  }).branch;
}

function branchIn(owner: NeonProject, wanted: string): NeonBranch {
  return findOrThrow(
    `branch ${wanted} in ${owner.id}`,
    owner.branches,
    (each) => each.name === wanted || each.id === wanted,
  );
}

const neonProject = ({ state }: Context, wanted: string | undefined): NeonProject =>
  pick('Neon project', state.projects, wanted, (each) => [each.name, each.id]);
