/** A plan of unmerged code includes commits of the default branch that the environment has not got yet. */
export interface EarlierMerges {
  /** The default branch. */
  readonly branch: string;
  /** The commit of the last release. Absent before the first. */
  readonly released?: string;
  /** The review role cannot see whether that release failed or was rolled back. */
  readonly isUnconfirmed?: true;
}
