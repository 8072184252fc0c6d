import { z } from 'zod';
import { editsOf, findOrThrow, takeOut } from '../kit/edit.ts';
import { addBranch, addPassword, type Context, type PlanetScaleBranch } from './state.ts';

const edit = editsOf<Context>();
const branch = z.string();
const changes = z
  .strictObject({
    name: z.string(),
    production: z.boolean(),
    protected: z.boolean(),
    default: z.boolean(),
    kind: z.enum(['mysql', 'postgresql']),
  })
  .partial();

/** Simulated user actions in PlanetScale's dashboard. */
export const planetScaleEdits = {
  'planetscale.create': edit(z.strictObject({ branch }), (input, ctx) => ({
    id: addBranch(ctx, branchIn(ctx, 'main'), input.branch, 0).id,
  })),
  'planetscale.update': edit(changes.extend({ branch }), ({ branch: name, ...given }, ctx) => ({
    id: Object.assign(branchIn(ctx, name), given).id,
  })),
  'planetscale.delete': edit(z.strictObject({ branch }), (input, ctx) => {
    takeOut(ctx.state.branches, branchIn(ctx, input.branch));
  }),
  'planetscale.deleteDatabase': edit(z.strictObject({}), (_input, ctx) => {
    const { database } = branchIn(ctx, 'main');
    ctx.state.branches = ctx.state.branches.filter((one) => one.database !== database);
  }),
  'planetscale.password': edit(
    z.strictObject({ branch, name: z.string(), role: z.string().default('admin') }),
    ({ branch: name, ...given }, ctx) => ({
      id: addPassword(ctx.source, branchIn(ctx, name), { ...given, createdAt: ctx.now }).id,
    }),
  ),
  /** Deletes all of the branch's passwords. */
  'planetscale.revoke': edit(z.strictObject({ branch }), (input, ctx) => ({
    deleted: branchIn(ctx, input.branch).passwords.splice(0).length,
  })),
} as const;

const branchIn = ({ state }: Context, name: string): PlanetScaleBranch =>
  findOrThrow(`branch ${name}`, state.branches, (one) => one.name === name);
