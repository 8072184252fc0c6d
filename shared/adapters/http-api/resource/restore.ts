import { z } from 'zod';
import { LockkeeperError } from '../../../errors/error.ts';
import type { OpCall } from '../../../model/op/call.ts';
import type { LiveResource, Previous } from '../../../model/op/resource.ts';
import { apiOf } from '../api-block.ts';
import { valueAt, withValueAt } from '../pointer.ts';
import { type LiveObject, pathWith } from './locate.ts';
import type { ResourceSpec } from './spec.ts';

/**
 * Captures the managed fields as an update body that restores them. A PUT body includes the identifying fields and omits missing ones. Other
 * methods send missing fields as `null`.
 */
export function captureFields({ update, match, fields }: ResourceSpec, { item }: LiveObject): Previous | undefined {
  if (update === undefined) return undefined;
  const { method, path, contentType } = update;
  const isPut = method === 'PUT';
  const named = isPut ? match.reduce<unknown>((body, { field, value }) => withValueAt(body, field, value), {}) : {};
  const held = fields.map(({ field }) => ({ field, value: valueAt(item, field) })).filter(({ value }) => !isPut || value !== undefined);
  const body = held.reduce<unknown>((partial, { field, value }) => withValueAt(partial, field, value ?? null), named);
  return { secret: JSON.stringify(body), form: { method, path, ...(contentType === undefined ? {} : { contentType }) } };
}

const form = z.object({ method: z.enum(['PATCH', 'PUT', 'POST']), path: z.string(), contentType: z.string().optional() });

/** Sends the captured body. @throws LockkeeperError SEAL_UNREADABLE if its format is unknown. */
export async function restoreFields({ id }: LiveResource, previous: Previous, call: OpCall): Promise<void> {
  const { data } = form.safeParse(previous.form);
  if (!data)
    throw new LockkeeperError({
      code: 'SEAL_UNREADABLE',
      message: 'Cannot restore the object: its previous values were saved by an incompatible Lockkeeper version.',
    });
  const { method, path, contentType } = data;
  const typed = contentType === undefined ? {} : { contentType };
  const encoding = apiOf(call.provider).encoding ?? 'json';
  const body: unknown = JSON.parse(previous.secret);
  await call.http.send({ method, path: pathWith(path, id), body, encoding, ...typed, idempotent: method !== 'POST', answer: z.unknown() });
}
