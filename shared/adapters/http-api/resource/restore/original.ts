/** Saves each field of an adopted object before Lockkeeper first overwrites it, and checks the object after a restore. */

import { isPlainMap } from '../../../../json/json-value.ts';
import { isEmpty } from '../../../../json/members.ts';
import { isWithin, overlaps, valueAt, withoutFields, withValueAt } from '../../../../json/pointer.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import type { LiveResource, OriginalComparison, Previous } from '../../../../model/op/resource.ts';
import type { ResolvedParams } from '../../../../model/op/value.ts';
import { sameJson, toJsonValue } from '../../../../plan/params/value-tree.ts';
import { listed } from '../../../../text/quoted.ts';
import { serverProfiles } from '../../../servers/profiles.ts';
import { comparable } from '../../sets.ts';
import { orGone } from '../../status-errors.ts';
import { editedMembers, fieldStates, withMembersOf, withWritten } from '../../unmanaged/written-fields.ts';
import { relocate } from '../find/locate.ts';
import { type ResourceRecall, recallOf, sourcePath } from '../line/recall.ts';
import { isKept, resourceSpec } from '../line/spec.ts';
import { splitQuery } from '../line/url-query.ts';
import { providerId } from '../write/requests.ts';
import { coverageOf } from './restore.ts';

/** Their hashes must fit in the ledger item. Beyond this, every changed member of an edited map is left and reported. */
const maxMembers = 200;

const outside = (fields: readonly string[], covered: readonly string[]): string[] =>
  fields.filter((field) => !covered.some((outer) => isWithin(field, outer)));

const copyFields = (from: unknown, fields: readonly string[], to: unknown): unknown =>
  fields.reduce((body, field) => {
    const value = valueAt(from, field);
    return value === undefined ? withoutFields(body, [field]) : withValueAt(body, field, value);
  }, to);

export function extendOriginal(original: Previous, current: Previous, params: ResolvedParams): Previous | undefined {
  if (!coverageOf(original)?.sendsFields) return undefined;
  const { fields, recall } = resourceSpec(params);
  const values = fields
    .filter(({ tree }) => !isKept(tree))
    .map(({ field, tree }) => [field, toJsonValue(tree, field)] as const);
  const members = values.flatMap(([field, value]) => withMembersOf(field, value));
  const wanted = new Map<string, unknown>(members.length > maxMembers ? values : members);
  const live = splitQuery(recall.url_query, JSON.parse(current.secret));
  return withWritten(withAddedFields(original, current) ?? original, wanted, (field) => valueAt(live, field), recall);
}

/** The added fields as the original's method sends them: a PUT leaves a missing field out, and other methods send null. */
function inMethodOf(original: Previous, current: Previous, added: readonly string[]): unknown {
  const body: unknown = JSON.parse(current.secret);
  const [wasPut, isPut] = [original, current].map(({ form }) => form?.['method'] === 'PUT');
  if (wasPut === isPut) return body;
  const missing = added.filter((field) => (valueAt(body, field) ?? null) === null);
  return wasPut
    ? withoutFields(body, missing)
    : missing.reduce((whole, field) => withValueAt(whole, field, null), body);
}

/** Saves newly declared fields. Skips body templates and `url_query`, where the request body has no field of that name. */
function withAddedFields(original: Previous, current: Previous): Previous | undefined {
  const [saved, now] = [coverageOf(original), coverageOf(current)];
  if (!saved?.sendsFields || !now?.sendsFields) return undefined;
  const added = outside(now.managed, saved.managed).filter((field) => !field.includes('?'));
  if (added.length === 0) return undefined;
  const first: unknown = JSON.parse(original.secret);
  // An added map may enclose a field that was overwritten earlier.
  const body = copyFields(first, saved.managed, copyFields(inMethodOf(original, current, added), added, first));
  const coverage = { ...saved, managed: [...saved.managed, ...added], kept: outside(saved.kept, added) };
  return { secret: JSON.stringify(body), form: { ...original.form, coverage: JSON.stringify(coverage) } };
}

export async function compareOriginal(
  live: LiveResource,
  original: Previous,
  call: OpCall,
): Promise<OriginalComparison | undefined> {
  const [recall, saved] = [recallOf(live.recall, live.key), coverageOf(original)];
  if (!saved?.sendsFields) return undefined;
  const found = await orGone(relocate(recall, providerId(live), call), recall.gone);
  const body: unknown = JSON.parse(original.secret);
  const split = splitQuery(recall.url_query, body);
  const before = (field: string): unknown => valueAt(split, field);
  const now = (field: string): unknown => valueAt(found?.item, field);
  const states = found && fieldStates(original, saved.managed, before, now);
  if (!states) return undefined;
  const isDropped = (field: string): boolean => !recall.fields.some((declared) => overlaps(field, declared));
  const isMap = (field: string): boolean => isPlainMap(now(field));
  const whole = states.edited.filter((field) => isDropped(field) && !isMap(field));
  const maps = outside(saved.managed, recall.fields).filter(isMap);
  const members = outside(
    maps.flatMap((map) => editedMembers(original, map, before, now)),
    whole,
  ).filter(isDropped);
  const spared = [...new Set([...whole, ...members])];
  // Like a `keep` field, a spared one is sent with its live value.
  const coverage = { ...saved, managed: outside(saved.managed, whole), kept: [...saved.kept, ...whole] };
  const restored = copyFields(
    found.item,
    spared.filter((field) => !field.includes('?')),
    body,
  );
  const rest = { secret: JSON.stringify(restored), form: { ...original.form, coverage: JSON.stringify(coverage) } };
  const mixed = states.edited.filter(
    (field) => maps.includes(field) && !sameJson(valueAt(restored, field), now(field)),
  );
  return { ours: [...outside(states.ours, whole), ...mixed], edited: states.edited, spared, rest };
}

export async function whyNotRestored(
  live: LiveResource,
  original: Previous,
  call: OpCall,
): Promise<string | undefined> {
  const recall = recallOf(live.recall, live.key);
  const found = await orGone(relocate(recall, providerId(live), call), recall.gone);
  if (!found) return 'the API no longer finds the object';
  const unsaved = outside(recall.fields, coverageOf(original)?.managed ?? recall.fields);
  const differing = differingFrom(original, recall, found.item);
  const object = { ...found, path: sourcePath(recall) };
  const reasons = [
    differing.length > 0 && `the API did not reset ${listed(differing, 'and')}`,
    unsaved.length > 0 && `no original was saved for ${listed(unsaved, 'and')}`,
    ...(await Promise.all(serverProfiles.map((profile) => profile.whyNotRestored?.(object, call)))),
  ];
  return reasons.filter(Boolean).join('; ') || undefined;
}

function differingFrom(original: Previous, recall: ResourceRecall, item: unknown): string[] {
  const coverage = coverageOf(original);
  const body = splitQuery(recall.url_query, JSON.parse(original.secret));
  return (coverage?.sendsFields ? coverage.managed : []).filter((field) => {
    const [sent, shown] = [body, item].map((object) => filledLeaves(comparable(recall, field, valueAt(object, field))));
    return !sameJson(sent, shown);
  });
}

/** A patch sends null for a missing member, and an API may return it as empty. */
const filledLeaves = (value: unknown): unknown =>
  Object.fromEntries(withMembersOf('', value).filter(([, member]) => !isPlainMap(member) && !isEmpty(member)));
