import type { z } from 'zod';

/** On failure, `wrong` describes the problem using field names and types, never values. */
export type ParsedAnswer<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly wrong: string };

const issuesNamed = 3;

/** Validates a response body against a schema. An empty body parses as `undefined`. */
export function parseAnswer<T>(text: string, shape: z.ZodType<T>): ParsedAnswer<T> {
  const empty = text.trim() === '';
  const json = empty ? { value: undefined } : jsonOf(text);
  if (json === undefined) return { ok: false, wrong: 'the response is not JSON' };
  const judged = shape.safeParse(json.value);
  if (judged.success) return { ok: true, value: judged.data };
  return { ok: false, wrong: empty ? 'the response is empty' : judged.error.issues.slice(0, issuesNamed).map(nameIssue).join('; ') };
}

function jsonOf(text: string): { value: unknown } | undefined {
  try {
    return { value: JSON.parse(text) };
  } catch {
    return undefined;
  }
}

function nameIssue(issue: z.core.$ZodIssue): string {
  const where = issue.path.length === 0 ? 'the response' : issue.path.map(String).join('.');
  return issue.code === 'invalid_type' ? `${where} should be ${issue.expected}` : `${where} has an unexpected value (${issue.code})`;
}
