import { z } from 'zod';

const values = z.array(z.union([z.string(), z.number(), z.boolean(), z.null()]));

/** The supported subset of EventBridge patterns: lists of exact values, at any depth. */
export const patternSchema: z.ZodType<Pattern> = z.lazy(() => z.record(z.string(), z.union([values, patternSchema])));
export interface Pattern {
  readonly [field: string]: readonly (string | number | boolean | null)[] | Pattern;
}

/** True when every field the pattern names holds one of the values it lists. */
export function matches(pattern: Pattern, event: unknown): boolean {
  return Object.entries(pattern).every(([field, wanted]) => {
    const found = fieldOf(event, field);
    return Array.isArray(wanted)
      ? [found].flat().some((one) => wanted.includes(one))
      : matches(wanted as Pattern, found);
  });
}

export const fieldOf = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[name] : undefined;
