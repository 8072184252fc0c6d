/** Originals that 0.2.0 or earlier saved: an update body, with no record of its fields or of what was written to them. */

import { overlaps, valueAt, withValueAt } from '../../../../json/pointer.ts';
import type { LiveResource, Previous } from '../../../../model/op/resource.ts';
import { listed } from '../../../../text/quoted.ts';
import { recallOf } from '../line/recall.ts';
import { coverageOf } from './restore.ts';

type Recorded = Pick<LiveResource, 'key' | 'recall'>;

/** A URL's query is saved as part of the URL. */
const missingFrom = (body: unknown, fields: readonly string[]): string[] =>
  fields.filter((field) => !field.includes('?') && valueAt(body, field) === undefined);

/** Adds the fields that this update is the first to declare. One that the ledger lists may already hold our value. */
export function extendLegacy(original: Previous, current: Previous, { key, recall }: Recorded): Previous | undefined {
  const now = coverageOf(current);
  if (coverageOf(original) || !now?.sendsFields || !recall) return undefined;
  if (original.form?.['path'] !== current.form?.['path']) return undefined;
  const earlier = recallOf(recall, key).fields;
  const [saved, live] = [original, current].map(({ secret }): unknown => JSON.parse(secret));
  const isPut = original.form?.['method'] === 'PUT';
  const body = missingFrom(saved, now.managed)
    .filter((field) => !earlier.some((declared) => overlaps(field, declared)))
    .map((field) => ({ field, value: valueAt(live, field) ?? null }))
    .filter(({ value }) => !isPut || value !== null)
    .reduce((whole, { field, value }) => withValueAt(whole, field, value), saved);
  return { ...original, secret: JSON.stringify(body) };
}

/** A PUT body omits unset fields and a template renames them, so a missing field is only possibly unsaved. */
export function whyLegacyIsPartial({ key, recall }: Recorded, original: Previous): string | undefined {
  if (coverageOf(original)) return undefined;
  const missing = missingFrom(JSON.parse(original.secret), recallOf(recall, key).fields);
  return missing.length > 0 ? `an earlier version may not have saved ${listed(missing, 'and')}` : undefined;
}
