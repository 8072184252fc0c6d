import { LockkeeperError } from '../../errors/error.ts';

/** Resolves to undefined if the provider responds with 404. */
export async function orAbsent<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response;
  } catch (thrown) {
    if (thrown instanceof LockkeeperError && thrown.code === 'PROVIDER_NOT_FOUND') return undefined;
    throw thrown;
  }
}
