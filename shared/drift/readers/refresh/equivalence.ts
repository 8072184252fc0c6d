/** Recognizes one value in the different forms that a provider returns it in. */

import { UnreadableError } from '../../../json/input-bytes.ts';
import { isList, isMap, type Json, toPlainJson } from '../../../json/json-value.ts';
import { parseJson } from '../../../json/parse-json.ts';

type Value = Json | undefined;

/** A missing key or item is not empty: a new tag without a value is an edit. */
export const isEmpty = (value: Value): boolean =>
  value === null || value === '' || ((isList(value) || isMap(value)) && Object.keys(value).length === 0);

/** The object or list in a JSON text. */
export function documentIn(value: Value): Value {
  if (typeof value !== 'string' || !/^\s*[[{]/.test(value)) return undefined;
  try {
    return parseJson(new TextEncoder().encode(value));
  } catch (error) {
    if (error instanceof UnreadableError) return undefined;
    throw error;
  }
}

/** Whether two JSON texts differ only in layout. */
export function isSameDocument(a: Value, b: Value): boolean {
  const [first, second] = [documentIn(a), documentIn(b)];
  return first !== undefined && second !== undefined && documentForm(first) === documentForm(second);
}

/** Whether two values are equal if every list is a set, and null stands for any empty or zero value. */
export const isSameSet = (a: Json, b: Json): boolean => setForm(a) === setForm(b);

export const documentForm = (document: Json): string =>
  isMap(document) && 'Statement' in document ? policyForm(document) : exactForm(document);

const exactForm = (value: Json): string => (isList(value) ? `[${value.map(exactForm)}]` : formOf(value, exactForm));

/** In an IAM policy no list has an order, and a list of one item means that item. */
function policyForm(value: Json): string {
  if (!isList(value)) return formOf(value, policyForm);
  const items = value.map(policyForm).sort();
  return items.length === 1 ? `${items}` : `[${items}]`;
}

function setForm(value: Json): string {
  if (!value || isEmpty(value)) return 'null';
  if (isList(value)) return `[${value.map(setForm).sort()}]`;
  const document = documentIn(value);
  return document === undefined ? formOf(value, setForm) : documentForm(document);
}

function formOf(value: Json, memberForm: (member: Json) => string): string {
  if (!isMap(value)) return JSON.stringify(toPlainJson(value));
  const members = Object.entries(value).map(([key, member]) => `${JSON.stringify(key)}:${memberForm(member)}`);
  return `{${members.sort()}}`;
}
