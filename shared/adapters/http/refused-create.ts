import { LockkeeperError } from '../../errors/error.ts';

/** Sets `details.exists` on any conflict from a create request, which tells the engine that this request did not create the resource. */
export async function refusedAsExisting<T>(create: Promise<T>): Promise<T> {
  try {
    return await create;
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError) || thrown.code !== 'PROVIDER_CONFLICT') throw thrown;
    throw new LockkeeperError({ ...thrown.problem, details: { ...thrown.problem.details, exists: true } }, { cause: thrown });
  }
}
