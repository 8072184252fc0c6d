import { isPlainMap } from '../../../shared/json/json-value.ts';

/** One request as a route sees it: the path without its prefix, the query, the body as text and, where it parses, as JSON. */
export interface SimRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly text: string;
  /** Undefined when there is no body or it is not JSON. */
  readonly body: unknown;
  /** How many requests the provider had open when this one arrived, including it. */
  readonly concurrent?: number;
  /** The named parts of the route's pattern, decoded. */
  readonly params: Readonly<Record<string, string>>;
}

/** `body` is sent as JSON. `raw` is sent unchanged, with content type `type`. */
export interface SimResponse {
  /** For the log: an earlier write still locks the project. */
  readonly locked?: true;
  readonly status: number;
  readonly body?: unknown;
  readonly raw?: string | Buffer;
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export const ok = (body: unknown): SimResponse => ({ status: 200, body });
export const created = (body: unknown): SimResponse => ({ status: 201, body });

export type Json = Record<string, unknown>;

/** A JSON object, or undefined for anything else. */
export function objectOf(value: unknown): Json | undefined {
  return isPlainMap(value) ? (value as Json) : undefined;
}

export function stringOf(value: unknown, key: string): string | undefined {
  const found = objectOf(value)?.[key];
  return typeof found === 'string' ? found : undefined;
}

/** A whole number from the query, kept between `min` and `max`; `otherwise` when it is absent, empty or no number. */
export function numberOf(query: URLSearchParams, key: string, otherwise: number, min: number, max: number): number {
  const text = query.get(key) ?? '';
  const given = Number(text);
  return text !== '' && Number.isInteger(given) ? Math.min(max, Math.max(min, given)) : otherwise;
}
