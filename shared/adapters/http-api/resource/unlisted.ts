/** A list may be filtered, or have more pages than its headers say. An object that it lacks is gone only if its own address agrees. */

import { z } from 'zod';
import { isRetryableError, LockkeeperError } from '../../../errors/error.ts';
import { isPlainMap } from '../../../json/json-value.ts';
import type { OpCall } from '../../../model/op/call.ts';
import { expandPath } from '../placeholders.ts';
import { valueAt } from '../pointer.ts';
import type { ResourceRecall } from './recall.ts';

const removedFlag = /^(is_?)?(archived|deleted|trashed|revoked|disabled)(_?(at|on))?$/i;
const removedState = /^(archived|deleted|deleting|closed|revoked|cancell?ed|inactive)$/i;

/** Many APIs keep such an object readable, and leave it out of their lists. */
const looksRemoved = (item: object): boolean =>
  valueAt(item, '/active') === false ||
  Object.entries(item).some(([name, value]) =>
    name === 'state' || name === 'status' ? removedState.test(String(value)) : removedFlag.test(name) && value,
  );

/** Reads the object at `read.path`, or else at the path of its DELETE or PATCH delete. */
export async function readUnlisted(
  { find, read, remove, item_path, id_path = '/id' }: ResourceRecall,
  id: string,
  call: OpCall,
): Promise<unknown> {
  const path = read ?? (remove && ['DELETE', 'PATCH'].includes(remove.method) ? remove.path : undefined);
  if (!find || find.graphql || find.link_header === false || !path?.includes('{id}')) return undefined;
  try {
    const body = await call.http.send({ method: 'GET', path: expandPath(path, { id }), answer: z.unknown() });
    const item = valueAt(body, item_path);
    return isPlainMap(item) && String(valueAt(item, id_path)) === id && !looksRemoved(item) ? item : undefined;
  } catch (thrown) {
    // The address may serve no GET at all.
    if (thrown instanceof LockkeeperError && !isRetryableError(thrown)) return undefined;
    throw thrown;
  }
}

/** Creating it again would leave the first one behind, and using it would hide that it may be archived. */
export const unlistedError = (path: string): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_RESPONSE',
    message: `The line’s object still exists, but ${path} does not list it.`,
    hint: 'If a filter in `find.path` excludes it, remove the filter. If the list has more pages, add `next`, `page_param` or `offset_param` to `find`. If the object was archived, restore it, or run `lockkeeper forget <line>` to create a new one.',
    details: { path },
  });
