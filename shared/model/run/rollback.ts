/** `lockkeeper rollback` releases an earlier commit again, and deletes nothing unless a user names the line (P18). */

/** One release of a scope. */
export interface ReleaseRef {
  readonly commit: string;
  readonly run: string;
}

export interface RollbackRequest {
  /** The run that released the commit in full, and the hash of its plan file. */
  readonly to: { readonly run: string; readonly round: number; readonly planHash?: string };
  /** What the scope had when the rollback was requested. */
  readonly from: ReleaseRef;
  /** Lines that go back even if they delete something or run a command. */
  readonly include?: readonly string[];
  /** Lines that stay as they are. */
  readonly exclude?: readonly string[];
  /** The pull request whose comment started the run, and which gets its result. */
  readonly replyTo?: number;
}

/** Why a line does not go back. */
export interface Stay {
  /** What `subjects` lists: resources at risk, files that stay applied, outputs as `line.output`, or resources that were added. */
  readonly reason: 'destructive' | 'forward-only' | 'needs-outputs' | 'excluded' | 'added';
  /** The first few. Masked user input: escape it for display. */
  readonly subjects: readonly string[];
  /** How many more there are. */
  readonly more?: number;
}

export type StayingLine = Stay & { readonly line: string };

const maxSubjects = 10;

export const stayFor = (reason: Stay['reason'], subjects: readonly string[] = []): Stay => ({
  reason,
  subjects: subjects.slice(0, maxSubjects),
  ...(subjects.length > maxSubjects && { more: subjects.length - maxSubjects }),
});

export interface ReportedRollback extends Pick<RollbackRequest, 'from' | 'include' | 'exclude'> {
  readonly to: ReleaseRef;
  /** A line that goes back is listed too if resources that it has gained since stay. */
  readonly stays: readonly StayingLine[];
}

/** Which commit each line of a scope has, from a rollback until the next complete release. */
export interface LiveCommits extends ReleaseRef {
  /** When the rollback last wrote, ISO 8601. */
  readonly at: string;
  /** The lines that have another commit than the rollback's. */
  readonly lines: Readonly<Record<string, string>>;
}

export const liveCommitOf = ({ commit, lines }: LiveCommits, line: string): string =>
  (Object.hasOwn(lines, line) && lines[line]) || commit;
