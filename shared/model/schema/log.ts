/** What a line's runs did to its database. The ledger keeps it, so that the next environment of a chain can show it. */

import type { SchemaRecord } from './difference.ts';

/** Each file is the short digest of its path, followed by that of its content. */
export interface LoggedFiles {
  /** The run completed these migrations. */
  readonly ran: readonly string[];
  /** It may have left changes of these, but is not known to have completed this text. */
  readonly tried: readonly string[];
  /** New or edited files that a migration may load. No table says whether one did. */
  readonly helpers: readonly string[];
}

/** One attempt that had pending migrations or new packages. */
export interface LoggedRun extends LoggedFiles {
  readonly run: string;
  /** When the attempt started, which identifies it, and when it ended. ISO 8601. */
  readonly began: string;
  readonly at: string;
  readonly schema: SchemaRecord;
  /** The digest of the requirements and lock files that it ran with, for a tool whose packages bring migrations. */
  readonly packages?: string;
  /** The earlier entries are about another database. */
  readonly isFirst?: true;
  readonly failed?: true;
  readonly warnings?: readonly string[];
}

/** Oldest first. The oldest entries give way to new ones. */
export type SchemaLog = readonly LoggedRun[];

export const filesIn = ({ ran, tried, helpers }: LoggedFiles): string[] => [...ran, ...tried, ...helpers];

/** The part of a logged file that stays the same when it is edited. */
export const placeOf = (file: string): string => file.slice(0, 6);
