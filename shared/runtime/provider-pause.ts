import { sha256 } from '../json/sha256.ts';
import type { LineSpec } from '../model/run/lines/line-spec.ts';
import { absent, any, below, type Key } from '../ports/table.ts';
import { pauseKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import type { Ports } from './ports.ts';

const accountHash = (spec: Pick<LineSpec, 'provider' | 'account'>): string =>
  sha256(JSON.stringify(spec.account ?? spec.provider)).slice(0, 32);

export const providerPauseKey = (spec: Pick<LineSpec, 'adapter' | 'provider' | 'account'>): Key =>
  pauseKey(spec.adapter, accountHash(spec));

/** When the provider account's Retry-After ends (epoch ms), or undefined if it is not paused. */
export async function pausedUntil(
  ports: Pick<Ports, 'table' | 'clock'>,
  spec: Pick<LineSpec, 'adapter' | 'provider' | 'account'>,
): Promise<number | undefined> {
  const item = await ports.table.get(providerPauseKey(spec));
  const until = item?.['pausedUntil'];
  return typeof until === 'number' && until > ports.clock.now() ? until : undefined;
}

/** Stores a long Retry-After so that all jobs respect it. The later end time wins. */
export async function pauseProvider(
  ports: Pick<Ports, 'table' | 'ids'>,
  spec: Pick<LineSpec, 'adapter' | 'provider' | 'account'>,
  until: number,
): Promise<void> {
  const ttl = Math.ceil(until / 1000) + 3600;
  await write(
    ports,
    providerPauseKey(spec),
    { put: { pausedUntil: until, ttl } },
    any(absent, below('pausedUntil', until)),
  );
}
