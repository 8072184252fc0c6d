import { withDetails } from '../../errors/details.ts';
import { LockkeeperError } from '../../errors/error.ts';

/** Marks the errors that `isDuplicate` accepts with `exists`, which tells the engine that this request created nothing. */
export async function refusedWhen<T>(
  create: Promise<T>,
  isDuplicate: (error: LockkeeperError) => boolean | Promise<boolean>,
): Promise<T> {
  try {
    return await create;
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError) || !(await isDuplicate(thrown))) throw thrown;
    const problem = withDetails({ ...thrown.problem, code: 'PROVIDER_CONFLICT' }, { exists: true });
    throw new LockkeeperError(problem, { cause: thrown });
  }
}

/** Sets `details.exists` on any conflict from a create request, which tells the engine that it created nothing. */
export const refusedAsExisting = <T>(create: Promise<T>): Promise<T> =>
  refusedWhen(create, ({ code }) => code === 'PROVIDER_CONFLICT');

/** For APIs whose duplicate error looks like any other rejection. `exists` checks the live state. */
export const refusedIfExists = <T>(create: Promise<T>, exists: () => Promise<boolean>): Promise<T> =>
  refusedWhen(create, ({ code }) => (code === 'PROVIDER_INVALID' || code === 'PROVIDER_CONFLICT') && exists());
