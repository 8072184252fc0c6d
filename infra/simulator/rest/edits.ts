import { z } from 'zod';
import { editsOf, findOrThrow } from '../kit/edit.ts';
import type { Json } from '../kit/message.ts';
import { add, mergePatch, put } from './objects.ts';
import type { Context, RestObject } from './state.ts';

const edit = editsOf<Context>();

/** Where an object is, host first: `/api.hooks.example/v1/webhooks/wh_1`. */
const path = z.string().regex(/^\/[^/]+\/.+$/);
const body = z.record(z.string(), z.unknown());
/** Selects an object by `path`, or by `name` within the collection `in`. */
const which = { path: path.optional(), in: path.optional(), name: z.string().optional() };

/** Simulated changes made outside Lockkeeper. */
export const restEdits = {
  'rest.put': edit(z.strictObject({ path, body }), (input, ctx) => ({ path: put(ctx, input.path, input.body).path })),
  'rest.add': edit(z.strictObject({ path, body }), (input, ctx) => ({ path: add(ctx, input.path, input.body).path })),
  'rest.set': edit(z.strictObject({ ...which, body }), (input, ctx) => {
    const found = objectOf(ctx, input);
    found.body = mergePatch(found.body, input.body) as Json;
    ctx.moment();
    return { path: found.path };
  }),
  'rest.delete': edit(z.strictObject(which), (input, ctx) => {
    const found = objectOf(ctx, input);
    found.deleted = true;
    return { path: found.path };
  }),
  /** Deletes a project, zone or other container, so that every request at or below its path fails. */
  'rest.deleteParent': edit(z.strictObject({ path }), (input, { state }) => {
    for (const object of state.objects) if (`${object.path}/`.startsWith(`${input.path}/`)) object.deleted = true;
    state.deletedParents = [...(state.deletedParents ?? []), input.path];
  }),
  /** Deletes and recreates the object, giving it a new id. */
  'rest.recreate': edit(z.strictObject(which), (input, ctx) => {
    const found = objectOf(ctx, input);
    found.deleted = true;
    const { id: _id, token: _token, ...held } = found.body;
    return { path: add(ctx, found.path.slice(0, found.path.lastIndexOf('/')), held).path };
  }),
} as const;

function objectOf(ctx: Context, wanted: z.output<z.ZodObject<typeof which>>): RestObject {
  const what = `object ${wanted.path ?? `${wanted.name} in ${wanted.in}`}`;
  return findOrThrow(what, ctx.state.objects, (each) => {
    if (each.deleted) return false;
    if (wanted.path !== undefined) return each.path === wanted.path;
    return wanted.in !== undefined && each.path.startsWith(`${wanted.in}/`) && each.body['name'] === wanted.name;
  });
}
