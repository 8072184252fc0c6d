import { codedError } from '../../errors/error.ts';
import type { Op } from '../../model/op/op.ts';

const never = (): never => {
  throw codedError('INTERNAL', 'This op manages no resources, so it cannot be applied directly.');
};

/** Default implementations for ops that manage no resources. */
export const noResource = {
  credentials: [],
  outputs: {},
  nothingLive: undefined,
  writesEnvironment: () => undefined,
  read: async () => ({ resources: [], outputs: {}, live: undefined }),
  apply: never,
  lookup: async () => undefined,
  destroy: async () => undefined,
} satisfies Partial<Op<undefined>>;
