import type { z } from 'zod';
import { parseNotingRounded } from '../json/rounded-numbers.ts';

/** On failure, `wrong` describes the problem using field names and types, never values. */
export type ParsedResponse<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly wrong: string };

const maxIssues = 3;

/** Validates a response body against a schema. An empty body parses as `undefined`. */
export function parseResponse<T>(text: string, shape: z.ZodType<T>): ParsedResponse<T> {
  const empty = text.trim() === '';
  const json = parseNotingRounded(text);
  if (json === undefined && !empty) return { ok: false, wrong: 'the response is not JSON' };
  const parsed = shape.safeParse(json);
  if (parsed.success) return { ok: true, value: parsed.data };
  return {
    ok: false,
    wrong: empty ? 'the response is empty' : parsed.error.issues.slice(0, maxIssues).map(describeIssue).join('; '),
  };
}

function describeIssue(issue: z.core.$ZodIssue): string {
  const where = issue.path.length === 0 ? 'the response' : issue.path.map(String).join('.');
  return issue.code === 'invalid_type'
    ? `${where} should be ${issue.expected}`
    : `${where} has an unexpected value (${issue.code})`;
}
