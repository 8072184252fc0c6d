import { LockkeeperError } from '../../errors/error.ts';

/** Resolves to undefined if the request fails with 404, 410 or one of the `gone` statuses. */
export async function orGone<T>(response: Promise<T>, gone: readonly number[] = []): Promise<T | undefined> {
  try {
    return await response;
  } catch (thrown) {
    if (isGone(thrown, gone)) return undefined;
    throw thrown;
  }
}

const isGone = (thrown: unknown, gone: readonly number[]): boolean =>
  thrown instanceof LockkeeperError &&
  (thrown.code === 'PROVIDER_NOT_FOUND' || [410, ...gone].includes(statusOf(thrown)));

/** Converts a conflict or one of the `exists` statuses to PROVIDER_CONFLICT with `details.exists`, meaning that this request did not create the object. */
export async function orExists<T>(create: Promise<T>, exists: readonly number[]): Promise<T> {
  try {
    return await create;
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError)) throw thrown;
    const refused = thrown.code === 'PROVIDER_CONFLICT' || exists.includes(statusOf(thrown));
    if (!refused) throw thrown;
    throw new LockkeeperError(
      { ...thrown.problem, code: 'PROVIDER_CONFLICT', details: { ...thrown.problem.details, exists: true } },
      { cause: thrown },
    );
  }
}

/** The HTTP status of a failed request, or NaN. */
export const statusOf = (thrown: unknown): number =>
  thrown instanceof LockkeeperError ? Number(thrown.problem.details?.['status']) : Number.NaN;
