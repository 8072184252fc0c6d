import type { SchemaRecord } from './difference.ts';

/** What earlier runs of a line did to the database that it still has. A preview's one comment would otherwise forget them at each push. */
export interface SchemaHistory {
  /** The newest ones, oldest first. Runs that changed nothing are left out. */
  readonly runs: readonly { readonly commit: string; readonly schema: SchemaRecord }[];
  /** How many older runs are left out, and their losses. */
  readonly omitted?: { readonly runs: number; readonly losses: number };
}
