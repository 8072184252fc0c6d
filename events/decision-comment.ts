/** `/lockkeeper approve|reject <digest>` on a comment's first line. The rest of the comment is not stored. */
export interface DecisionComment {
  readonly verdict: 'approve' | 'reject';
  /** The digest as typed, or `(none)` if omitted. */
  readonly digest: string;
}

const line = /^[ \t]*\/lockkeeper[ \t]+(approve|reject)(?:[ \t]+(\S{1,128}))?[ \t]*(?:\r?\n|$)/;

export function parseDecisionComment(body: string): DecisionComment | undefined {
  const [, verdict, digest = '(none)'] = line.exec(body) ?? [];
  return verdict === undefined ? undefined : { verdict: verdict as DecisionComment['verdict'], digest };
}
