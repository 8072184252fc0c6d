/** `/lockkeeper withdraw|cancel|undo` on a comment's first line. The rest of the comment is not stored. */
export interface RunComment {
  readonly verb: 'withdraw' | 'cancel' | 'undo';
  /** A run id prefix or, for `withdraw`, a plan digest prefix. */
  readonly of: string;
  readonly restore?: true;
}

const line = /^[ \t]*\/lockkeeper[ \t]+(withdraw|cancel|undo)[ \t]+(\S{1,128})[ \t]*(?:\r?\n|$)/;
const restoreLine = /^[ \t]*\/lockkeeper[ \t]+undo[ \t]+(?:--restore[ \t]+(\S{1,128})|(\S{1,128})[ \t]+--restore)[ \t]*(?:\r?\n|$)/;

export function parseRunComment(body: string): RunComment | undefined {
  const [, afterFlag, run = afterFlag] = restoreLine.exec(body) ?? [];
  if (run !== undefined) return { verb: 'undo', of: run, restore: true };
  const [, verb, of] = line.exec(body) ?? [];
  return verb === undefined || of === undefined ? undefined : { verb: verb as RunComment['verb'], of };
}
