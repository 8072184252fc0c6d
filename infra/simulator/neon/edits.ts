import { z } from 'zod';
import { editsOf, findOrThrow, pick, takeOut } from '../kit/edit.ts';
import { numeric } from '../kit/ids.ts';
import { createBranch, dropBranch, password, restoreBranch, wordy } from './branches.ts';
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
  'neon.rename': branchEdit({ to: z.string() }, (found, ctx, { to }) => {
    found.name = to;
    found.updatedAt = ctx.now;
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
  /** "Reset from parent". */
  'neon.reset': edit(z.strictObject({ project, branch }), (input, ctx) => {
    const owner = neonProject(ctx, input.project);
    const found = branchIn(owner, input.branch);
    restoreBranch(ctx, owner, found, branchIn(owner, found.parentId ?? 'to reset from'));
    return { id: found.id };
  }),
  'neon.rotate': branchEdit({}, (found, ctx) => {
    for (const role of found.roles) role.password = password(ctx);
  }),
  /** Adds a database, and its owner if there is no such role. */
  'neon.database': branchEdit({ name: z.string(), owner: z.string() }, (found, ctx, { name, owner }) => {
    if (!found.roles.some((role) => role.name === owner))
      found.roles.push({ name: owner, password: password(ctx), createdAt: ctx.now });
    found.databases.push({ id: numeric(ctx.source, 900_000), name, owner, createdAt: ctx.now });
  }),
  /** Adds a role whose password Neon does not store. */
  'neon.sqlRole': branchEdit({ name: z.string(), password: z.string() }, (found, ctx, role) => {
    found.roles.push({ name: role.name, password: role.password, unstored: true, createdAt: ctx.now });
  }),
  /** Adds a read replica. */
  'neon.replica': branchEdit({}, (found, ctx) => {
    found.endpoints.push({ id: `ep-${wordy(ctx.source)}`, type: 'read_only', createdAt: ctx.now });
  }),
  'neon.protect': branchEdit({}, (found) => {
    found.protected = true;
  }),
} as const;

/** Defines an edit that changes one branch and returns its id. */
function branchEdit<Shape extends z.ZodRawShape>(
  shape: Shape,
  change: (found: NeonBranch, ctx: Context, input: z.output<z.ZodObject<Shape>>) => void,
) {
  return edit(z.strictObject({ project, branch, ...shape }), (input, ctx) => {
    // The compiler cannot resolve the output of a generic shape.
    const wanted = input as { project?: string; branch: string };
    const found = branchIn(neonProject(ctx, wanted.project), wanted.branch);
    change(found, ctx, input as never);
    return { id: found.id };
  });
}

function grow(ctx: Context, owner: NeonProject, name: string, from: string | undefined, endpoint: boolean): NeonBranch {
  const parent =
    from === undefined
      ? findOrThrow('default branch', owner.branches, (each) => each.isDefault)
      : branchIn(owner, from);
  const endpoints = endpoint ? (['read_write'] as const) : [];
  return createBranch(ctx, owner, { name, parent, endpoints, protected: false, annotation: {} }).branch;
}

const branchIn = (owner: NeonProject, wanted: string): NeonBranch =>
  findOrThrow(`branch ${wanted} in ${owner.id}`, owner.branches, ({ name, id }) => name === wanted || id === wanted);

const neonProject = ({ state }: Context, wanted: string | undefined): NeonProject =>
  pick('Neon project', state.projects, wanted, (each) => [each.name, each.id]);
