import type { Migration } from './migration.ts';
import type { RecordedMigration } from './record.ts';

/** A change to the migrations that a database has run. For `older`, `ran` is the newest that has run in the folder. */
export type Conflict =
  | { readonly is: 'edited' | 'older'; readonly ran: RecordedMigration; readonly now: Migration }
  | { readonly is: 'removed'; readonly ran: RecordedMigration; readonly now?: undefined };

/** A change that may or may not leave the database out of step. */
export type PossibleConflict =
  | Conflict
  | { readonly is: 'moved' | 'added again'; readonly ran: RecordedMigration; readonly now: Migration };

export const removedIn = (conflicts: readonly Conflict[]): RecordedMigration[] =>
  conflicts.flatMap(({ is, ran }) => (is === 'removed' ? ran : []));
