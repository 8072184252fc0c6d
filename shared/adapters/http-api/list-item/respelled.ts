import { LockkeeperError } from '../../../errors/error.ts';
import { countOf, findItem, type Item, itemsOf } from './collection.ts';
import type { ItemRecall } from './spec.ts';

const folded = (name: Item['name']): string => String(name).trim().toLowerCase().replace(/[/.]$/, '');

/** The item that a write added instead of the line's, if the API changed only its case, type, padding or final `/` or `.`. */
export function findRespelled(recall: ItemRecall, before: unknown, after: unknown): Item | undefined {
  if (findItem(before, recall, recall.name) || findItem(after, recall, recall.name)) return undefined;
  return itemsOf(after, recall).find(
    ({ name }) => folded(name) === folded(recall.name) && !findItem(before, recall, name),
  );
}

/** The item that each of several writes added once more, however the API has spelled it. */
export function findRepeated(recall: ItemRecall, first: unknown, after: unknown, writes: number): Item | undefined {
  if (writes < 2 || findItem(after, recall, recall.name)) return undefined;
  return itemsOf(after, recall).find(({ name }) => {
    const earlier = countOf(first, recall, name);
    // Objects with one name can differ, so removing the copies could remove the original.
    return (earlier === 0 || !recall.key_field) && countOf(after, recall, name) - earlier === writes;
  });
}

export const respelledError = ({ path, keep }: ItemRecall): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_RESPONSE',
    message: `${path} stored the item in another spelling${keep ? '' : ', so Lockkeeper removed it again'}.`,
    hint: 'Write `item` as the API stores it. Check its letter case, quotes, spaces and any ending such as `/`, `.` or `/32`.',
    details: { path },
  });
