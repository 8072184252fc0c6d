/** YAML reads an unquoted `1.10` as the number 1.1. Whether that is meant depends on the parameter, so the choice waits until the whole file is read. */
import type { Scalar } from 'yaml';
import { z } from 'zod';
import { isPlainMap } from '../json/json-value.ts';
import type { Path } from './path.ts';
import { schemasAt } from './schema-at.ts';

/** An unquoted number or boolean, with its source text. */
export class Unquoted {
  readonly node: Scalar;
  readonly value: number | boolean;
  readonly source: string;

  constructor(node: Scalar, value: number | boolean) {
    this.node = node;
    this.value = value;
    this.source = node.source ?? String(value);
  }

  /** Whether the parsed value is exact and prints as it was typed. */
  get roundTrips(): boolean {
    return String(this.value) === this.source && Math.abs(Number(this.value)) <= Number.MAX_SAFE_INTEGER;
  }
}

/** Use the source text, the parsed value, or the parsed value with a warning that text may have been meant. */
export type Reading = 'text' | 'parsed' | 'ambiguous';

/** Chooses the reading of the scalar at `path`. In `root`, numbers and booleans are still `Unquoted`. */
export type ChooseReading = (scalar: Unquoted, path: Path, root: unknown) => Reading;

/** The reading that a schema asks for. Where it accepts both, a value that round-trips keeps its type, and so its stored hashes. */
export function readingBySchema(schema: z.ZodType, path: Path, { value, source, roundTrips }: Unquoted): Reading {
  const options = schemasAt(schema, path);
  const accepts = (candidate: unknown): boolean => options.some((option) => option.safeParse(candidate).success);
  // No schema accepts `.inf`; what matters is whether it takes numbers.
  if (accepts(Number.isFinite(Number(value)) ? value : 0))
    return !roundTrips && accepts(source) ? 'ambiguous' : 'parsed';
  // `parent: false` is an attempt to turn something off, not a name. In a map of free names, `DEBUG: false` is text.
  if (
    typeof value === 'boolean' &&
    !schemasAt(schema, path.slice(0, -1)).some((parent) => parent instanceof z.ZodRecord)
  )
    return 'parsed';
  return accepts(source) ? 'text' : 'parsed';
}

/** A copy of the data with each `Unquoted` converted. */
export function mapUnquoted(
  value: unknown,
  convert: (scalar: Unquoted, path: Path) => unknown,
  path: Path = [],
): unknown {
  if (value instanceof Unquoted) return convert(value, path);
  if (Array.isArray(value)) return value.map((item, index) => mapUnquoted(item, convert, [...path, index]));
  if (!isPlainMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, mapUnquoted(item, convert, [...path, key])]),
  );
}
