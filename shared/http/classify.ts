import type { Code } from '../errors/codes.ts';

/** `exists` is true if the response says that the resource already exists. */
export interface HttpFailure {
  readonly code: Code;
  readonly exists: boolean;
}

export const mentionsExisting = (text: string): boolean =>
  /already exists|duplicate|env_conflict|(?<!not)_exists/i.test(text);

/** True when the provider did nothing because of a rate limit, a lock, or another variable update in the same Vercel project. */
export const isBusy = (status: number, body: string): boolean =>
  status === 429 || status === 423 || ((status === 400 || status === 409) && /\benvs_ongoing_update\b/i.test(body));

/** Neon’s codes for a project that may have no more branches, as its users report them. */
export const isOverQuota = (status: number, body: string): boolean =>
  status === 422 && /"(ROOT_)?BRANCHES_LIMIT_EXCEEDED"/.test(body);

/** Maps an HTTP status to an error code. Providers report duplicates as 400, 409, 422 or (Vercel) 403, so the unredacted `body` is searched too. */
export function classify(status: number, body: string): HttpFailure {
  const exists =
    status === 403 ? /\bENV_ALREADY_EXISTS\b/i.test(body) : [400, 409, 422].includes(status) && mentionsExisting(body);
  return { code: exists ? 'PROVIDER_CONFLICT' : (misleadingStatus(status, body) ?? codeOf(status)), exists };
}

/** Supabase and Cloudflare report a deleted project or zone as 400. Neon reports a key for another project as 404. */
function misleadingStatus(status: number, body: string): Code | undefined {
  if (status === 400 && /"(Resource has been removed|Invalid zone identifier)"/i.test(body))
    return 'PROVIDER_NOT_FOUND';
  return status === 404 && /outside the project this key is scoped to/i.test(body) ? 'PROVIDER_AUTH' : undefined;
}

function codeOf(status: number): Code {
  if (status === 401 || status === 403) return 'PROVIDER_AUTH';
  if (status === 404) return 'PROVIDER_NOT_FOUND';
  if (status === 409) return 'PROVIDER_CONFLICT';
  if (status === 423 || status === 429 || status >= 500) return 'PROVIDER_TRANSIENT';
  if (status >= 400) return 'PROVIDER_INVALID';
  return 'PROVIDER_RESPONSE';
}
