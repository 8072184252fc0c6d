/** Stores and compares the value that an attribute had before a known edit. */

import { isSameSet } from '../../drift/readers/refresh/equivalence.ts';
import { type AttributePath, parseAttributePath, valueAt } from '../../json/attribute-path.ts';
import type { Json } from '../../json/json-value.ts';
import { parseJson } from '../../json/parse-json.ts';
import type { KnownEdit } from '../../model/iac/known-edit.ts';

export const segmentsOf = (path: string): AttributePath => parseAttributePath(path) ?? [];

const parsed = (text: string | undefined): Json | undefined =>
  text === undefined ? undefined : parseJson(new TextEncoder().encode(text));

export const expectedOf = ({ expected }: KnownEdit): Json | undefined => parsed(expected);
export const marksOf = ({ marks }: KnownEdit): Json | undefined => parsed(marks);

/** Whether the resource's live values have the expected one again. */
export const isBack = (edit: KnownEdit, live: Json | undefined): boolean =>
  isSameSet(expectedOf(edit) ?? null, valueAt(live, segmentsOf(edit.path)) ?? null);
