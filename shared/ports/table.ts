/** Partition key and sort key. */
export interface Key {
  readonly pk: string;
  readonly sk: string;
}

/** A stored item. String sets are `Set<string>`; emptying a set removes the attribute. */
export type Item = Key & Record<string, unknown>;

/** The new content of an item, or a change to it. */
export type Change =
  | { readonly put: Record<string, unknown> }
  | {
      readonly set?: Record<string, unknown>;
      readonly remove?: readonly string[];
      /** Members to add to string sets, by attribute. */
      readonly add?: Record<string, readonly string[]>;
      /** Members to remove from string sets, by attribute. */
      readonly drop?: Record<string, readonly string[]>;
    }
  | { readonly delete: true };

/** `applied: false` means that the condition failed. `before` is the replaced item, if any. */
export type WriteResponse = { readonly applied: true; readonly before?: Item } | { readonly applied: false };

/** The two sparse indexes. They are eventually consistent, so decisions must not depend on them. */
export type IndexName = 'due' | 'repo';

export interface IndexQuery {
  readonly index: IndexName;
  /** The index's partition: a status for `due`, a repository for `repo`. */
  readonly partition: string;
  /** Sort keys up to and including this one. */
  readonly atMost?: string;
  /** Only sort keys with this prefix. */
  readonly prefix?: string;
  readonly newestFirst?: boolean;
  readonly limit?: number;
}

/**
 * The DynamoDB table. Reads by key are strongly consistent; a write is a single attempt with a timeout.
 * @throws ResponseLost if a timeout or broken connection leaves a write's outcome unknown.
 */
export interface Table {
  get(key: Key): Promise<Item | undefined>;
  /** Every item of a partition whose sort key starts with `prefix`, in sort-key order, strongly consistent. */
  query(pk: string, prefix: string, limit?: number): Promise<Item[]>;
  write(key: Key, change: Change, when: Condition): Promise<WriteResponse>;
  list(query: IndexQuery): Promise<Item[]>;
  /** Set in a store that keeps previews and production apart (P16). */
  readonly otherSide?: OtherSide | undefined;
}

/** Reads what the other side shows of its claims, locks and ledgers. Anything else is absent. */
export interface OtherSide {
  readonly side: 'preview' | 'production';
  get(key: Key): Promise<Item | undefined>;
  /** Whether its ledger has an entry in the environment of the repository with this id. */
  hasLedger(repository: string, environment: string): Promise<boolean>;
}

/** A write got no response. It may have taken effect, or may still do so. */
export class ResponseLost extends Error {
  override readonly name = 'ResponseLost';
}

/** A write condition as data. The platform compiles it to a DynamoDB expression, and the in-memory table evaluates it directly. */
export type Condition =
  | { readonly is: 'always' }
  | { readonly is: 'present' }
  | { readonly is: 'absent' }
  | { readonly is: 'attributePresent'; readonly attribute: string }
  | { readonly is: 'attributeAbsent'; readonly attribute: string }
  | { readonly is: 'equal'; readonly attribute: string; readonly value: string | number | boolean }
  | { readonly is: 'atMost'; readonly attribute: string; readonly value: number }
  | { readonly is: 'below'; readonly attribute: string; readonly value: number | string }
  | { readonly is: 'all'; readonly of: readonly Condition[] }
  | { readonly is: 'any'; readonly of: readonly Condition[] };

export const always: Condition = { is: 'always' };
/** The item exists. Prevents an update from creating it. */
export const present: Condition = { is: 'present' };
/** The item does not exist. */
export const absent: Condition = { is: 'absent' };
export const has = (attribute: string): Condition => ({ is: 'attributePresent', attribute });
export const lacks = (attribute: string): Condition => ({ is: 'attributeAbsent', attribute });
export const equal = (attribute: string, value: string | number | boolean): Condition => ({
  is: 'equal',
  attribute,
  value,
});
/** The attribute exists and is not above `value`. */
export const atMost = (attribute: string, value: number): Condition => ({ is: 'atMost', attribute, value });
/** The attribute exists and is below `value`. */
export const below = (attribute: string, value: number | string): Condition => ({ is: 'below', attribute, value });
export const all = (...of: Condition[]): Condition => ({ is: 'all', of });
export const any = (...of: Condition[]): Condition => ({ is: 'any', of });
