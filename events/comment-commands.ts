import type { LineCommandRequest } from './line-command.ts';

/** Commands are read from a comment's first line. The rest of the comment is not stored. */
const retry = /^[ \t]*\/lockkeeper[ \t]+retry[ \t]*(?:\r?\n|$)/;
const prune = /^[ \t]*\/lockkeeper[ \t]+prune(?:[ \t]+(\S{1,512}))?[ \t]*(?:\r?\n|$)/;
const lineCommandPattern = /^[ \t]*\/lockkeeper[ \t]+(adopt|accept|reconcile|recreate|confirm)[ \t]+([^\r\n]+)/;

export const isRetryComment = (body: string): boolean => retry.test(body);

/** Prunes the orphans of one line or of all lines. With neither field, only lists them. */
export interface PruneComment {
  readonly line?: string;
  readonly all?: true;
}

export function parsePruneComment(body: string): PruneComment | undefined {
  const found = prune.exec(body);
  if (!found) return undefined;
  const [, argument] = found;
  return argument === undefined ? {} : argument === '--all' ? { all: true } : { line: argument };
}

/** Parses `adopt|reconcile|recreate|confirm <line>` and `accept <line> until <date> <reason>`. The controller reports a missing date or reason. */
export function parseLineCommand(body: string): LineCommandRequest | undefined {
  const [, verb, rest] = lineCommandPattern.exec(body) ?? [];
  const [line = '', ...words] = (rest ?? '').trim().split(/[ \t]+/);
  if (verb === undefined || line === '' || line.length > 512) return undefined;
  if (verb !== 'accept') return words.length === 0 ? { verb: verb as LineCommandRequest['verb'], line } : undefined;
  const [until, ...why] = words[0] === 'until' ? words.slice(1) : [undefined, ...words];
  const reason = why.join(' ').slice(0, 1000);
  return { verb, line, ...(until === undefined ? {} : { until: until.slice(0, 64) }), ...(reason === '' ? {} : { reason }) };
}

/** `/lockkeeper approve|reject <digest>`. */
export interface DecisionComment {
  readonly verdict: 'approve' | 'reject';
  /** The digest as typed, or `(none)` if omitted. */
  readonly digest: string;
}

const decisionPattern = /^[ \t]*\/lockkeeper[ \t]+(approve|reject)(?:[ \t]+(\S{1,128}))?[ \t]*(?:\r?\n|$)/;

export function parseDecisionComment(body: string): DecisionComment | undefined {
  const [, verdict, digest = '(none)'] = decisionPattern.exec(body) ?? [];
  return verdict === undefined ? undefined : { verdict: verdict as DecisionComment['verdict'], digest };
}

/** `/lockkeeper withdraw|cancel|undo`. */
export interface RunComment {
  readonly verb: 'withdraw' | 'cancel' | 'undo';
  /** A run id prefix or, for `withdraw`, a plan digest prefix. */
  readonly of: string;
  readonly restore?: true;
}

const runPattern = /^[ \t]*\/lockkeeper[ \t]+(withdraw|cancel|undo)[ \t]+(\S{1,128})[ \t]*(?:\r?\n|$)/;
const restorePattern = /^[ \t]*\/lockkeeper[ \t]+undo[ \t]+(?:--restore[ \t]+(\S{1,128})|(\S{1,128})[ \t]+--restore)[ \t]*(?:\r?\n|$)/;

export function parseRunComment(body: string): RunComment | undefined {
  const [, afterFlag, run = afterFlag] = restorePattern.exec(body) ?? [];
  if (run !== undefined) return { verb: 'undo', of: run, restore: true };
  const [, verb, of] = runPattern.exec(body) ?? [];
  return verb === undefined || of === undefined ? undefined : { verb: verb as RunComment['verb'], of };
}
