import { LockkeeperError } from '../../errors/error.ts';

/** Sets `details.exists` on any conflict from a create request, which tells the engine that this request did not create the resource. */
export async function refusedAsExisting<T>(create: Promise<T>): Promise<T> {
  try {
    return await create;
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError) || thrown.code !== 'PROVIDER_CONFLICT') throw thrown;
    throw new LockkeeperError(
      { ...thrown.problem, details: { ...thrown.problem.details, exists: true } },
      { cause: thrown },
    );
  }
}

/** Like {@link refusedAsExisting}, for APIs whose duplicate error looks like any other rejection. `exists` checks the live state. */
export async function refusedIfExists<T>(create: Promise<T>, exists: () => Promise<boolean>): Promise<T> {
  try {
    return await create;
  } catch (thrown) {
    if (
      !(thrown instanceof LockkeeperError) ||
      !['PROVIDER_INVALID', 'PROVIDER_CONFLICT'].includes(thrown.code) ||
      !(await exists())
    )
      throw thrown;
    throw new LockkeeperError(
      { ...thrown.problem, code: 'PROVIDER_CONFLICT', details: { ...thrown.problem.details, exists: true } },
      { cause: thrown },
    );
  }
}
