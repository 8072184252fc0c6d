/** What people know a commit by. The texts are masked and on one line, and are whatever the commit's author wrote. */
export interface CommitSummary {
  readonly subject: string;
  readonly author: string;
  readonly pullRequest?: number;
  /** The run's plan file was not the commit's. */
  readonly edited?: true;
}

/** By full hash. A commit may be missing: older versions stored none, and its host may not have answered. */
export type CommitSummaries = Readonly<Record<string, CommitSummary>>;
