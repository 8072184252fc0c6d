/** What a line's pending migrations did elsewhere, for those who decide on them. It is evidence, and never waives an approval. */

import type { SchemaDifference } from './difference.ts';

/** The first paths of a list of migrations, in their order, and the length of the whole list. */
export interface MigrationList {
  readonly paths: readonly string[];
  readonly total: number;
}

/** `rehearsal`: a copy of this environment's database. `upstream`: the database of an earlier environment, with its own rows. */
type EvidenceSource = { readonly is: 'rehearsal' } | { readonly is: 'upstream'; readonly environment: string };

/** One run of the migrations on another database. */
export interface SchemaEvidence {
  readonly source: EvidenceSource;
  readonly run: string;
  /** When the copy was taken, or the upstream run ended. ISO 8601. */
  readonly at: string;
  /** The pending migrations that it ran. */
  readonly migrations: MigrationList;
  /** How many migrations it also ran that are not pending here. Some of its changes may be theirs. */
  readonly others?: number;
  /** It failed after it had made these changes. */
  readonly failed?: true;
  readonly difference: SchemaDifference;
  /** The messages of that line's warnings. */
  readonly warnings?: readonly string[];
}

export interface Unrehearsed extends MigrationList {
  /** A clause in lower case. Absent if the environment has neither a rehearsal nor an upstream. */
  readonly why?: string;
  /** The run only plans, and the release will get its evidence before it asks. */
  readonly comesLater?: true;
}

export interface SchemaForecast {
  /** Oldest first. */
  readonly evidence: readonly SchemaEvidence[];
  /** The pending migrations that no evidence covers. Absent if there are none. */
  readonly unrehearsed?: Unrehearsed;
}

/** The migrations that a database has yet to run, and what is known of them when the run is prepared. */
export interface PendingMigrations {
  /** Empty if they cannot be listed. Any of the line's migrations may then be pending. */
  readonly migrations: MigrationList;
  readonly forecast: SchemaForecast;
}

/** @param why a clause in lower case. */
export const withoutEvidence = (migrations: MigrationList, why?: string): SchemaForecast => ({
  evidence: [],
  unrehearsed: { ...migrations, ...(why !== undefined && { why }) },
});
