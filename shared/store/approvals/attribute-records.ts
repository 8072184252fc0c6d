/** The digests of a stack's planned values. They are stored beside the plan document, so its digest does not depend on them. */

import { sha256 } from '../../json/sha256.ts';
import { type Effect, isWrite } from '../../model/approval/effect.ts';
import type { AttributeDigests } from '../../model/iac/tool-work.ts';
import type { Objects } from '../../ports/objects.ts';

interface BucketPorts {
  readonly objects: Pick<Objects, 'get' | 'put'>;
}

/** Uses only what masking and sorting leave alone. */
export function attributeDigestsKey(effects: readonly Effect[]): string {
  const each = effects
    .filter(isWrite)
    .map(({ action, before, after, saved }) => [action, before?.mac, after?.mac, saved?.sha256].join());
  return `plans/values/${sha256(JSON.stringify(each.sort()))}.json`;
}

/** Safe to repeat. @param effects those of the stack's line. */
export async function storeAttributeDigests(
  { objects }: BucketPorts,
  effects: readonly Effect[],
  digests: AttributeDigests,
): Promise<void> {
  await objects.put(attributeDigestsKey(effects), JSON.stringify({ format: 1, ...digests }), { ifAbsent: true });
}

/** Undefined for a line that changes no stack, and for a plan of an older version. */
export async function readAttributeDigests(
  { objects }: BucketPorts,
  effects: readonly Effect[],
): Promise<AttributeDigests | undefined> {
  const isStack = effects.some(({ action }) => action === 'run') && effects.filter(isWrite).length > 1;
  const stored = isStack ? await objects.get(attributeDigestsKey(effects)) : undefined;
  return stored && (JSON.parse(stored.body) as AttributeDigests);
}
