/** What a reader does not know may hold drift, so it becomes a `not-observed` record instead of being skipped. */

import { isList, isMap, type Json } from '../../../json/json-value.ts';
import { driftRecord } from '../../format/drift-record.ts';
import type { DriftRecord } from '../../format/record.ts';
import type { DriftReading, ReaderContext } from './reading.ts';

/** The parts of a value that its reader knows: it reads them, or they are known to hold no finding. */
export type Shape =
  /** A list, or a map with the user's own keys. */
  | { readonly each: Shape }
  /** A map with fixed keys. Any other list or map in it is an unknown section, while a single value is a label, such as a version. */
  | {
      readonly known?: readonly string[];
      readonly within?: Readonly<Record<string, Shape>>;
      readonly hasNoLabels?: true;
    };

/** Returns the position of each unknown section that is not empty, such as `/hooks`. `*` stands for any item. */
export function unknownSections(value: Json | undefined, shape: Shape, at = ''): string[] {
  if (!isList(value) && !isMap(value)) return [];
  if ('each' in shape) return Object.values(value).flatMap((one) => unknownSections(one, shape.each, `${at}/*`));
  const { known = [], within = {}, hasNoLabels = false } = shape;
  return Object.entries(value).flatMap(([key, child], index) => {
    const inner = Object.hasOwn(within, key) ? within[key] : undefined;
    if (inner) return unknownSections(child, inner, `${at}/${key}`);
    const isUnknown = !known.includes(key) && (hasNoLabels || isList(child) || isMap(child));
    return isUnknown && hasContent(child) ? `${at}/${nameOr(key, `(member ${index + 1})`)}` : [];
  });
}

/** For a stream's line of an unknown type. Progress and timings are single values, and name no resource. */
export const mayHoldFindings = (line: Json | undefined): boolean =>
  isMap(line)
    ? ['address', 'urn', 'resourceUrn', 'status'].some((key) => Object.hasOwn(line, key)) ||
      unknownSections(line, {}).length > 0
    : isList(line) && hasContent(line);

/** An unknown key could be a secret, so only one that looks like a field's name is repeated. */
export const nameOr = (key: string, other: string): string => (/^[a-z][A-Za-z_-]{0,39}$/.test(key) ? key : other);

const maxDepth = 64;

function hasContent(value: Json, depth = 0): boolean {
  if (depth > maxDepth) return true;
  if (isList(value)) return value.length > 0;
  if (!isMap(value)) return Boolean(value);
  return Object.values(value).some((child) => hasContent(child, depth + 1));
}

const prefix = 'unknown section ';

export const isUnknownSection = ({ address }: DriftRecord): boolean => address.startsWith(prefix);

/** Adds a record for each section, and a note. The other records stay as they are. */
export function withUnknownSections(
  reading: DriftReading,
  sections: readonly string[],
  { member, observedAt }: ReaderContext,
): DriftReading {
  if (sections.length === 0) return reading;
  const { engine, read, records, notes } = reading;
  const unobserved = { reason: 'cannot-read', detail: 'Lockkeeper does not know this part of the output.' } as const;
  const fields = { member, engine, read, observedAt, node: null, status: 'not-observed', unobserved } as const;
  const unknown = [...new Set(sections)].map((section) => driftRecord({ ...fields, address: prefix + section }));
  const note = `The output of ${engine} has a section that Lockkeeper does not know, and it may hold drift. Read that section yourself, or update Lockkeeper.`;
  return { ...reading, records: [...records, ...unknown], notes: [...notes, note] };
}
