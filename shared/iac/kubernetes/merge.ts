/** A three-way merge of the live object with its previous and its next declaration. */
import { type AttributePath, type Difference, differences } from '../../json/attribute-path.ts';
import { ExactNumber, isList, isMap, type Json, type JsonMap, jsonEquals, memberOf } from '../../json/json-value.ts';
import { isAtomic, itemIdentity, type Managed, managedItem, managedMember, unmanaged } from './managed-fields.ts';

export interface Versions<T = Json | undefined> {
  readonly live: T;
  readonly previous: T;
  readonly desired: T;
}

export interface Edit extends Difference {
  /** The declaration of the map or list that holds the field. */
  readonly parent?: Json | undefined;
}

export interface Merged {
  /** An estimate of what an apply would store, without the defaults of new fields. */
  readonly result: JsonMap;
  /** Fields that we set, someone else changed, and an apply would overwrite. `before` is ours and `after` is live. */
  readonly edits: readonly Edit[];
  /** Fields that someone else changed to what is now declared. */
  readonly accepted: readonly Difference[];
}

interface MergeContext {
  readonly path: AttributePath;
  readonly managed: Managed;
  readonly parent?: Json;
  /** We apply server-side, so we own each field that we set until someone changes it. */
  readonly isTracked: boolean;
  readonly found: { readonly edits: Edit[]; readonly accepted: Difference[] };
}

export function mergeObject(versions: Versions<JsonMap>, managed: Managed, isTracked: boolean): Merged {
  const found: MergeContext['found'] = { edits: [], accepted: [] };
  return { result: mergeMap(versions, { path: [], managed, isTracked, found }), ...found };
}

function merge({ live, previous, desired }: Versions, context: MergeContext): Json | undefined {
  if (desired === undefined || desired === null) return withoutPrevious(live, previous, context);
  const additions = jsonEquals(previous, desired) ? additionsToAtomic(live, desired, context) : [];
  if (additions.length > 0) {
    context.found.edits.push(...additions);
    return desired;
  }
  if (isMap(live) && isMap(desired))
    return mergeMap({ live, desired, previous: isMap(previous) ? previous : {} }, context);
  if (isList(live) && isList(desired)) {
    const lists = { live, desired, previous: isList(previous) ? previous : [] };
    const identity = itemIdentity(context.managed);
    if (identity) return mergeByKey(lists, identity, context);
    if (live.length === desired.length) return mergeByIndex(lists, context);
  }
  return mergeValue({ live, previous, desired }, context);
}

/** An atomic map or list, such as a Service's selector, is one field. Adding to it edits it. */
function additionsToAtomic(live: Json | undefined, declared: Json, { path, managed, isTracked }: MergeContext): Edit[] {
  const isTaken = isTracked && managed.ours.length === 0 && managed.all.length > 0 && isAtomic(managed);
  if (!isTaken || isZero(declared) || !holds(live, declared, path)) return [];
  return differences(declared, live, path).filter(({ before }) => before === undefined);
}

function mergeValue({ live, previous, desired }: Versions, context: MergeContext): Json | undefined {
  const { path, managed, parent, found } = context;
  // A field that is still ours was not edited, whatever the server or a mutating webhook made of our value.
  const isOurs = managed.ours.length > 0;
  const isEdited = previous !== undefined && previous !== null && !isOurs && !holds(live, previous, path);
  const edit = { segments: path, before: previous, after: live, parent };
  if (isEquivalent(desired, live, path)) {
    if (isEdited) found.accepted.push(edit);
    return live;
  }
  if (isEdited) found.edits.push(edit);
  return isOurs && jsonEquals(previous, desired) ? live : desired;
}

/** Whether the live value is the declared one, apart from defaults. */
function holds(live: Json | undefined, declared: Json | undefined, path: AttributePath): boolean {
  if (isMap(live) && isMap(declared))
    return Object.entries(declared).every(
      ([key, one]) => one === null || holds(memberOf(live, key), one, [...path, key]),
    );
  if (isList(live) && isList(declared))
    return live.length === declared.length && declared.every((one, index) => holds(live[index], one, path));
  return isEquivalent(declared, live, path);
}

/** Removes what is no longer declared, and keeps what others have added or taken over. */
function withoutPrevious(live: Json | undefined, previous: Json | undefined, context: MergeContext): Json | undefined {
  if (previous === undefined || previous === null || live === undefined) return live;
  const { ours, all } = context.managed;
  if (ours.length === 0 && all.length > 0) return live;
  const isMerged = isMap(live) || (isList(live) && itemIdentity(context.managed) !== undefined);
  const rest = isMerged ? merge({ live, previous, desired: isMap(live) ? {} : [] }, context) : undefined;
  return isZero(rest) ? undefined : rest;
}

