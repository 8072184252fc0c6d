import { hasCode, LockkeeperError } from '../errors/error.ts';

/** Resolves to undefined if the provider responds with 404. */
export async function orAbsent<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response;
  } catch (thrown) {
    if (hasCode(thrown, 'PROVIDER_NOT_FOUND')) return undefined;
    throw thrown;
  }
}

/** For a 404 that the provider also gives to a credential without access. The ledger keeps the resource. */
export const goneOrHidden = (parent: string, fate = 'deleted'): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_AUTH',
    message: `Lockkeeper cannot tell whether ${parent} was ${fate} or the credential has no access to it.`,
    details: { status: 404 },
  });
