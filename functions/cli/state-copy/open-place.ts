/** The values of `--from` and `--to`. Each kind of store loads its own client. */

import { usageError } from '../../../shared/errors/error.ts';
import { keysIn } from '../backends/state-key.ts';
import type { Context } from '../model/context.ts';
import type { Target } from '../model/input.ts';
import type { CopyEnd, PlaceUse } from './copy-end.ts';

/** `at` is a folder, the prefix of a database's variables, or an installation's name. */
export interface PlaceAddress {
  readonly kind: CopyEnd['kind'];
  readonly at: string;
}

/** The value is never quoted: it could be a URL with a password. @throws LockkeeperError USAGE */
export function parsePlace(flag: string, text: string, stateDir: string): PlaceAddress {
  const [, kind, at] = /^(local|postgres|installation|stack)(?::(.+))?$/s.exec(text) ?? [];
  if (kind === 'local') return { kind, at: at ?? stateDir };
  if ((kind === 'installation' || kind === 'stack') && at !== undefined) return { kind: 'installation', at };
  if (kind === 'postgres' && /^\w*$/.test(at ?? ''))
    return { kind, at: `LOCKKEEPER_STATE${at === undefined ? '' : `_${at.toUpperCase()}`}` };
  throw usageError(
    `${flag} must be local, local:<folder>, postgres, postgres:<name> or installation:<name>.`,
    'A database’s URL goes in LOCKKEEPER_STATE_URL or, for postgres:new, in LOCKKEEPER_STATE_NEW_URL.',
  );
}

/** Opens a store for the time of `work`, and masks its keys from then on. */
export async function withPlace<T>(
  address: PlaceAddress,
  use: PlaceUse,
  context: Context & Pick<Target, 'stateDir'>,
  work: (place: CopyEnd) => Promise<T>,
): Promise<T> {
  const place = await (await openers[address.kind]())(address.at, use, context);
  try {
    for (const key of place.parts.flatMap(({ secrets }) => keysIn(secrets))) context.redactor.register(key, 'a key');
    return await work(place);
  } finally {
    await place.close();
  }
}

const openers = {
  local: async () => (await import('./local-place.ts')).openLocalPlace,
  postgres: async () => (await import('./postgres-place.ts')).openPostgresPlace,
  installation: async () => (await import('./installation-place.ts')).openInstallationPlace,
} as const;
