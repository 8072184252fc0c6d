import type { Code } from '../errors/codes.ts';

/** What an error response is known to mean, whatever its status says. `busy`: the server did nothing, so any request may be repeated. */
export type Meaning = 'busy' | 'exists' | 'not-found' | 'no-access' | 'over-quota';

/** `exists` is true if the response says that the resource already exists. */
export interface HttpFailure {
  readonly code: Code;
  readonly exists: boolean;
}

/** True when the provider did nothing because of a rate limit or a lock. */
export const isBusy = (status: number, meaning: Meaning | undefined): boolean =>
  status === 429 || status === 423 || meaning === 'busy';

/** Maps an HTTP status to an error code. Providers report duplicates as 400, 409 or 422, so the unredacted `body` is searched too. */
export function classify(status: number, body: string, meaning: Meaning | undefined): HttpFailure {
  const exists =
    meaning === 'exists' ||
    ([400, 409, 422].includes(status) && /already exists|duplicate|(?<!not)_exists/i.test(body));
  return { code: exists ? 'PROVIDER_CONFLICT' : codeOf(status, meaning), exists };
}

function codeOf(status: number, meaning: Meaning | undefined): Code {
  if (status === 401 || status === 403 || meaning === 'no-access') return 'PROVIDER_AUTH';
  if (status === 404 || meaning === 'not-found') return 'PROVIDER_NOT_FOUND';
  if (status === 409) return 'PROVIDER_CONFLICT';
  if (status === 423 || status === 429 || status >= 500) return 'PROVIDER_TRANSIENT';
  if (status >= 400) return 'PROVIDER_INVALID';
  return 'PROVIDER_RESPONSE';
}
