import type { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import type { Recall } from '../../model/op/resource.ts';

/**
 * Makes a reader of stored lookup data. It throws INTENT_UNRESOLVED if the data is missing or in an unknown format,
 * rather than guessing what to delete.
 */
export const recallReader =
  <T>(schema: z.ZodType<T>) =>
  (stored: Recall | undefined, key: string): T => {
    const parsed = schema.safeParse(stored);
    if (parsed.success) return parsed.data;
    const message = `The ledger has no usable lookup data for ${key}.`;
    throw new LockkeeperError({ code: 'INTENT_UNRESOLVED', message, details: { key } });
  };
