import { isPlainMap } from '../../../shared/json/json-value.ts';
import { alphanumeric } from '../kit/ids.ts';
import type { Json } from '../kit/message.ts';
import type { Context, RestObject } from './state.ts';

const all = ({ state }: Context): RestObject[] => state.objects;

export const objectAt = (ctx: Context, path: string): RestObject | undefined =>
  all(ctx).find((each) => each.path === path && !each.deleted);
export const wasThere = (ctx: Context, path: string): boolean => all(ctx).some((each) => each.path === path);

/** The objects right below a path, oldest first. */
export const objectsIn = (ctx: Context, path: string): RestObject[] =>
  all(ctx).filter(
    (each) => !each.deleted && each.path.startsWith(`${path}/`) && !each.path.slice(path.length + 1).includes('/'),
  );

export function put(ctx: Context, path: string, body: Json): RestObject {
  ctx.moment();
  const there = objectAt(ctx, path);
  if (there) {
    there.body = body;
    return there;
  }
  const { readyMs } = ctx.state.settings;
  const made: RestObject = { path, body, readyAt: ctx.now + readyMs, deleted: false };
  all(ctx).push(made);
  return made;
}

/** Adds an object to a list, under an id and with a token of its own. */
export function add(ctx: Context, path: string, body: Json): RestObject {
  const id = `obj_${alphanumeric(ctx.source, 10)}`;
  return put(ctx, `${path}/${id}`, { ...body, id, token: `tok_${alphanumeric(ctx.source, 24)}` });
}

/** RFC 7396: maps are merged, null removes, anything else replaces. */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isPlainMap(patch)) return patch;
  const base = isPlainMap(target) ? { ...(target as Json) } : {};
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete base[name];
    else base[name] = mergePatch(base[name], value);
  }
  return base;
}

/** Renders an object for a response. Objects with a token also get a status. */
export function shape(ctx: Context, { body, readyAt }: RestObject, fresh = false): Json {
  const { hidden, once, outcome } = ctx.state.settings;
  const shown = Object.entries(body).filter(([name]) => !hidden.includes(name) && (fresh || !once.includes(name)));
  const status =
    body['token'] === undefined || body['status'] !== undefined
      ? {}
      : { status: ctx.now < readyAt ? 'provisioning' : outcome };
  return { ...Object.fromEntries(shown), ...status };
}
