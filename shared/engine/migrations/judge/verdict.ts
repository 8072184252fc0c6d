/** What the judge can find about a line's history. */

import type { Conflict, Migration, PossibleConflict } from '../model/migration.ts';

interface Changes {
  readonly conflicts: readonly Conflict[];
}

interface Warns {
  readonly action: 'warn';
}

interface Refuses {
  readonly action: 'refuse';
}

/** A refusal is only a warning if a person has accepted the files, or has to approve them. */
type Either = Warns | Refuses;

export type Verdict =
  /** A new migration has the version of another. */
  | (Warns & { readonly is: 'same version'; readonly files: readonly Migration[] })
  /** Changed files may have run. `skipped`, `unfinished`: all of them have that caveat. */
  | (Warns & {
      readonly is: 'may have run';
      readonly conflicts: readonly PossibleConflict[];
      readonly because: 'skipped' | 'unfinished' | 'unclear';
      /** A person may want a new copy of the parent. */
      readonly mayRebuild: boolean;
    })
  /** A new database may be a copy of one that has run the changed files. */
  | (Warns & Changes & { readonly is: 'may be inherited' })
  /** The database's table does not list the changed files. */
  | (Warns & Changes & { readonly is: 'not applied' })
  /** Only an unsuccessful run had the changed files. */
  | (Warns & Changes & { readonly is: 'changed after failure' })
  /** The database has run the changed files. */
  | (Either & Changes & { readonly is: 'rewritten' })
  /** The parent database has probably `skipped` the changed files, run `newer` ones first, or run `these`. */
  | (Either &
      Changes & {
        readonly is: 'conflicts with parent';
        readonly branch: string;
        readonly parentHas: 'skipped' | 'newer' | 'these';
      })
  /** A rebuild is due, but a new database would be wrong too. */
  | (Refuses & Changes & { readonly is: 'unrunnable'; readonly mistake: string })
  /** A rebuild is due, but `lines` would keep the deleted database's address. */
  | (Refuses & Changes & { readonly is: 'lines left out' | 'drift accepted'; readonly lines: readonly string[] });

/** Only the line's job knows which database it has. In each list, the first verdict's action counts. */
export interface Judgement {
  readonly onSameDatabase: readonly Verdict[];
  readonly onNewDatabase: readonly Verdict[];
  /** Replaces `onSameDatabase` if the rebuild turns out to be needless. */
  readonly ifUnapplied: readonly Verdict[];
  /** Why the database should be rebuilt. */
  readonly rebuild: readonly Conflict[] | undefined;
}
