/**
 * What a command did to a PostgreSQL database, from its catalog before and after. Objects are matched by identity, so a rename
 * is no loss. It holds the names of objects and types, and never a literal, an expression or a row's value.
 */

export const objectKinds = [
  'schema',
  'table',
  'column',
  'index',
  'constraint',
  'view',
  'sequence',
  'type',
  'function',
  'trigger',
  'policy',
  'extension',
] as const;

export type ObjectKind = (typeof objectKinds)[number];

interface SchemaObject {
  readonly kind: ObjectKind;
  /** As in `users.legacy` or `billing.invoices`. The schema `public` is left out. User input, so escape it for display. */
  readonly name: string;
  /** PostgreSQL's estimate for its table, before the command. Absent if there is none. */
  readonly rows?: number;
  /** A generated column. Its values come from the other columns, so dropping it loses nothing. */
  readonly isGenerated?: true;
}

/** `definition` stands for any change whose text may hold a literal. */
export type Alteration = 'not-null' | 'nullable' | 'default' | 'definition' | 'invalid';

export type SchemaChange = SchemaObject &
  (
    | { readonly is: 'added' | 'dropped' }
    /** The table has new storage without its earlier rows, as after `TRUNCATE`. */
    | { readonly is: 'emptied' }
    /** The table has new storage, which PostgreSQL writes under an exclusive lock. */
    | { readonly is: 'rewritten' }
    | { readonly is: 'renamed'; readonly from: string }
    | { readonly is: 'retyped'; readonly from: string; readonly to: string }
    | { readonly is: 'altered'; readonly how: Alteration }
  );

/** `bytes` is for the JSON of `changes`. A line's item, a report and a receipt each hold it, and a forecast holds several. */
export const differenceLimits = { changes: 100, bytes: 12_000, nameLength: 256 };

export interface SchemaDifference {
  readonly is: 'read';
  /** Losses first, then rewrites. The list is capped. */
  readonly changes: readonly SchemaChange[];
  /** How many changes the cap left out, and how many of those are losses. */
  readonly omitted?: { readonly changes: number; readonly losses: number };
  /** How long the command took, without `setup`. */
  readonly durationMs: number;
}

export interface UnreadSchema {
  readonly is: 'unread';
  /** A clause in lower case, such as `the server refused the connection`. It quotes neither the server nor a URL. */
  readonly why: string;
}

export type SchemaRecord = SchemaDifference | UnreadSchema;

export const isLoss = ({ is, kind, isGenerated }: SchemaChange): boolean =>
  is === 'emptied' || (is === 'dropped' && (kind === 'table' || (kind === 'column' && !isGenerated)));

export const countLosses = ({ changes, omitted }: SchemaDifference): number =>
  changes.filter(isLoss).length + (omitted?.losses ?? 0);
