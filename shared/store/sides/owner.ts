import { orUndefined } from '../../errors/error.ts';

/** What decides the side of an item or object. */
export type Owner =
  | { readonly is: 'environment'; readonly repository: string; readonly environment: string }
  | { readonly is: 'run'; readonly run: string }
  /** The plan document with this digest. */
  | { readonly is: 'plan'; readonly digest: string }
  /** An object whose key tells nothing. The records that refer to it decide. */
  | { readonly is: 'referrer' }
  /** An object that is stored under the hash of its content, so that both sides may have written it. */
  | { readonly is: 'each-referrer' }
  | { readonly is: 'both' }
  | { readonly is: 'production' };

/** From the segments of a key, which are URL-encoded. Undefined if one is missing or malformed. */
export function environmentOwner(repository: string | undefined, environment: string | undefined): Owner | undefined {
  if (!repository || !environment) return undefined;
  return orUndefined(() => ({
    is: 'environment',
    repository: decodeURIComponent(repository),
    environment: decodeURIComponent(environment),
  }));
}

export const runOwner = (run: string | undefined): Owner | undefined => (run ? { is: 'run', run } : undefined);
