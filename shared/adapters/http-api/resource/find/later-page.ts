/**
 * An interrupted create may have put its object on a page that the line does not read. That page was not read before the create either,
 * so a match may be someone else's. It is reported, and never taken or deleted.
 */
import { isRetryableError, LockkeeperError } from '../../../../errors/error.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import type { LiveResource } from '../../../../model/op/resource.ts';
import { hasPagingKeys } from '../line/paging.ts';
import type { ResourceRecall } from '../line/recall.ts';
import type { ResourceSpec } from '../line/spec.ts';
import { locate } from './locate.ts';

/** The result's hash matches no intent, so the engine lists the object as kept. */
export async function findOnLaterPage(
  key: string,
  recall: ResourceRecall,
  call: OpCall,
): Promise<LiveResource | undefined> {
  const { find } = recall;
  if (!find || find.graphql || hasPagingKeys(find)) return undefined;
  try {
    const found = await locate(recall, call, true);
    return found && { key, id: found.id ?? key, label: key, hash: 'unknown-creator' };
  } catch (thrown) {
    // A list that cannot be paged must not block the removal of the intent.
    if (thrown instanceof LockkeeperError && !isRetryableError(thrown)) return undefined;
    throw thrown;
  }
}

/** @throws LockkeeperError PROVIDER_RESPONSE if repeating a create could make a duplicate. */
export async function requireNotOnLaterPage(
  { key, label, recall }: Pick<ResourceSpec, 'key' | 'label' | 'recall'>,
  call: OpCall,
): Promise<void> {
  if (!call.begun?.has(key) || !(await findOnLaterPage(key, recall, call))) return;
  throw new LockkeeperError({
    code: 'PROVIDER_RESPONSE',
    message: `${label} is on a later page of its list. An earlier attempt may have created it.`,
    hint: 'If it is this line’s object, delete it at the provider. Then add `link_header`, `page_param` or `offset_param` to `find`, and apply.',
  });
}
