import { absent, type Condition, equal, type Item, present } from '../../../shared/ports/table.ts';
import { indexes } from '../../../shared/table/indexes.ts';
import type { CopyEnd, Part } from './copy-end.ts';
import type { IsProtected, StoredScope } from './read-scopes.ts';

/** The two ends of a copy. */
export interface Route {
  readonly source: CopyEnd;
  readonly target: CopyEnd;
  /** The flags that name them. */
  readonly flags: string;
  readonly isProtected: IsProtected;
}

/** A route with what was read from both ends. */
export interface Transfer extends Route {
  readonly scopes: readonly StoredScope[];
  /** The scopes that the target has already. */
  readonly existing: readonly StoredScope[];
}

/** The part of the target that receives what `from` holds of an environment. */
export function partFor({ target, isProtected }: Route, from: Part, environment: string): Part {
  const isProductions = from.side === 'production' || (from.side === 'single' && isProtected(environment));
  return (isProductions ? undefined : target.parts.find(({ side }) => side === 'preview')) ?? target.parts[0];
}

const notCopied: ReadonlySet<string> = new Set([
  'pk',
  'sk',
  'writeId',
  ...Object.values(indexes).flatMap(({ partition, sort }) => [partition, sort]),
]);

/** An item's attributes, without its key and those that list it in an index. */
export const contentOf = (item: Item): Record<string, unknown> =>
  Object.fromEntries(Object.entries(item).filter(([name]) => !notCopied.has(name)));

/** Holds while the item is as it was read. */
export const unchangedSince = (item: Item | undefined): Condition =>
  !item ? absent : typeof item['writeId'] === 'string' ? equal('writeId', item['writeId']) : present;

/** Converts the key of a receipt. Other keys stay as they are. */
export function receiptKeyIn({ source, target }: Route, key: string): string {
  const [from = '', to] = [source, target].map(({ repository }) => `receipts/${encodeURIComponent(repository.id)}/`);
  return key.startsWith(from) ? `${to}${key.slice(from.length)}` : key;
}
