import { sha256 } from '../../../shared/json/sha256.ts';
import type { Provider } from '../registry/providers.ts';

/** `at` is a sequence number across providers. `status` is undefined for held or hung requests. `performed` is true if the request was processed. */
export interface LoggedRequest {
  readonly at: number;
  readonly provider: Provider;
  readonly method: string;
  readonly path: string;
  readonly query: string;
  readonly body: string;
  status: number | undefined;
  performed: boolean;
  /** Refused because an earlier write still locked the project. */
  locked?: true;
}

/** A write request, without its body. */
export interface LoggedWrite extends Readonly<Omit<LoggedRequest, 'query' | 'body' | 'locked'>> {
  /** SHA-256 of the body, hexadecimal. */
  readonly bodyHash: string;
}

export interface LogQuery {
  readonly provider?: Provider | undefined;
  readonly since?: number | undefined;
}

export function select(log: readonly LoggedRequest[], query: LogQuery): LoggedRequest[] {
  return log.filter(
    (entry) => (query.provider === undefined || entry.provider === query.provider) && entry.at > (query.since ?? 0),
  );
}

export function writesOf(log: readonly LoggedRequest[], query: LogQuery): LoggedWrite[] {
  return select(log, query)
    .filter(({ method }) => method !== 'GET' && method !== 'HEAD')
    .filter(({ provider, path }) => !(provider === 'github' && path.endsWith('/graphql')))
    .map(({ at, provider, method, path, body, status, performed }) => ({
      at,
      provider,
      method,
      path,
      bodyHash: sha256(body),
      status,
      performed,
    }));
}
