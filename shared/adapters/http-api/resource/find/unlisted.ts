/** A list may be filtered, or have more pages than its headers say. An object that it lacks is gone only if its own address agrees. */

import { z } from 'zod';
import { advised } from '../../../../errors/advice.ts';
import { isRetryableError, LockkeeperError, type Problem } from '../../../../errors/error.ts';
import { isPlainMap } from '../../../../json/json-value.ts';
import { valueAt } from '../../../../json/pointer.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import { expandPath } from '../../placeholders.ts';
import { roundedTextAt } from '../../rounded.ts';
import { orGone } from '../../status-errors.ts';
import type { ResourceRecall } from '../line/recall.ts';
import { isMatch } from '../line/recall.ts';
import type { ResourceSpec } from '../line/spec.ts';
import { splitQuery } from '../line/url-query.ts';

const removedFlag = /^(is_?)?(archived|deleted|trashed|revoked|disabled)(_?(at|on))?$/i;
const removedState = /^(archived|deleted|deleting|closed|revoked|cancell?ed|inactive)$/i;

/** Many APIs keep such an object readable, and leave it out of their lists. */
const looksRemoved = (item: object): boolean =>
  valueAt(item, '/active') === false ||
  Object.entries(item).some(([name, value]) =>
    name === 'state' || name === 'status' ? removedState.test(String(value)) : removedFlag.test(name) && value,
  );

/** `unknown`: there is no address to ask, it gave no clear answer, or the object is only marked as removed. */
type Unlisted = { readonly is: 'there'; readonly item: object } | { readonly is: 'gone' | 'unknown' };

/** Reads the object at `read.path`, or else at the path of its DELETE or PATCH delete. */
export async function readUnlisted(
  { find, read, remove, item_path, id_path = '/id', gone }: ResourceRecall,
  id: string | undefined,
  call: OpCall,
): Promise<Unlisted> {
  if (!find || find.link_header === false) return { is: 'gone' };
  const path = read ?? (remove && ['DELETE', 'PATCH'].includes(remove.method) ? remove.path : undefined);
  if (id === undefined || find.graphql || !path?.includes('{id}')) return { is: 'unknown' };
  try {
    const body = await orGone(
      call.http.send({ method: 'GET', path: expandPath(path, { id }), answer: z.unknown() }),
      gone,
    );
    if (body === undefined) return { is: 'gone' };
    const item = valueAt(body, item_path);
    const isThere =
      isPlainMap(item) && String(roundedTextAt(item, id_path) ?? valueAt(item, id_path)) === id && !looksRemoved(item);
    return isThere ? { is: 'there', item } : { is: 'unknown' };
  } catch (thrown) {
    // The address may serve no GET at all.
    if (thrown instanceof LockkeeperError && !isRetryableError(thrown)) return { is: 'unknown' };
    throw thrown;
  }
}

/**
 * For a recorded object that its list lacks. Warns unless the API confirms that it is gone.
 * @throws LockkeeperError PROVIDER_RESPONSE if it exists and still matches.
 */
export async function checkUnlisted(
  { label, recall }: Pick<ResourceSpec, 'label' | 'recall'>,
  id: string | undefined,
  call: OpCall,
): Promise<Problem[]> {
  const unlisted = await readUnlisted(recall, id, call);
  if (!recall.find || unlisted.is === 'gone') return [];
  if (unlisted.is === 'there' && isMatch(recall, splitQuery(recall.url_query, unlisted.item)))
    throw unlistedError(recall.find.path);
  const message =
    unlisted.is === 'there'
      ? `${label} still exists, but its identifying fields were changed.`
      : `${label} is no longer listed, but may still exist: archived, renamed, filtered out or on another page.`;
  const hint = 'An apply creates a new one, and stops managing the earlier one. Check it at the provider.';
  return [{ code: 'PROVIDER_RESPONSE', message, hint }];
}

/** Creating it again would leave the first one behind, and using it would hide that it may be archived. */
const unlistedError = (path: string): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_RESPONSE',
    message: `The line’s object still exists, but ${path} does not list it.`,
    ...advised(
      'If a filter in `find.path` excludes it, remove the filter. If the list has more pages, add `next`, `page_param` or `offset_param` to `find`. If the object was archived, restore it.',
      { verb: 'forget', to: 'have the next apply create a new one instead' },
    ),
    details: { path },
  });
