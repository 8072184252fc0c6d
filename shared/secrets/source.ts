import type { SecretReference } from './reference.ts';

/** `why` is a clause for an error message and never contains a secret value. */
export type Resolution =
  { readonly found: true; readonly value: string } | { readonly found: false; readonly why: string };

/**
 * Resolves secrets for an environment. Provider credentials are requested as `env://<variable>`. No cache is needed, because a run resolves
 * its secrets once and stores them encrypted. Implementations must time out well within a control step.
 * @throws LockkeeperError STORE_UNREACHABLE if the source is unavailable.
 */
export interface SecretSource {
  resolve(environment: string, reference: SecretReference): Promise<Resolution>;
}
