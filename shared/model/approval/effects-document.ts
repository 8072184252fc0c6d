import { codedError, LockkeeperError } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Objects } from '../../ports/objects.ts';
import { type Effect, isWrite, sortEffects, withoutSavedPlan } from './effect.ts';
import { type FoundPlan, findPlanDocument } from './plan-document.ts';
import { putByDigest } from './put-by-digest.ts';

/** Effects grouped by line. A dashboard checkbox approves these, and the run it starts is limited to them. */
export type LineEffects = readonly { readonly id: string; readonly effects: readonly Effect[] }[];

export const effectsKey = (digest: string): string => `plans/effects/${digest}.json`;

/** Keeps only writes and sorts them, so the same changes always give the same digest. */
export function normalizeWrites(lines: LineEffects): LineEffects {
  const writing = lines
    .map(({ id, effects }) => ({ id, effects: sortEffects(effects.filter(isWrite).map(withoutSavedPlan)) }))
    .filter(({ effects }) => effects.length > 0);
  return writing.sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Stores the writes under their SHA-256 digest. @returns the hex digest, or undefined if there are no writes. */
export async function storeEffects(objects: Objects, lines: LineEffects): Promise<string | undefined> {
  const writing = normalizeWrites(lines);
  if (writing.length === 0) return undefined;
  const body = canonicalJson(writing);
  const digest = sha256(body);
  await putByDigest(objects, effectsKey(digest), body);
  return digest;
}

/**
 * Loads stored effects and verifies their digest. Also accepts a plan document's digest.
 * @throws LockkeeperError PLAN_CORRUPT if missing or altered; RECEIPT_VERSION.
 */
export async function findEffects(objects: Objects, digest: string): Promise<LineEffects> {
  const stored = await objects.get(effectsKey(digest));
  const named = digest.slice(0, 12);
  if (stored === undefined) return planWrites(await findPlanDocument(objects, digest));
  if (sha256(stored.body) !== digest)
    throw codedError('PLAN_CORRUPT', `The stored changes ${named} do not match their digest.`);
  return JSON.parse(stored.body) as LineEffects;
}

function planWrites(found: FoundPlan): LineEffects {
  if (!found.document) throw new LockkeeperError(found.problem);
  return normalizeWrites(found.document.lines);
}
