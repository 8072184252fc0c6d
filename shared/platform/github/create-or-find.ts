import type { Code } from '../../errors/codes.ts';
import { LockkeeperError } from '../../errors/error.ts';

const unknownOutcomeCodes: readonly Code[] = ['PROVIDER_TIMEOUT', 'PROVIDER_TRANSIENT', 'CODE_HOST'];

/** If a create's response is lost or unreadable, looks for the created object instead of risking a duplicate. */
export async function createOrFind(create: Promise<{ id: number }>, find: () => Promise<number | undefined>): Promise<{ id: number }> {
  try {
    return await create;
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError) || !unknownOutcomeCodes.includes(thrown.code)) throw thrown;
    const id = await find();
    if (id === undefined) throw thrown;
    return { id };
  }
}
