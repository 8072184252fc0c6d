import type { z } from 'zod';

/** An HTTP request, with `path` relative to the adapter's base URL. `idempotent` marks a POST or PATCH as safe to retry. */
export interface ProviderRequest<T> {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly body?: unknown;
  /** Body encoding. Default: JSON. */
  readonly encoding?: 'json' | 'form';
  /** Overrides the encoding's default content type. */
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly idempotent?: boolean;
  /** Further statuses to retry. If they persist, the request fails as it would without this. */
  readonly retryOn?: readonly number[];
  /** The request changes nothing, like a GraphQL query, so it is retried and allowed while planning. Default: true only for GET. */
  readonly readOnly?: boolean;
  /** Detects an error in a 2xx response and returns the status to handle it as. Returning 200 means that its effect is unknown. */
  readonly embeddedError?: (body: string) => { readonly status: number; readonly text: string } | undefined;
  /** Receives the headers and status of a successful response. */
  readonly onHeaders?: (headers: { get(name: string): string | null }, status: number) => void;
  /** Response schema. A mismatch throws PROVIDER_RESPONSE. */
  readonly answer: z.ZodType<T>;
}

/**
 * HTTP client bound to an adapter's base URL, credential and redactor. A request other than GET starts only if its timeout ends before the
 * job's deadline (P1.2).
 * @throws LockkeeperError PROVIDER_AUTH, _NOT_FOUND, _CONFLICT, _INVALID, _TRANSIENT, _TIMEOUT, _RESPONSE, _AGAIN; LOCK_LOST if the deadline
 * has passed.
 */
export interface ProviderHttp {
  send<T>(request: ProviderRequest<T>): Promise<T>;
}

/** Called before every request that may write. Throws if the request could outlast the job's deadline (P1.2). */
export interface WriteGuard {
  beforeWrite(timeoutMs: number): void | Promise<void>;
}