function mergeMap({ live, previous, desired }: Versions<JsonMap>, context: MergeContext): JsonMap {
  // The record of a map that was emptied looks like that of an atomic one.
  const managed = Object.keys(live).length === 0 ? unmanaged : context.managed;
  const entries = [...new Set([...Object.keys(live), ...Object.keys(desired)])].flatMap((key) => {
    const versions = { live: memberOf(live, key), previous: memberOf(previous, key), desired: memberOf(desired, key) };
    const value = merge(versions, {
      ...context,
      path: [...context.path, key],
      parent: desired,
      managed: managedMember(managed, key),
    });
    return value === undefined ? [] : [[key, value] as const];
  });
  return Object.fromEntries(entries);
}

const mergeByIndex = ({ live, previous, desired }: Versions<readonly Json[]>, context: MergeContext): Json[] =>
  desired.map((item, index) => {
    const versions = { live: live[index], previous: previous[index], desired: item };
    return merge(versions, { ...context, path: [...context.path, index], parent: desired }) ?? null;
  });

function mergeByKey(lists: Versions<readonly Json[]>, identity: (item: Json) => string, context: MergeContext): Json[] {
  const index = (items: readonly Json[]): Map<string, Json> => new Map(items.map((item) => [identity(item), item]));
  const [live, previous, desired] = [index(lists.live), index(lists.previous), index(lists.desired)];
  const merged = new Map<string, Json>();
  for (const [at, key] of [...new Set([...live.keys(), ...desired.keys()])].entries()) {
    if (previous.has(key) && !desired.has(key)) continue;
    const item = live.get(key);
    const managed = item === undefined ? unmanaged : managedItem(context.managed, item);
    const versions = { live: item, previous: previous.get(key), desired: desired.get(key) };
    merged.set(
      key,
      merge(versions, { ...context, path: [...context.path, at], parent: lists.desired, managed }) ?? null,
    );
  }
  const isReordered = [...previous.keys()].join() !== [...desired.keys()].join();
  const order = new Set([...(isReordered ? desired.keys() : []), ...merged.keys()]);
  return [...order].map((key) => merged.get(key) ?? null);
}

/** Whether the server would store the declared value as the live one. */
export function isEquivalent(declared: Json | undefined, live: Json | undefined, path: AttributePath): boolean {
  if (jsonEquals(declared, live)) return true;
  if (live === undefined || live === null) return isZero(declared);
  // The server stores some numbers as floats, such as the bounds in a CRD's schema.
  if (declared instanceof ExactNumber) return Number(declared.digits) === live;
  if (path[0] === 'data' || !path.some((step) => quantityFields.has(step))) return false;
  const amount = quantityOf(declared);
  return amount !== undefined && amount === quantityOf(live);
}

/** The server omits these values from most fields. */
export function isZero(value: Json | undefined): boolean {
  if (isList(value)) return value.length === 0;
  return isMap(value) ? Object.values(value).every(isZero) : !value;
}

/** Elsewhere, as in a ConfigMap, `1000m` and `1` are different texts. */
const quantityFields: ReadonlySet<string | number> = new Set([
  ...['resources', 'hard', 'limits', 'capacity', 'overhead', 'sizeLimit', 'divisor', 'metrics'],
]);

const decimalPowers: Readonly<Record<string, number>> = { n: -9, u: -6, m: -3, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };

/** A quantity such as `0.5`, `500m` or `1Gi`, in billionths. */
function quantityOf(value: Json | undefined): bigint | undefined {
  if (typeof value !== 'string' && typeof value !== 'number') return undefined;
  const parts = /^\+?(?=\.?\d)(\d*)\.?(\d*)(?:([KMGTPE])i|[eE]([-+]?\d{1,2})|([numkMGTPE]))?$/.exec(String(value));
  if (!parts) return undefined;
  const [, whole = '', fraction = '', binary, exponent, decimal = ''] = parts;
  const scaled = BigInt(whole + fraction) * 1024n ** BigInt(binary ? 'KMGTPE'.indexOf(binary) + 1 : 0);
  const power = 9 - fraction.length + Number(exponent ?? decimalPowers[decimal] ?? 0);
  return power < 0 ? scaled / 10n ** BigInt(-power) : scaled * 10n ** BigInt(power);
}
