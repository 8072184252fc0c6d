import { parseAddress } from '../../shared/platform/postgres/address.ts';
import type { ReadHistory } from '../../shared/ports/migration-history.ts';

/** Loads the driver on first use, because only a rebuild needs it. */
export const readHistory: ReadHistory = async (url, timeoutMs) => {
  const postgres = await import('../../shared/platform/postgres/read-history.ts');
  return postgres.readHistory(parseAddress(url), AbortSignal.timeout(Math.ceil(timeoutMs)));
};
