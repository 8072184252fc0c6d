import { codedError } from '../../../shared/errors/error.ts';
import { absent, all, always, equal } from '../../../shared/ports/table.ts';
import { type MoveMark, moveKey, readMoveMark } from '../../../shared/store/moves/move-mark.ts';
import { write } from '../../../shared/table/write.ts';
import type { CopyEnd, Part } from './copy-end.ts';

/** The mark on the part that decides. */
export const markOf = ({ parts: [{ store }], repository }: CopyEnd): Promise<MoveMark | undefined> =>
  readMoveMark(store.table, repository.id);

/**
 * Replaces the deciding mark if it is still `from`, and gives the other side the same. A mark is removed from the
 * deciding part last, so that an interrupted removal is seen.
 * @throws LockkeeperError STATE_CONFLICT if another command changed it.
 */
export async function changeMark(place: CopyEnd, from: MoveMark | undefined, to: MoveMark | undefined): Promise<void> {
  const [first, ...others] = place.parts;
  const key = moveKey(place.repository.id);
  const change = to ? { put: { ...to, format: 1 } } : ({ delete: true } as const);
  const follow = ({ store }: Part): Promise<unknown> => write(store, key, change, always);
  if (to) await place.blockOlderVersions?.(to.other);
  else for (const part of others) await follow(part);
  const unchanged = from ? all(equal('copy', from.copy), equal('step', from.step)) : absent;
  if (!(await write(first.store, key, change, unchanged)).won)
    throw codedError('STATE_CONFLICT', `Another copy is using ${place.name}.`, 'Let it end, then repeat the command.');
  if (to) for (const part of others) await follow(part);
}
